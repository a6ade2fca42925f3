/** What a pause, a crash and downtime do to the times of a state's timers. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { untyped } from "../../../support/loose.ts"
import { busy, type Context, done, Job, type Log, linesOf, minute, playJob, type Trial } from "./job.ts"

const again = ({ to }: Context) => to.Work([])

const states = {
  "a wait": Job.wait("Work", { Go: again }),
  "a retry's delay": Job.task("Work", () => Effect.fail("down"))
    .retry({ times: 1, delay: "1 day", maxDelay: "1 day" })
    .on({ Go: again })
}

describe.each(Object.entries(states))("a pause of ten minutes in %s", (_, state) => {
  // Both kinds of state have the same `.after`.
  const timed = untyped<typeof busy>(state)
  const date = new Date(30 * minute)
  const actions = { 5: "Go", 10: "pause", 20: "resume" } as const

  it.live.each([
    ["a duration", 30 * minute, 40],
    ["a date", date, 30],
    ["a function's date", () => date, 30]
  ] as const)('moves a `since: "first"` timer in a later visit only if it is a duration (timer: %s)', ([, limit, at]) =>
    Effect.map(
      linesOf("in a journal", { work: (log) => timed.after(limit, log.end("over"), { since: "first" }), actions }),
      (lines) => expect(lines).toEqual([`over ${at}`])
    )
  )

  it.live.each([
    ["a date, then a duration", new Date(minute), 29 * minute, 40],
    ["a duration, then a date", minute, date, 30]
  ] as const)("moves a timer according to its latest `stay.after` (timer: %s)", ([, first, second, at]) => {
    let calls = 0
    const work = (log: Log) =>
      timed.remind("nudge", first, (c) => (calls++ === 0 ? Effect.succeed(c.stay.after(second)) : log.end("over")(c)))
    return Effect.map(linesOf("in a journal", { work, actions: { 10: "pause", 20: "resume" } }), (lines) =>
      expect(lines).toEqual([`over ${at}`])
    )
  })
})

describe("a crash does not restart", () => {
  it.live("a timer that started at the end of a delay", () =>
    Effect.map(
      linesOf("in a journal", {
        delay: 10,
        work: (log) => busy.after(10 * minute, log.end("over")),
        actions: { 15: "crash" }
      }),
      (lines) => expect(lines).toEqual(["over 20"])
    )
  )

  it.live("a wait's deadline, if the wait began by handling a queued signal", () => {
    let calls = 0
    const work = (log: Log) =>
      Job.wait("Work", { Go: ({ stay }) => (calls++ === 0 ? Effect.never : Effect.succeed(stay())) }).after(
        10 * minute,
        log.end("over")
      )
    return Effect.map(linesOf("in a journal", { delay: 10, work, actions: { 5: "Go", 15: "crash" } }), (lines) =>
      expect(lines).toEqual(["over 20"])
    )
  })
})

describe("a parent that is loaded after its timers were due", () => {
  class Child extends Workflow.durable("Child", { timeout: Infinity })
    .state("Work", Schema.Int, ["Done"])
    .exit("Done")
    .start("Work") {}
  const children = Durable.layer(Child.implement({ Work: ({ payload, to }) => to.Done.after(payload * minute) }))

  const calling = (log: Log, minutes: number, joinMinutes = 0) =>
    Job.split("Work", { child: Workflow.call(Child, () => minutes) })
      .join(Join.all, (context) => Effect.delay(log.end("joined")(context), joinMinutes * minute))
      .on({ Poke: log.stay("poke") })
      .remind("nudge", 10 * minute, log.stay("remind"))
      .after(30 * minute, log.end("late"))

  it.live.each<readonly [childMinutes: number, Trial["actions"], ReadonlyArray<string>]>([
    [5, {}, ["joined 60"]],
    [20, {}, ["remind 60", "joined 60"]],
    [40, {}, ["remind 60", "late 60"]],
    [20, { 15: "Poke" }, ["remind 60", "poke 60", "joined 60"]]
  ])("handles just what came before its child ended (child's minutes: %d, signals: %j)", ([minutes, signals, lines]) =>
    Effect.map(
      linesOf("in a journal", {
        work: (log) => calling(log, minutes),
        children,
        actions: { 1: "down", 60: "up", ...signals }
      }),
      (actual) => expect(actual).toEqual(lines)
    )
  )

  it.live.each([
    [25, ["remind 60", "joined 85"]],
    [35, ["remind 60", "late 90"]]
  ] as const)("gives its join function as long as the work had (function's minutes: %d)", ([minutes, lines]) =>
    Effect.map(
      linesOf("in a journal", {
        delay: 1,
        work: (log) => calling(log, 20, minutes),
        children,
        actions: { 2: "down", 60: "up" }
      }),
      (actual) => expect(actual).toEqual(lines)
    )
  )

  it.live("goes on listening once the overdue timers have been handled", () => {
    const work = (log: Log) =>
      Job.split("Work", { child: Workflow.call(Child, () => 5) })
        .join(Join.all, () => Effect.never)
        .on({ Poke: log.end("poke") })
        .remind("nudge", 10 * minute, log.stay("remind"))
    return Effect.map(
      linesOf("in a journal", { work, children, actions: { 1: "down", 60: "up", 80: "Poke" } }),
      (lines) => expect(lines).toEqual(["remind 70", "poke 80"])
    )
  })

  it.live("counts a child that ended in time if a timer becomes due during a signal's handler", () => {
    const work = (log: Log) =>
      Job.split("Work", { child: Workflow.call(Child, () => 5) })
        .join(Join.all, log.end("joined"))
        .on({ Poke: (context) => Effect.delay(log.stay("poke")(context), 20 * minute) })
        .after(30 * minute, log.end("late"))
    return Effect.map(
      linesOf("in a journal", { work, children, actions: { 1: "down", 2: "Poke", 20: "up" } }),
      (lines) => expect(lines).toEqual(["poke 40", "joined 40"])
    )
  })
})

describe("a run writes only when it has something to store", () => {
  const staying = Job.wait("Work", { Go: ({ stay }) => stay() })

  it.live.each<readonly [string, Trial, number]>([
    ["a wait without signals", { work: () => staying }, 2],
    ["two signals to a wait", { work: () => staying, actions: { 1: "Go", 2: "Go" } }, 4],
    ["two queued signals", { work: () => staying, delay: 5, actions: { 1: "Go", 2: "Go" } }, 3],
    [
      "two queued signals and a deadline",
      { work: () => staying.after("1 day", done), delay: 5, actions: { 1: "Go", 2: "Go" } },
      4
    ],
    [
      "a queued signal and a deadline that never comes",
      { work: () => staying.after("Infinity", done), delay: 5, actions: { 1: "Go" } },
      2
    ],
    ["a delay before `.on`", { work: () => busy.on({ Go: done }), delay: 5 }, 1],
    [
      "a signal for `.on` during a delay, in a state with a timer",
      { work: () => busy.on({ Go: ({ stay }) => stay() }).after("1 day", done), delay: 5, actions: { 1: "Go" } },
      4
    ],
    ["a signal to a wait with `.on`", { work: () => staying.on({ Poke: done }), actions: { 1: "Go" } }, 4]
  ])("%s", ([, trial, count]) => Effect.map(playJob("in a journal", trial), ({ writes }) => expect(writes).toBe(count)))
})
