/** Which signal and timer handlers run again after a retry, a crash or a long undo, and under which keys. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import { untyped } from "../../../support/loose.ts"
import { busy, type Context, done, Job, type Log, linesOf, minute, places, playJob } from "./job.ts"

/** Returns an Effect that fails the first time. */
const failingOnce = () => {
  let calls = 0
  return Effect.suspend(() => (calls++ === 0 ? Effect.fail("down") : Effect.void))
}

describe.each(places)("%s", (place) => {
  it.live.each([
    ["a signal", { 1: "Poke", 3: "Go" }, ["poke state 1", "timer own 2", "go own 3", "go own 3"]],
    ["a reminder", { 3: "Go" }, ["timer own 2", "go state 3", "go state 3"]]
  ] as const)(
    "only only a wait's first signal gets the state's key, even after an undo (first: %s)",
    ([, actions, lines]) => {
      const work = (log: Log) => {
        const failure = failingOnce()
        // A handler's own key ends with the name of its call, and the state's key has only numbers.
        const add = (what: string, key: string) => log.add(`${what} ${/\/\w{8}\/[\d/.]+$/.test(key) ? "state" : "own"}`)
        return Job.wait("Work", {
          Poke: ({ run, stay }) => Effect.as(add("poke", run.idempotencyKey), stay()),
          Go: ({ run, to }) => Effect.as(Effect.andThen(add("go", run.idempotencyKey), failure), to.Done())
        })
          .remind("nudge", 2 * minute, ({ run, stay }) => Effect.as(add("timer", run.idempotencyKey), stay()))
          .undo(() => Effect.void, { grace: 0 })
          .retry({ times: 1, delay: 0 })
      }
      return Effect.map(linesOf(place, { work, actions }), (actual) => expect(actual).toEqual(lines))
    }
  )
})

it.live("a run in memory keeps the failure of an `.on` handler if it is cancelled while its work is undone", () => {
  const work = () => busy.undo(() => Effect.sleep(5 * minute), { grace: 0 }).on({ Poke: () => Effect.fail("down") })
  return Effect.map(playJob("in memory", { work, actions: { 1: "Poke", 2: "cancel" } }), ({ run }) =>
    expect([run.status, run.reason]).toEqual(["failed", expect.stringContaining("down")])
  )
})

describe("a handler ends a split, whose undo is retried after half an hour", () => {
  const work = (log: Log) => {
    const failure = failingOnce()
    return Job.split("Work", { pay: () => log.add("pay"), go: Workflow.signal("Go"), nudge: Workflow.signal("Nudge") })
      .journal({ pay: Schema.Void })
      .undo(
        { pay: () => Effect.andThen(failure, log.add("refund")) },
        { retry: { times: 1, delay: 30 * minute, maxDelay: 30 * minute } }
      )
      .join(Join.all, log.end("joined"))
      .on({
        Poke: log.end("poke"),
        Ask: ({ to }) => Effect.as(log.add("ask"), to.Done().reply(undefined))
      })
  }

  it.live("after a crash, the handler is repeated before the branches get any signal", () =>
    Effect.map(linesOf("in a journal", { work, actions: { 1: "Go", 2: "Poke", 3: "Nudge", 10: "crash" } }), (lines) =>
      expect(lines).toEqual(["pay 0", "poke 2", "refund 32", "poke 32"])
    )
  )

  it.live("after a crash, the handler does not wait for an older signal that the branches had no use for", () =>
    Effect.map(linesOf("in a journal", { work, actions: { 1: "Go", 2: "Go", 3: "Poke", 10: "crash" } }), (lines) =>
      expect(lines).toEqual(["pay 0", "poke 3", "refund 33", "poke 33"])
    )
  )

  it.live("without a crash, a request's handler is called only once", () =>
    Effect.map(linesOf("in a journal", { work, actions: { 2: "Ask" } }), (lines) =>
      expect(lines).toEqual(["pay 0", "ask 2", "refund 32"])
    )
  )
})

it.live("an `.on` handler that stayed is not undone if the run is cancelled after a crash", () => {
  const keys = new Set<string>()
  const work = (log: Log) =>
    busy
      .on({ Poke: ({ run, stay }) => Effect.sync(() => keys.add(run.idempotencyKey)).pipe(Effect.as(stay())) })
      .undo(({ run: { workKey } }) => log.add(keys.has(workKey) ? "undo poke" : "undo work"), { grace: 0 })
  return Effect.map(linesOf("in a journal", { work, actions: { 1: "Poke", 2: "crash", 3: "cancel" } }), (lines) =>
    expect(lines).toEqual(["undo work 3"])
  )
})

it.live.each([
  ["a wait", Job.wait("Work", { Poke: ({ stay }) => stay() })],
  ["a task", busy.on({ Poke: ({ stay }) => stay() })]
] as const)("a timer's interrupted handler is repeated once, and then keeps its next time (in: %s)", ([, state]) => {
  const work = (log: Log) =>
    untyped<typeof busy>(state).remind("nudge", 10 * minute, (context) => {
      const calls = log.lines.length
      const timer = Effect.andThen(log.add("timer"), calls === 0 ? Effect.never : Effect.void)
      return Effect.as(timer, calls === 1 ? context.stay.after(30 * minute) : done(context))
    })
  return Effect.map(linesOf("in a journal", { work, actions: { 15: "crash", 20: "crash", 25: "Poke" } }), (lines) =>
    expect(lines).toEqual(["timer 10", "timer 15", "timer 45"])
  )
})

it.live("a wait that a guard holds keeps the result of a `stay()` through a crash", () => {
  const work = (log: Log) => Job.wait("Work", { Poke: log.stay("poke"), Go: done }).guard((wait) => wait)
  return Effect.map(linesOf("in a journal", { work, actions: { 1: "Poke", 2: "crash", 3: "Go" } }), (lines) =>
    expect(lines).toEqual(["poke 1"])
  )
})

const toNext = ({ to }: Context) => to.Next()

it.live.each([
  ["its wait", Job.wait("Work", { Go: toNext }), ["refund 4"]],
  ["`.on`", busy.on({ Go: toNext }), []]
] as const)("a compensation that a deploy adds undoes only what the work chose (chosen by: %s)", ([, state, lines]) =>
  Effect.map(
    linesOf("in a journal", {
      work: () => state,
      deployed: (log) => Job.wait("Work", { Go: toNext }).undo(({ result }) => result && log.add("refund")),
      next: () => Job.wait("Next", { Nudge: ({ to }) => to.Done() }),
      actions: { 1: "Go", 2: "down", 3: "up", 4: "cancel" }
    }),
    (actual) => expect(actual).toEqual(lines)
  )
)
