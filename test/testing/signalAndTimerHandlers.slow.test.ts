/** Tests `sluice/testing` with states that handle signals (`.on`) and timers (`.after`) while their work is running. */
import { describe, expect, it } from "@effect/vitest"
import { Context, Effect, Exit, Layer, Schema } from "effect"
import * as fc from "fast-check"
import { CompensationFailed, Workflow } from "sluice"
import * as Diagram from "sluice/diagram"
import * as Testing from "sluice/testing"
import { scenarios } from "sluice/testing/fast-check"
import * as Timeline from "sluice/timeline"
import { defectsOf } from "../support/runs.ts"

class Order extends Workflow.define("Order")
  .signal("Cancel", Schema.Void, { reply: Schema.String })
  .signal("Move", Schema.String)
  .signal("Approval", Schema.Void)
  .store({ address: Schema.String })
  .state("Pack", Schema.String, ["Approve", "Late"])
  .state("Approve", Schema.String, ["Sent", "Late"])
  .exit("Sent", Schema.String)
  .exit("Late", Schema.String)
  .exit("Cancelled", Schema.String)
  .fallback(["Cancelled"])
  .start("Pack") {}

const Pack = Order.task("Pack", ({ payload, to }) => Effect.delay(Effect.succeed(to.Approve(payload)), "3 days"))
  .on({ Move: ({ signal, stay, store }) => Effect.as(store.set("address", signal), stay()) })
  .remind("nudge", "1 day", ({ stay }) => stay.after("1 day"))
  .after("7 days", ({ payload, to }) => to.Late(payload))

const Approve = Order.wait("Approve", { Approval: ({ payload, to }) => to.Sent(payload) })
  .remind("nudge", "1 day", ({ stay }) => stay.after("1 day"))
  .after("14 days", ({ payload, to }) => to.Late(payload))

const order = Order.implement(
  { Pack, Approve },
  { check: true, policy: (step) => step.on({ Cancel: ({ state, to }) => to.Cancelled(state).reply(state) }) }
)

const cancel = (at: "1 hour" | "4 days") => ({ at, signal: "Cancel" }) as const
const move = { at: "1 hour", signal: "Move", payload: "Rome" } as const

describe("`Testing.run` with signal and timer handlers", () => {
  it.effect("a signal from the test's `signals` option is delivered while a step is still running", () =>
    Effect.gen(function* () {
      const packing = yield* Testing.run(order, "book", { signals: [move, cancel("1 hour")] })
      Testing.assertReport(packing, { path: ["Pack", "Cancelled"], duration: "1 hour" })
      const approving = yield* Testing.run(order, "book", { signals: [cancel("4 days")] })
      Testing.assertReport(approving, { path: ["Pack", "Approve", "Cancelled"], duration: "4 days" })
    })
  )

  it.effect("a stubbed state keeps its signal handlers and timers", () =>
    Effect.gen(function* () {
      const stubs = { Pack: Testing.stub(Pack, Effect.never) }
      const cancelled = yield* Testing.run(order, "book", { stubs, signals: [cancel("1 hour")] })
      Testing.assertReport(cancelled, { path: ["Pack", "Cancelled"], duration: "1 hour" })
      Testing.assertReport(yield* Testing.run(order, "book", { stubs }), { path: ["Pack", "Late"], duration: "7 days" })
      const coverage = Testing.coverage(order)
      coverage.add(yield* Testing.run(order, "book", { stubs: { Approve: Effect.never } }))
      expect(coverage.figures().functions.missing).toEqual(["Pack on Move", "Pack after 7d", "* on Cancel"])
    })
  )

  it.effect("an invalid signal payload fails the test with `InvalidPayload`", () =>
    Effect.gen(function* () {
      const wrong = { ...move, payload: 1 as never }
      const exit = yield* Effect.exit(Testing.run(order, "book", { signals: [wrong] }))
      expect(defectsOf(exit)).toMatchObject([{ _tag: "InvalidPayload", state: "Pack", what: "the signal 'Move'" }])
    })
  )

  it.effect(
    "timelines and diagrams show whether a signal's handler interrupted the current step or let it continue",
    () =>
      Effect.gen(function* () {
        const { events } = yield* Testing.run(order, "book", { signals: [move, cancel("4 days")] })
        expect(Timeline.text(events, { width: 120 })).toMatchInlineSnapshot(`
        "            0 ms               1 d                 2 d                 3 d
        Order test  ███████████████████████████████████████████████████████████░░░░░░░░░░░░░░░░░░░/  4 d  Cancelled
          Pack      !███████████████████████████████████████████████████████████                     3 d  → Approve, signal Move
          Approve                                                              ░░░░░░░░░░░░░░░░░░░!  1 d  → Cancelled on Cancel
        █ ran  ░ waited  / interrupted  ! signal"
      `)
        const svg = Timeline.svg(events, { width: 1600 })
        for (const text of ["→ Cancelled on Cancel", "signal Move", "signal Cancel, which ended the work"])
          expect(svg).toContain(text)
        expect(Diagram.mermaid(order, { run: events })).toMatchInlineSnapshot(`
        "---
        title: "Order, 4 d"
        ---
        flowchart TB
          to_Pack((" ")):::start
          Pack("Pack<br/>on Move, after 1 d, after 7 d<br/>took 3 d")
          Approve("Approve<br/>wait: Approval<br/>after 1 d, after 14 d<br/>1 d waiting<br/>ended on Cancel")
          Sent(["Sent"]):::exit
          Late(["Late"]):::exit
          Cancelled(["Cancelled"]):::exit
          any("any state<br/>on Cancel"):::anyState
          to_Pack --> Pack
          Pack --> Approve
          Pack --> Late
          Approve --> Sent
          Approve --> Late
          any -.-> Cancelled
          classDef start fill:#888,stroke:#888
          classDef exit stroke-width:4px
          classDef anyState stroke-dasharray:4
          classDef missed opacity:0.65
          class Sent,Late missed
          classDef visited fill:#ddeefa,stroke:#0072b2,color:#1f2328
          class Pack,Approve,Cancelled visited
          linkStyle 0,1,5 stroke:#0072b2,stroke-width:3px
          linkStyle 2,3,4 opacity:0.5
        "
      `)
      })
  )
})

describe("coverage of signal handlers and timer handlers", () => {
  it.effect("`assertCovered` lists the signal and timer handlers that no test has called", () =>
    Effect.gen(function* () {
      const coverage = Testing.coverage(order)
      const cover = () => Testing.assertCovered(coverage)
      coverage.add(yield* Testing.run(order, "book", { signals: [{ at: "100 hours", signal: "Approval" }] }))
      expect(cover).toThrow(
        [
          "  functions: 2 of 6 covered, missing:",
          "    Pack on Move",
          "    Pack after 7d",
          "    Approve after 14d",
          "    * on Cancel"
        ].join("\n")
      )
      coverage.add(yield* Testing.run(order, "book", { signals: [move, cancel("1 hour")] }))
      coverage.add(yield* Testing.run(order, "book"))
      coverage.add(yield* Testing.run(order, "book", { stubs: { Pack: Effect.never } }))
      expect(cover).not.toThrow()
      expect(JSON.parse(JSON.stringify(coverage)).exercised).toContain("* on Cancel")
    })
  )

  it.effect("coverage distinguishes two timers on one state whose delays are computed at run time", () =>
    Effect.gen(function* () {
      const timed = Timed.implement({
        Work: Timed.task("Work", () => Effect.never)
          .remind(
            "nudge",
            () => 4,
            ({ stay }) => stay()
          )
          .after(
            () => 8,
            ({ to }) => to.Late()
          )
      })
      const coverage = Testing.coverage(timed)
      coverage.add(yield* Testing.run(timed, undefined, { interruptAt: 5 }))
      expect(coverage.figures().functions.missing).toEqual(["Work after a computed time #2"])
    })
  )
})

class Timed extends Workflow.define("Timed").state("Work", Schema.Void, ["Late"]).exit("Late").start("Work") {}

/** A bank that charges once per idempotency key, and refunds by that key. */
class Bank extends Context.Service<Bank, Map<string, number>>()("Bank") {}

class Sale extends Workflow.durable("Sale", { timeout: Infinity })
  .failure(CompensationFailed)
  .signal("Add", Schema.Int, { reply: Schema.Int })
  .signal("Cancel", Schema.Void, { reply: Schema.Int })
  .store({ sum: Schema.Int }, { sum: 0 })
  .state("Charge", Schema.Void, ["Pack"])
  .state("Pack", Schema.Void, ["Sent"])
  .exit("Sent", Schema.Int)
  .exit("Cancelled", Schema.Int, { rollback: true })
  .fallback(["Cancelled"])
  .start("Charge") {}

const sale = Sale.implement(
  {
    Charge: Sale.task("Charge", ({ run, to }) =>
      Bank.use((bank) => Effect.sync(() => bank.set(run.idempotencyKey, 100))).pipe(
        Effect.andThen(Effect.sleep("1 hour")),
        Effect.as(to.Pack())
      )
    ).undo(({ run }) => Bank.use((bank) => Effect.sync(() => bank.delete(run.workKey))), { grace: 0 }),
    Pack: ({ store, to }) => Effect.flatMap(Effect.sleep("1 hour"), () => Effect.map(store.get("sum"), to.Sent))
  },
  {
    policy: (step) =>
      step.on({
        Add: ({ signal, stay, store }) =>
          Effect.map(
            store.modify("sum", (sum) => [sum + signal, sum + signal] as const),
            stay
          ),
        Cancel: ({ store, to }) => Effect.map(store.get("sum"), (sum) => to.Cancelled(sum).reply(sum))
      })
  }
)

const world = Layer.sync(Bank, () => new Map<string, number>())
const effects = Bank.useSync((bank) => [...bank.values()])

describe("`Testing.crashes` with signals during a step", () => {
  it.effect("a crash never changes the reply to a signal", () =>
    Effect.gen(function* () {
      const signals = ["10 minutes", "10 minutes", "50 minutes", "90 minutes"].map(
        (at, n) => ({ at: at as "1 hour", signal: "Add", payload: 10 ** n }) as const
      )
      const report = yield* Testing.crashes(sale, undefined, { world, effects, signals })
      Testing.assertSurvives(report)
      expect(report.run).toMatchObject({ status: "done", payload: 1111 })
      const within = report.crashes.filter(({ repeated }) => repeated.some(({ key }) => key.includes("/signal/")))
      expect(within.length).toBeGreaterThan(0)
      for (const { replies } of [report, ...report.crashes])
        expect(replies).toEqual([1, 11, 111, 1111].map((sum) => Exit.succeed(sum)))
    })
  )

  it.effect("a cancellation signal leads to the same outcome and replies no matter when the process crashes", () =>
    Effect.gen(function* () {
      const signals = [
        { at: "10 minutes", signal: "Add", payload: 7 },
        { at: "20 minutes", signal: "Cancel" },
        { at: "20 minutes", signal: "Add", payload: 1 }
      ] as const
      const report = yield* Testing.crashes(sale, undefined, { world, effects, signals })
      Testing.assertSurvives(report)
      expect(report).toMatchObject({ run: { state: "Cancelled", payload: 7 }, effects: [] })
      for (const { replies } of [report, ...report.crashes]) {
        expect(replies.slice(0, 2)).toEqual([Exit.succeed(7), Exit.succeed(7)])
        // The run has ended by then.
        expect(replies[2]).toMatchObject({ _tag: "Failure" })
      }
    })
  )
})

it("`scenarios` generates cases in which signals and timers fire during a step", async () => {
  const seen = new Set<string>()
  const property = fc.property(scenarios(order), async ({ input, options }) => {
    const report = await Effect.runPromise(Testing.run(order, input, options))
    for (const { after, signal, state, stays } of report.heard) seen.add(`${state} ${signal ?? after} ${stays}`)
    return report.stuck === undefined || report.stuck.reason !== "loops"
  })
  await fc.assert(property, { seed: 1, numRuns: 100 })
  expect([...seen]).toEqual(expect.arrayContaining(["Pack Move true", "Pack Cancel false", "Pack 1d true"]))
})
