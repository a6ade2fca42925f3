/**
 * `retry` with `from` may not break a workflow's path rules (`.never`). This is tested in code, in the CLI and in the
 * dashboard.
 */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it, onTestFinished } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { runHere } from "./cli/project.ts"
import { draft, Order, order } from "./refunds.ts"

const skipsApproval =
  "continuing in 'Ship' would break a `.never` rule: 'Shipped' can be reached without 'Approve -> Ship': Check → Ship → Shipped"

const blockAt = (state: string) =>
  Effect.andThen(
    Durable.start(Order, state, { id: "o" }),
    Effect.flip(Durable.wait(Order, "o", { unlessBlocked: true }))
  )

const refusalOf = <R>(action: Effect.Effect<void, Error, R>) =>
  Effect.map(Effect.flip(action), ({ message }) => message)

// A `.never` rule forbids certain paths through a workflow's states.
describe("`Durable.retry` and `.never` rules", () => {
  const runs = Layer.provide(Durable.layer(order), MemoryJournal.layer)

  it.effect("a retry is rejected, even with `repeat`, if it takes the run through a forbidden sequence of states", () =>
    Effect.gen(function* () {
      yield* blockAt("Check")
      expect(yield* refusalOf(Durable.retry(Order, "o", { from: { Ship: { cents: 5 } }, repeat: true }))).toContain(
        skipsApproval
      )
      expect(yield* Durable.get(Order, "o")).toMatchObject({ status: "blocked", state: "Check" })
    }).pipe(Effect.provide(runs))
  )

  it.effect("the error names each rule that a retry would break by skipping ahead to an exit", () =>
    Effect.gen(function* () {
      yield* blockAt("Refund")
      const refusal = yield* refusalOf(Durable.retry(Order, "o", { from: { Shipped: undefined } }))
      expect(refusal).toContain(
        "'Shipped' can be reached without 'Approve -> Ship': Check → Approve → Refund → Shipped"
      )
      expect(refusal).toContain("without 'Ship' or 'Refund -> Refunded': Check → Approve → Refund → Shipped")
    }).pipe(Effect.provide(runs))
  )

  it.effect.each([
    { state: "Check", options: { from: { Approve: undefined } } },
    { state: "Ship", options: { from: { Ship: { cents: 5 } } } },
    { state: "Refund", options: { visit: 1, repeat: true } },
    { state: "Refund", options: {} }
  ] as const)(
    "a retry goes ahead if it takes the run through an allowed sequence of states (retry options: $options)",
    ({ options, state }) =>
      Effect.gen(function* () {
        yield* blockAt(state)
        expect(yield* Effect.isSuccess(Durable.retry(Order, "o", options))).toBe(true)
      }).pipe(Effect.provide(runs))
  )

  class Sale extends Workflow.durable("Sale", { timeout: Infinity })
    .failure(Schema.String)
    .state("Quote", Schema.Boolean, ["Charge", "Review"])
    .state("Charge", Schema.Void, ["Review", "Pack"])
    .state("Review", Schema.Void, ["Closed"])
    .state("Pack", Schema.Void, ["Closed", "Shipped"])
    .state("Archive", Schema.Void, ["Closed"])
    .exit("Closed")
    .exit("Shipped")
    .never({ reach: "Shipped", without: "Charge" })
    .start("Quote", "Archive") {}
  const sale = Sale.implement({
    Quote: ({ payload, to }) => (payload ? to.Charge() : to.Review()),
    Charge: ({ input, to }) => (input === undefined ? to.Pack() : to.Review()),
    Review: ({ to }) => Effect.as(Effect.fail("down"), to.Closed()),
    Pack: ({ input, to }) => (input ? to.Shipped() : to.Closed()),
    Archive: ({ to }) => Effect.as(Effect.fail("down"), to.Closed())
  })

  it.effect.each([true, false])(
    "a rule is checked against the run's own path, over several moves (charged: %s)",
    (isCharged) =>
      Effect.gen(function* () {
        const blocked = Effect.flip(Durable.wait(Sale, "s", { unlessBlocked: true }))
        yield* Effect.andThen(Durable.start(Sale, isCharged, { id: "s" }), blocked)
        yield* Effect.andThen(Durable.retry(Sale, "s", { from: { Archive: undefined } }), blocked)
        const packing = Durable.retry(Sale, "s", { from: { Pack: undefined } })
        if (isCharged)
          expect(yield* Effect.andThen(packing, Durable.wait(Sale, "s"))).toMatchObject({ _tag: "Shipped" })
        else expect(yield* refusalOf(packing)).toContain("without 'Charge': Quote → Review → Archive → Pack → Shipped")
      }).pipe(Effect.provide(Layer.provide(Durable.layer(sale), MemoryJournal.layer)))
  )

  it.effect("a retry may not break a rule even if the rule was added after the run started", () =>
    Effect.gen(function* () {
      const Earlier = draft.start("Check")
      const earlier = Durable.layer(
        Earlier.implement({
          Check: ({ to }) => Effect.as(Effect.fail("down"), to.Approve()),
          Approve: ({ input, to }) => (input === "" ? to.Ship({ cents: 1 }) : to.Refund({ cents: 1 })),
          Ship: ({ to }) => to.Shipped(),
          Refund: ({ to }) => to.Refunded()
        })
      )
      yield* Effect.andThen(
        Durable.start(Earlier, "", { id: "o" }),
        Effect.flip(Durable.wait(Earlier, "o", { unlessBlocked: true }))
      ).pipe(Effect.provide(earlier))
      yield* Effect.gen(function* () {
        expect(yield* refusalOf(Durable.retry(Order, "o", { from: { Ship: { cents: 5 } }, repeat: true }))).toContain(
          skipsApproval
        )
        expect(yield* Durable.get(Order, "o")).toMatchObject({ status: "blocked", state: "Check" })
      }).pipe(Effect.provide(Durable.layer(order)))
    }).pipe(Effect.provide(MemoryJournal.layer))
  )

  it.effect("retrying a migrated run checks the rules of the workflow's new version", () =>
    Effect.gen(function* () {
      class Next extends Workflow.durable("Order", { version: 2, timeout: Infinity })
        .failure(Schema.String)
        .state("Verify", Schema.String, ["Approve"])
        .state("Approve", Schema.Void, ["Shipped"])
        .exit("Shipped")
        .never({ reach: "Shipped", without: "Approve" })
        .start("Verify") {}
      const migration = Durable.migrate(Order, Next, {
        states: {
          Check: ({ payload, to }) => to.Verify(payload),
          Ship: ({ to }) => to.Approve(),
          Refund: ({ to }) => to.Approve()
        }
      })
      const next = Next.implement({ Verify: ({ to }) => to.Approve(), Approve: ({ to }) => to.Shipped() })
      yield* Effect.provide(blockAt("Check"), Durable.layer(order))
      const refusal = yield* refusalOf(Durable.retry(Next, "o", { from: { Shipped: undefined } })).pipe(
        Effect.provide(Durable.layer(next, { migrations: [migration] }))
      )
      expect(refusal).toContain("'Shipped' can be reached without 'Approve': Verify → Shipped")
    }).pipe(Effect.provide(MemoryJournal.layer))
  )
})

describe("`sluice runs retry --from`", () => {
  const module = join(import.meta.dirname, "refunds.ts")

  /** Creates a journal with an order that is blocked in `Check`. */
  const setUp = async () => {
    const folder = mkdtempSync(join(tmpdir(), "sluice-rules-"))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const filename = join(folder, "orders.db")
    const serve = () => open(order, { journal: SqliteJournal.layer({ filename }), logger: false })
    await using orders = await serve()
    await expect(orders.wait(await orders.start("Check", { id: "o" }), { unlessBlocked: true })).rejects.toThrow()
    const runs = (...args: ReadonlyArray<string>) => runHere(folder, ["runs", ...args, "--db", filename])
    return { runs }
  }

  it("the command fails, also as a dry run, if continuing in the given state would break a `.never` rule", async () => {
    const { runs } = await setUp()
    const jump = ["retry", "o", "--module", module, "--from", "Ship", "--payload", '{"cents":5}']
    for (const flag of ["--dry-run", "--repeat"])
      expect(await runs(...jump, flag)).toEqual({ code: 1, stdout: "", stderr: expect.stringContaining(skipsApproval) })
    expect((await runs("show", "o")).stdout).toContain("blocked at Check")
  })

  it("the command moves a run to the given state if the workflow's rules allow the move", async () => {
    const { runs } = await setUp()
    const move = ["retry", "o", "--module", module, "--from", "Approve"]
    expect((await runs(...move, "--dry-run")).stdout).toContain("blocked at Check")
    expect(await runs(...move, "--by", "Ada")).toEqual({
      code: 0,
      stdout: "",
      stderr: "o: Retried the run, which was blocked at 'Check'. It moves to 'Approve'.\n"
    })
    expect((await runs("list")).stdout).toContain("Approve")
    expect((await runs("show", "o")).stdout).toContain("by Ada")
  })

  it("incomplete or invalid arguments are rejected and leave the run unchanged", async () => {
    const { runs } = await setUp()
    const other = join(import.meta.dirname, "../support/parcel.ts")
    for (const [args, message] of [
      [["o", "--from", "Ship"], "`--from` needs the id of a single run, and `--module FILE`"],
      [["--status", "blocked", "--module", module, "--from", "Ship"], "`--from` needs the id of a single run"],
      [["o", "--payload", "1"], "have no effect without `--from STATE`"],
      [["o", "--module", module, "--from", "Shp"], "'Order' has no state or exit 'Shp': choose one of Check, Approve"],
      [["o", "--module", module, "--from", "Ship"], "The payload does not match the schema of 'Ship'"],
      [["o", "--module", other, "--from", "Ship"], "does not export version 1 of 'Order'"]
    ] as const)
      expect(await runs("retry", ...args)).toEqual({ code: 1, stdout: "", stderr: expect.stringContaining(message) })
    expect((await runs("show", "o")).stdout).toContain("blocked at Check")
  })
})

describe("a workflow's `.never` rules in the dashboard", () => {
  it("a workflow's page lists its rules as English sentences", async () => {
    await using orders = await open(order, { journal: MemoryJournal.layer, logger: false })
    const page = await (
      await orders.handler({ page: "/runs", authorize: () => true })(new Request("http://localhost/runs/Order"))
    ).text()
    expect([...page.matchAll(/<li>(.*?)<\/li>/g)].map(([, item]) => item!.replaceAll(/<\/?b>/g, ""))).toEqual([
      "A run never reaches Shipped without first going from Approve to Ship.",
      "After entering Refund, a run never reaches Refund again.",
      "After going from Check to Approve, a run never reaches an exit without first entering Ship or going from Refund to Refunded."
    ])
  })

  it("another payload is offered only if entering the state again breaks no rule", async () => {
    await using orders = await open(order, { journal: MemoryJournal.layer, logger: false })
    const pageOf = async (state: string) => {
      await expect(orders.wait(await orders.start(state, { id: state }), { unlessBlocked: true })).rejects.toThrow()
      return (
        await orders.handler({ page: "/runs", authorize: () => true })(
          new Request(`http://localhost/runs/Order/${state}`)
        )
      ).text()
    }
    expect(await pageOf("Refund")).toMatch(/^(?!.*Retry with this).*would break a/s)
    expect(await pageOf("Ship")).toMatch(/^(?!.*would break a).*Retry with this</s)
  })
})
