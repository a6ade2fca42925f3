/**
 * A workflow's path rules (`.never`) do not stop an operator, but `retry` with `from` warns if it may break one. This
 * is tested in code, in the CLI and in the dashboard.
 */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it, onTestFinished } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { runHere } from "./cli/project.ts"
import { draft, Order, order } from "./refunds.ts"

const skipsApproval =
  "Run 'o' of workflow 'Order' continues in 'Ship', and may break a rule: 'Shipped' can be reached without 'Approve -> Ship': Check → Ship → Shipped"

const blockAt = (state: string) =>
  Effect.andThen(
    Durable.start(Order, state, { id: "o" }),
    Effect.flip(Durable.wait(Order, "o", { unlessBlocked: true }))
  )

/** Collects the warnings about rules. A jump can also cause warnings about idempotency keys. */
const warningsOf = <E, R>(action: Effect.Effect<void, E, R>) => {
  const warnings: Array<string> = []
  const logger = Logger.make(
    ({ logLevel, message }) => logLevel === "Warn" && /rule/.test(String(message)) && warnings.push(String(message))
  )
  return Effect.as(Effect.provide(action, Logger.layer([logger])), warnings)
}

// A `.never` rule forbids certain paths through a workflow's states.
describe("`Durable.retry` and `.never` rules", () => {
  const runs = Layer.provide(Durable.layer(order), MemoryJournal.layer)

  it.effect("a retry warns but goes ahead if it takes the run through a forbidden sequence of states", () =>
    Effect.gen(function* () {
      yield* blockAt("Check")
      expect(yield* warningsOf(Durable.retry(Order, "o", { from: { Ship: { cents: 5 } } }))).toEqual([skipsApproval])
      expect(yield* Durable.wait(Order, "o")).toMatchObject({ _tag: "Shipped" })
    }).pipe(Effect.provide(runs))
  )

  it.effect("a retry warns once for each rule that it breaks by skipping ahead to a final state", () =>
    Effect.gen(function* () {
      yield* blockAt("Refund")
      expect(yield* warningsOf(Durable.retry(Order, "o", { from: { Shipped: undefined } }))).toEqual([
        expect.stringContaining(
          "'Shipped' can be reached without 'Approve -> Ship': Check → Approve → Refund → Shipped"
        ),
        expect.stringContaining("without 'Ship' or 'Refund -> Refunded': Check → Approve → Refund → Shipped")
      ])
    }).pipe(Effect.provide(runs))
  )

  it.effect.each([
    { state: "Check", options: { from: { Approve: undefined } } },
    { state: "Ship", options: { from: { Ship: { cents: 5 } } } },
    { state: "Refund", options: { visit: 1 } },
    { state: "Refund", options: {} }
  ] as const)(
    "a retry does not warn if it takes the run through an allowed sequence of states (retry options: $options)",
    ({ options, state }) =>
      Effect.gen(function* () {
        yield* blockAt(state)
        expect(yield* warningsOf(Durable.retry(Order, "o", options))).toEqual([])
      }).pipe(Effect.provide(runs))
  )

  it.effect("retrying a completed run is rejected without a warning about `.never` rules", () =>
    Effect.gen(function* () {
      yield* blockAt("Check")
      yield* Durable.retry(Order, "o", { from: { Refunded: undefined } })
      yield* Durable.wait(Order, "o")
      const again = Effect.flip(Durable.retry(Order, "o", { from: { Ship: { cents: 5 } } }))
      expect(yield* warningsOf(Effect.asVoid(again))).toEqual([])
    }).pipe(Effect.provide(runs))
  )

  it.effect("a retry warns about violating a rule even if the rule was added after the run started", () =>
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
        expect(yield* warningsOf(Durable.retry(Order, "o", { from: { Ship: { cents: 5 } } }))).toEqual([skipsApproval])
        expect(yield* Durable.wait(Order, "o")).toMatchObject({ _tag: "Shipped" })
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
      const warnings = yield* warningsOf(Durable.retry(Next, "o", { from: { Shipped: undefined } })).pipe(
        Effect.provide(Durable.layer(next, { migrations: [migration] }))
      )
      expect(warnings).toEqual([
        expect.stringContaining("'Shipped' can be reached without 'Approve': Verify → Shipped")
      ])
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
    return { runs, serve }
  }

  it("the command prints a warning on stderr if resuming at the given state violates a `.never` rule", async () => {
    const { runs, serve } = await setUp()
    const jump = ["retry", "o", "--module", module, "--from", "Ship", "--payload", '{"cents":5}']
    const stderr = expect.stringContaining(skipsApproval)
    expect(await runs(...jump, "--dry-run")).toEqual({
      code: 0,
      stdout: expect.stringContaining("blocked at Check"),
      stderr
    })
    expect(await runs(...jump, "--by", "Ada")).toEqual({ code: 0, stdout: "", stderr })
    expect((await runs("show", "o")).stdout).toContain("by Ada")
    await using orders = await serve()
    expect(await orders.wait("o")).toMatchObject({ _tag: "Shipped" })
  })

  it("the command moves a run to the given state without a warning if the workflow's rules allow the move", async () => {
    const { runs } = await setUp()
    expect(await runs("retry", "o", "--module", module, "--from", "Approve")).toEqual({
      code: 0,
      stdout: "",
      stderr: "o: Retried the run, which was blocked at 'Check'. It moves to 'Approve'.\n"
    })
    expect((await runs("list")).stdout).toContain("Approve")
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

  it("the retry form warns only if the retry may break a rule", async () => {
    await using orders = await open(order, { journal: MemoryJournal.layer, logger: false })
    const pageOf = async (state: string) => {
      await expect(orders.wait(await orders.start(state, { id: state }), { unlessBlocked: true })).rejects.toThrow()
      return (
        await orders.handler({ page: "/runs", authorize: () => true })(
          new Request(`http://localhost/runs/Order/${state}`)
        )
      ).text()
    }
    expect(await pageOf("Refund")).toContain("may break a rule")
    expect(await pageOf("Ship")).toMatch(/^(?!.*may break a rule).*Retry with this</s)
  })
})
