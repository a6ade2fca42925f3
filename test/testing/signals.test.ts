/** A test's signal has an `id` like any other, and can go to a child that its tags identify. */
import { expect, it } from "@effect/vitest"
import { Cause, Effect, Exit, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Testing from "sluice/testing"
import { untyped } from "../support/loose.ts"

class Parcel extends Workflow.durable("Parcel", { timeout: "1 day" })
  .tag("parcel", Schema.String)
  .signal("Scan")
  .signal("Verdict", Schema.Int, { reply: Schema.String })
  .store({ scans: Schema.Int }, { scans: 0 })
  .state("Inspect", Schema.String, ["Done"])
  .exit("Done", Schema.Int)
  .start("Inspect") {}

class Return extends Workflow.durable("Return", { timeout: "2 days" })
  .state("Collect", Schema.Array(Schema.String), ["Refunded"])
  .exit("Refunded", Schema.Array(Schema.Int))
  .start("Collect") {}

class Tally extends Workflow.define("Tally")
  .signal("Scan")
  .state("Count", Schema.Int, ["Count", "Done"])
  .exit("Done", Schema.Int)
  .start("Count") {}

const parcel = Parcel.implement({
  Inspect: Parcel.wait("Inspect", {
    Scan: ({ stay, store }) =>
      Effect.as(
        store.update("scans", (scans) => scans + 1),
        stay()
      ),
    Verdict: ({ payload, signal, store, to }) =>
      Effect.map(store.get("scans"), (scans) => to.Done(signal + scans).reply(payload))
  })
})

const returns = Return.implement({
  Collect: Return.forEach(
    "Collect",
    ({ payload }) => payload,
    Workflow.call(Parcel, ({ item }) => item)
  ).join(Join.all, ({ results, to }) => to.Refunded(results.map(({ payload }) => payload)))
})

const tally = Tally.implement({
  Count: Tally.wait("Count", { Scan: ({ payload, to }) => to.Count(payload + 1) }).after("1 hour", ({ payload, to }) =>
    to.Done(payload)
  )
})

const process = Durable.layer(parcel, { tags: ({ input }) => ({ parcel: input }) })
const to = (parcel: string) => ({ workflow: Parcel, tags: { parcel } })

const scans = [
  { at: 100, signal: "Scan", id: "e-1" },
  { at: 200, signal: "Scan", id: "e-1" },
  { at: 300, signal: "Scan", id: "e-2" }
] as const

it.effect("a run in memory handles a repeated id once", () =>
  Effect.map(Testing.run(tally, 0, { signals: scans }), ({ outcome }) => expect(outcome?.payload).toBe(2))
)

it.effect("a durable run handles a repeated id once", () =>
  Effect.gen(function* () {
    const signals = [...scans, { at: 400, signal: "Verdict", payload: 0 }] as const
    for (const test of [Testing.run(parcel, "p-1", { signals }), Testing.runDurable(parcel, "p-1", { signals })])
      expect((yield* test).outcome?.payload).toBe(2)
  })
)

const signals = [
  ...scans.map((scan) => ({ ...scan, to: to("p-2") })),
  { at: 400, signal: "Verdict", payload: 200, to: to("p-2") },
  { at: 60_000, signal: "Verdict", payload: 100, to: to("p-1") }
] as const

it.effect("each child gets its own signals, and its replies are reported", () =>
  Effect.map(Testing.runDurable(returns, ["p-1", "p-2"], { process, signals }), ({ outcome, replies }) => {
    expect(outcome?.payload).toEqual([100, 202])
    expect(replies.slice(-2)).toEqual([Exit.succeed("p-2"), Exit.succeed("p-1")])
  })
)

it.effect("a signal waits for a child that a crash has delayed", () =>
  Effect.gen(function* () {
    const report = yield* Testing.crashes(returns, ["p-1"], {
      process,
      signals: [{ at: 1, signal: "Verdict", payload: 100, to: { workflow: Parcel } }]
    })
    Testing.assertSurvives(report)
    expect(report.outcome?.payload).toEqual([100])
  })
)

const messageOf = <A, E>(test: Effect.Effect<A, E>) =>
  Effect.map(Effect.flip(Effect.sandbox(test)), (cause) => String(Cause.squash(cause)))

it.effect.each<[string, object, string]>([
  ["matches no run", { to: to("p-3") }, "needs one unfinished run of 'Parcel' with the tags"],
  ["matches a run that has ended", { at: 500, to: to("p-2") }, "but there is none"],
  ["matches two runs", { to: { workflow: Parcel } }, "but there are several"],
  ["has an unknown tag", { to: { workflow: Parcel, tags: { box: "p-1" } } }, "'box'"],
  ["is not the child's", { signal: "Skan", to: to("p-1") }, "'Skan' is not a signal of 'Parcel'"],
  ["has an id as its `to`", { to: "p-1" }, "needs a durable definition"],
  ["has a definition as its `to`", { to: Parcel }, "needs a durable definition"],
  ["goes to a workflow in memory", { to: { workflow: Tally } }, "needs a durable definition"]
])("the test fails if a signal %s", ([, entry, message]) =>
  Effect.gen(function* () {
    const options = { process, signals: untyped<typeof signals>([...signals, { at: 50, signal: "Scan", ...entry }]) }
    expect(yield* messageOf(Testing.runDurable(returns, ["p-1", "p-2"], options))).toContain(message)
    expect(yield* messageOf(Testing.crashes(returns, ["p-1", "p-2"], options))).toContain(message)
  })
)

it.effect("a test in memory rejects `to`", () =>
  Effect.map(
    messageOf(Testing.run(tally, 0, { signals: untyped<typeof scans>([{ ...scans[0], to: to("p-1") }]) })),
    (message) => expect(message).toContain("needs a journal")
  )
)
