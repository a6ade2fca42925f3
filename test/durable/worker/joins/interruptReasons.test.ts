/** An interrupted branch says why: in memory, in a durable run, and in what the journal keeps for the dashboard. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { InterruptReason, RunEvent } from "sluice/types"
import { joinToEvents } from "../../../../src/operate/page/branchView.ts"
import { abruptly, boot, Down, playWith } from "../../../support/business.ts"
import { collecting } from "../../../support/events.ts"

class Quote extends Workflow.durable("Quote", { timeout: "10 minutes" })
  .signal("Stop")
  .signal("Bid", Schema.String)
  .state("Ask", Schema.Void, ["Done"])
  .exit("Done")
  .start("Ask") {}

class InMemory extends Workflow.define("Quote")
  .signal("Stop")
  .signal("Bid", Schema.String)
  .state("Ask", Schema.Void, ["Done"])
  .exit("Done")
  .start("Ask") {}

const playQuote = playWith(Durable.client(Quote))

const after = (millis: number) => () => Effect.as(Effect.sleep(millis), "price")
const hour = after(3_600_000)
const journal = { first: Schema.String, other: Schema.String }
const slowToStop = () => Effect.ensuring(hour(), Effect.sleep("30 seconds"))
const failing = () => Effect.delay(Effect.fail(new Down()), 10)

type Mishap = "nothing" | "a signal" | "a cancellation"

type Case = readonly [string, Mishap, InterruptReason, Workflow.Workflow<typeof InMemory, unknown, never>]

const casesOf = (Quote: typeof InMemory): ReadonlyArray<Case> => {
  const ask = (first: () => Effect.Effect<string, Down>, other: () => Effect.Effect<string> = hour) =>
    Quote.split("Ask", { first, other }).journal(journal)
  const slow = ask(hour).join(Join.all, ({ to }) => to.Done())
  const stoppable = slow.timeout("1 minute").on({ Stop: ({ to }) => to.Done() })
  const race = (other: typeof hour) => ask(after(10), other).join(Join.any, ({ to }) => to.Done())
  const partial = ask(hour).join(Join.allSettled({ within: "5 seconds" }), ({ to }) => to.Done())
  return [
    ["a lost race", "nothing", "lost", Quote.implement({ Ask: race(hour) })],
    ["a lost race, before a cancellation", "a cancellation", "lost", Quote.implement({ Ask: race(slowToStop) })],
    [
      "a failed sibling",
      "nothing",
      "failed",
      Quote.implement({ Ask: ask(failing).join(Join.all, ({ to }) => to.Done()) })
    ],
    ["`within`", "nothing", "timedOut", Quote.implement({ Ask: partial })],
    ["the state's timeout", "nothing", "timedOut", Quote.implement({ Ask: slow.timeout("5 seconds") })],
    [
      "a timeout around a retry",
      "nothing",
      "timedOut",
      Quote.implement({ Ask: slow.retry({ times: 1 }).timeout(5000) })
    ],
    ["the run's timeout", "nothing", "timedOut", Quote.implement({ Ask: slow })],
    ["a cancellation", "a cancellation", "cancelled", Quote.implement({ Ask: stoppable })],
    ["a signal", "a signal", "superseded", Quote.implement({ Ask: stoppable })],
    ["a timer", "nothing", "superseded", Quote.implement({ Ask: slow.after("5 seconds", ({ to }) => to.Done()) })]
  ]
}

// The casts are safe because the two definitions differ only in being durable.
const durableCases = casesOf(Quote as never) as unknown as ReadonlyArray<
  readonly [string, Mishap, InterruptReason, Workflow.Workflow<typeof Quote, unknown, never>]
>

const reasonsIn = (events: ReadonlyArray<RunEvent>) => [
  ...new Set(events.flatMap((event) => (event._tag === "BranchInterrupted" ? event.reason : [])))
]

const rebuiltReasons = Effect.map(Effect.delay(Durable.history(Quote, "q", { joins: true }), "20 minutes"), ([ask]) =>
  reasonsIn(joinToEvents(ask!.join, { workflow: "Quote", runId: "q", state: "Ask" }, 0, Infinity))
)

const cause = (mishap: Mishap) =>
  Effect.gen(function* () {
    yield* Effect.sleep("5 seconds")
    if (mishap === "a signal") yield* Durable.signal(Quote, "q", { signal: "Stop" })
    if (mishap === "a cancellation") yield* Durable.cancel(Quote, "q")
  })

it.live.each(casesOf(InMemory))("in memory, a branch that is interrupted by %s says so", ([_, mishap, reason, quote]) =>
  playQuote(function* () {
    const events: Array<RunEvent> = []
    const running = Effect.gen(function* () {
      const run = yield* quote.fork(undefined, { timeout: "10 minutes" })
      yield* Effect.sleep("5 seconds")
      if (mishap === "a signal") yield* run.signal("Stop")
      if (mishap === "a cancellation") yield* run.interrupt
      yield* Effect.sleep("20 minutes")
    })
    yield* Effect.provide(running, collecting(events))
    expect(reasonsIn(events)).toEqual([reason])
  })
)

it.live.each(durableCases)(
  "a durable run's events and its journal both say that %s interrupted a branch",
  ([_, mishap, reason, quote]) =>
    playQuote(function* () {
      const events: Array<RunEvent> = []
      yield* boot(Layer.provide(Durable.layer(quote), collecting(events)))
      yield* Durable.start(Quote, undefined, { id: "q" })
      yield* cause(mishap)
      expect([yield* rebuiltReasons, reasonsIn(events)]).toEqual([[reason], [reason]])
    })
)

const bidding = Quote.split("Ask", { first: after(10), other: Workflow.signal("Bid") })
  .journal(journal)
  .join(Join.all, ({ to }) => to.Done())

it.live.each<readonly [string, InterruptReason, (typeof durableCases)[number][3]]>([
  ["a cancellation", "cancelled", Quote.implement({ Ask: bidding })],
  ["the run's timeout", "timedOut", Quote.implement({ Ask: bidding })],
  ["the state's timeout", "timedOut", Quote.implement({ Ask: bidding.timeout("5 minutes") })],
  ["a caught timeout", "timedOut", Quote.implement({ Ask: bidding.timeout("5 minutes").catch(({ to }) => to.Done()) })]
])("the journal records that %s has ended a branch of a parked run", ([what, reason, quote]) =>
  playQuote(function* () {
    yield* boot(Durable.layer(quote))
    yield* Durable.start(Quote, undefined, { id: "q" })
    expect(yield* Effect.delay(Durable.get(Quote, "q"), "1 minute")).toMatchObject({ status: "waiting" })
    if (what === "a cancellation") yield* cause(what)
    expect(yield* rebuiltReasons).toEqual([reason])
  })
)

it.live("a shutdown reports 'suspended', and the journal does not count the branches as interrupted", () =>
  playQuote(function* () {
    const events: Array<RunEvent> = []
    const stop = yield* boot(
      Layer.provide(
        Durable.layer(durableCases.find(([name]) => name === "the run's timeout")![3], abruptly),
        collecting(events)
      )
    )
    yield* Durable.start(Quote, undefined, { id: "q" })
    yield* Effect.delay(stop, "5 seconds")
    expect([yield* rebuiltReasons, reasonsIn(events)]).toEqual([[], ["suspended"]])
  })
)
