/** What a state's signal and timer handlers do when its work ends, or when its run is restarted or cancelled. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { busy, type Context, done, Job, type Log, linesOf, minute, places, playJob, type Trial } from "./job.ts"

const failingOnce = () => {
  let calls = 0
  return Effect.suspend(() => (calls++ === 0 ? Effect.fail("down") : Effect.void))
}

const afterHalfAnHour = { times: 1, delay: 30 * minute, maxDelay: 30 * minute }

/** Logs `what`, and ends the state some minutes later. */
const slowly = (log: Log, what: string, minutes: number) => (context: Context) =>
  Effect.andThen(log.add(what), Effect.as(Effect.sleep(minutes * minute), done(context)))

const toNext = ({ to }: Context) => to.Next()

const expectLines = (place: (typeof places)[number], trial: Trial, lines: ReadonlyArray<string>) =>
  Effect.map(linesOf(place, trial), (actual) => expect(actual).toEqual(lines))

/** Names idempotency keys A, B and so on, in the order of their first use. */
const keyNamer = () => {
  const keys = new Set<string>()
  return (key: string) => String.fromCharCode(65 + [...keys.add(key)].indexOf(key))
}

describe.each(places)("%s", (place) => {
  const next = (log: Log) => Job.wait("Next", { Poke: ({ to }) => Effect.as(log.add("next"), to.Done()) })

  it.live(
    "a queued signal goes to the next state if the work ended before it, during an earlier signal's handler",
    () => {
      const work = (log: Log) =>
        Job.task("Work", (context) => Effect.as(Effect.sleep(3 * minute), toNext(context))).on({
          Poke: (context) => Effect.delay(log.stay("poke")(context), 5 * minute)
        })
      return expectLines(place, { work, next, actions: { 1: "Poke", 4: "Poke" } }, ["poke 6", "next 6"])
    }
  )

  it.live("a signal goes to the next state if it is queued behind the one that decides a join", () => {
    const work = (log: Log) =>
      Job.split("Work", { go: Workflow.signal("Go") })
        .join(Join.all, (context) => Effect.as(Effect.sleep(3 * minute), toNext(context)))
        .on({ Poke: log.stay("poke") })
    return expectLines(place, { work, next, actions: { 1: "Go", 2: "Poke" } }, ["next 4"])
  })

  it.live.each([
    ["a wait's handler", Job.wait("Work", { Go: () => Effect.never })],
    ["a join function", Job.split("Work", { go: Workflow.signal("Go") }).join(Join.all, () => Effect.never)]
  ] as const)("cancelling a run starts no handler for a signal that is queued behind %s", ([, state]) => {
    const work = (log: Log) => state.on({ Poke: log.stay("poke") })
    return expectLines(place, { work, actions: { 1: "Go", 2: "Poke", 3: "cancel" } }, [])
  })

  it.live("a wait's first handler is not undone once it has stayed, even if its first attempt was", () => {
    const work = (log: Log) => {
      const [failure, nameOf] = [failingOnce(), keyNamer()]
      return Job.wait("Work", {
        Go: ({ run, stay }) => Effect.as(Effect.andThen(log.add(`go ${nameOf(run.idempotencyKey)}`), failure), stay())
      })
        .undo(({ run: { workKey } }) => log.add(`undo ${nameOf(workKey)}`), { grace: 0 })
        .retry({ times: 1, delay: 0 })
    }
    const actions = { 1: "Go", 5: "cancel" } as const
    return expectLines(place, { work, actions }, ["go A 1", "undo A 1", "go B 1", "undo C 5"])
  })
})

describe("after a crash", () => {
  it.live.each([
    ["signal", { 5: "Go", 7: "crash" }],
    ["deadline", { 7: "crash" }]
  ] as const)("a wait's interrupted %s handler is repeated with its key, and is not undone", ([, actions]) => {
    const work = (log: Log) => {
      const nameOf = keyNamer()
      const pay = (context: Context & { readonly run: { readonly idempotencyKey: string } }) =>
        slowly(log, `pay ${nameOf(context.run.idempotencyKey)}`, 5)(context)
      return Job.wait("Work", { Go: pay })
        .after(5.5 * minute, pay)
        .undo(() => log.add("undo"), { grace: 0 })
    }
    return expectLines("in a journal", { work, actions }, ["pay A 5", "pay A 7"])
  })

  it.live("a handler that stayed is not repeated, although its wait's guard had not returned", () => {
    const work = (log: Log) =>
      Job.wait("Work", { Poke: log.stay("poke"), Go: done }).guard((wait) => Effect.tap(wait, Effect.sleep(5 * minute)))
    return expectLines("in a journal", { work, actions: { 10: "Poke", 12: "crash", 30: "Go" } }, ["poke 10"])
  })

  it.live("a wait keeps its retry delay, although a signal for `.on` had woken the run", () => {
    const work = (log: Log) => {
      const failure = failingOnce()
      return Job.wait("Work", { Go: (context) => Effect.andThen(failure, log.end(`go ${context.attempt}`)(context)) })
        .retry(afterHalfAnHour)
        .on({ Poke: log.stay("poke") })
    }
    return expectLines("in a journal", { work, actions: { 1: "Go", 2: "Poke", 10: "crash" } }, ["go 2 31"])
  })
})

describe("a parent whose child ended after five minutes, and whose join function takes eight", () => {
  class Child extends Workflow.durable("Child", { timeout: Infinity })
    .state("Work", Schema.Void, ["Done"])
    .exit("Done")
    .start("Work") {}
  const children = Durable.layer(Child.implement({ Work: ({ to }) => to.Done.after(5 * minute) }))
  const calling = (log: Log) =>
    Job.split("Work", { child: Workflow.call(Child, () => undefined) }).join(Join.all, slowly(log, "join", 8))
  const restart = { 11: "down", 30: "up" } as const

  it.live("repeats an interrupted timer handler after a restart, and not the join function", () => {
    const work = (log: Log) => calling(log).after(10 * minute, slowly(log, "late", 10))
    return expectLines("in a journal", { work, children, actions: restart }, ["join 5", "late 10", "late 30"])
  })

  it.live("finishes the undo that a timer had begun before a restart, and does not repeat the join function", () => {
    const work = (log: Log) => {
      const failure = failingOnce()
      return Job.split("Work", { child: Workflow.call(Child, () => undefined), pay: () => Effect.void })
        .journal({ pay: Schema.Void })
        .undo({ pay: () => Effect.andThen(failure, log.add("refund")) }, { retry: afterHalfAnHour })
        .join(Join.all, slowly(log, "join", 8))
        .after(10 * minute, log.end("late"))
    }
    const lines = ["join 5", "late 10", "refund 40", "late 40"]
    return expectLines("in a journal", { work, children, actions: restart }, lines)
  })

  it.live("does not let a later signal overtake the join function if it is loaded late", () => {
    const work = (log: Log) =>
      calling(log)
        .on({ Poke: log.end("poke") })
        .remind("nudge", 6 * minute, log.stay("remind"))
    const actions = { 1: "down", 20: "Poke", 30: "up" } as const
    return Effect.map(playJob("in a journal", { work, children, actions }), ({ lines, run }) => {
      expect(lines).toEqual(["join 30", "remind 36"])
      expect(run).toMatchObject({ status: "done", leftOver: [{ signal: "Poke" }] })
    })
  })
})

describe("a handler has ended a state, whose undo takes half an hour", () => {
  const work = (log: Log) =>
    busy
      .undo(() => Effect.andThen(Effect.sleep(30 * minute), log.add("refund")), { grace: 0 })
      .on({ Poke: (context) => Effect.as(log.add("poke"), toNext(context)) })
  const next = (log: Log) => Job.task("Next", ({ to }) => Effect.as(log.add("next"), to.Done()))

  it.live("after a shutdown, the next worker finishes the undo before the next state begins", () =>
    Effect.map(linesOf("in a journal", { work, next, actions: { 2: "Poke", 10: "down", 60: "up" } }), (lines) =>
      expect(lines).toEqual(["poke 2", "refund 90", "poke 90", "next 90"])
    )
  )

  it.live.each(places)("a cancellation lets the undo finish, but the next state does not begin (%s)", (place) =>
    Effect.map(playJob(place, { work, next, actions: { 2: "Poke", 10: "cancel" } }), ({ lines, run }) =>
      expect([lines, run.status, run.state]).toEqual([["poke 2", "refund 32"], "cancelled", "Work"])
    )
  )
})
