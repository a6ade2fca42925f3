/** What becomes of a signal that may be dropped, if the run moves to a delay or an exit before it has handled it. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, play } from "../../../support/business.ts"
import { playIn } from "../signals/places.ts"

type Early = "keep" | "drop"

const quizWith = (early: Early) => {
  const Quiz = Workflow.durable("Quiz", { timeout: Infinity })
    .failure(CompensationFailed)
    .signal("Next", Schema.Int)
    .signal("Quit", Schema.Int)
    .signal("Ping", Schema.Int)
    .signal("Buzz", Schema.Int, { early })
    .signal("Score", Schema.Int, { reply: Schema.String, early })
    .state("Enter", Schema.Void, ["Ask"])
    .state("Ask", Schema.Void, ["Ask", "Won", "Late", "Left"])
    .exit("Won")
    .exit("Late")
    .exit("Left", Schema.Void, { rollback: true })
    .start("Enter")
  const Enter = Quiz.task("Enter", ({ to }) => to.Ask()).undo(() => Effect.sleep("10 minutes"))
  const ask = Quiz.wait("Ask", {
    Next: ({ to }) => Effect.as(Effect.sleep("1 second"), to.Ask.after("1 hour")),
    Quit: ({ to }) => Effect.as(Effect.sleep("1 second"), to.Left()),
    Buzz: ({ to }) => to.Won()
  }).after("1 day", ({ to }) => to.Late())
  const asks = {
    "a wait": ask,
    "a wait with `.on`": ask.on({ Ping: ({ stay }) => stay() }),
    "a wait with a running timer": ask.after("30 minutes", ({ to }) => to.Late(), { since: "first" })
  }
  return (kind: keyof typeof asks) => ({ Definition: Quiz, workflow: Quiz.implement({ Enter, Ask: asks[kind] }) })
}

const aMinute = Effect.sleep("1 minute")

describe.each(["memory", "a journal"] as const)("in %s", (place) => {
  it.each([
    ["keep", "a wait with `.on`", "Won"],
    ["drop", "a wait", "Ask"],
    ["drop", "a wait with `.on`", "Ask"],
    ["keep", "a wait with a running timer", "Won"],
    ["drop", "a wait with a running timer", "Late"]
  ] as const)(
    "a `%s` signal that is pending when the delay of %s begins leaves the run in %s",
    (early, kind, expected) =>
      playIn(place, quizWith(early)(kind), function* ({ send, state }) {
        yield* Effect.andThen(aMinute, send("Next", "Buzz"))
        expect(yield* Effect.delay(state, "90 minutes")).toBe(expected)
      })
  )

  it("a `drop` request behind a rollback exit is refused without waiting for the compensations", () =>
    playIn(place, quizWith("drop")("a wait"), function* ({ replies, send }) {
      yield* Effect.all([aMinute, send("Quit", "Score"), aMinute])
      expect(replies).toEqual([undefined, "NotWaiting"])
    }))
})

it.live.each([
  ["drop", "drop", 40, ["Late", "Late"]],
  ["drop", "drop", 70, ["Late", "Late"]],
  ["keep", "drop", 40, ["Ask", "Won"]]
] as const)(
  "a signal holds back a running timer until the delay's end only if it was sent to be kept (sent as %s, read as %s after %i minutes)",
  ([before, after, minutesDown, expected]) =>
    play(function* () {
      const { Definition: Quiz, workflow } = quizWith(before)("a wait with a running timer")
      const stateAfter = (minutes: number) =>
        Effect.map(Effect.delay(Durable.get(Quiz, "q"), minutes * 60_000), ({ state }) => state)
      yield* Effect.gen(function* () {
        const stop = yield* boot(Durable.layer(workflow))
        yield* Durable.start(Quiz, undefined, { id: "q" })
        yield* Effect.all([aMinute, Quiz.signal("q", "Next", 0), aMinute, stop, Quiz.signal("q", "Buzz", 0)])
        yield* Effect.sleep(minutesDown * 60_000)
        yield* boot(Durable.layer(quizWith(after)("a wait with a running timer").workflow))
        expect([yield* stateAfter(1), yield* stateAfter(30)]).toEqual(expected)
      }).pipe(Effect.provide(Layer.fresh(Durable.client(Quiz))))
    })
)

it("a stray `drop` signal does not make a late worker end a delay, and so make a step final, before a running timer", () => {
  const early = "drop"
  const Offer = Workflow.durable("Offer", { timeout: Infinity })
    .failure(CompensationFailed)
    .signal("Next", Schema.Int)
    .signal("Buzz", Schema.Int, { early })
    .state("Ask", Schema.Void, ["Hold", "Won", "Late"], { final: true })
    .state("Hold", Schema.Void, ["Ask"])
    .exit("Won")
    .exit("Late", Schema.Void, { rollback: true })
    .start("Ask")
  let releases = 0
  const workflow = Offer.implement({
    Ask: Offer.wait("Ask", { Next: ({ to }) => to.Hold(), Buzz: ({ to }) => to.Won() })
      .after("1 day", ({ to }) => to.Late())
      .after("30 minutes", ({ to }) => to.Late(), { since: "first" }),
    Hold: Offer.task("Hold", ({ to }) => to.Ask.after("1 hour")).undo(() => Effect.sync(() => releases++))
  })
  return playIn("a journal", { Definition: Offer, workflow }, function* ({ send, state, whileDown }) {
    yield* Effect.andThen(send("Next"), aMinute)
    yield* whileDown(Effect.andThen(send("Buzz"), Effect.sleep("2 hours")))
    expect([yield* Effect.delay(state, "1 minute"), releases]).toEqual(["Late", 1])
  })
})
