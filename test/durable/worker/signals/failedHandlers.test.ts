/** What becomes of a signal, its handler's attempts and the state's deadline when that handler fails. */
import { describe, expect, it } from "@effect/vitest"
import { Effect } from "effect"
import * as Durable from "sluice/durable"
import { boot, playWith } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import { busy, type Context, Job, type Log, linesOf, minute, places, playJob, type Trial } from "./job.ts"

const every = (minutes: number) => ({ delay: minutes * minute, maxDelay: minutes * minute })
const failing = (log: Log, what: string) => () => Effect.andThen(log.add(what), Effect.fail("down"))

describe.each(places)("a wait's own handler that fails, %s", (place) => {
  const check = (name: string, trial: Trial, lines: ReadonlyArray<string>, leftOver: ReadonlyArray<string> = []) =>
    it.live(name, () =>
      Effect.map(playJob(place, trial), (played) => {
        expect(played.lines).toEqual(lines)
        expect(played.warnings.filter((one) => one.includes("left over"))).toHaveLength(leftOver.length)
        if (place === "in a journal")
          expect(played.run.leftOver ?? []).toMatchObject(leftOver.map((signal) => ({ signal, reason: "failed" })))
      })
    )

  const waitOf = (log: Log) => Job.wait("Work", { Go: failing(log, "go"), Poke: log.stay("poke") })
  const overtaken = ["go 1", "go 41", "go 81", "poke 100", "expire 100"]

  check(
    "gives way to the wait's deadline, after the other signals that came in time",
    {
      work: (log) =>
        waitOf(log)
          .after(100 * minute, log.end("expire"))
          .retry(every(40)),
      actions: { 1: "Go", 2: "Poke" }
    },
    overtaken,
    ["Go"]
  )

  check(
    "gives way to a deadline that is chained after the retry",
    {
      work: (log) =>
        waitOf(log)
          .retry(every(40))
          .after(100 * minute, log.end("expire")),
      actions: { 1: "Go", 2: "Poke" }
    },
    overtaken,
    ["Go"]
  )

  check(
    "gives way as soon as it fails, if the deadline has passed meanwhile",
    {
      work: (log) =>
        Job.wait("Work", { Go: () => Effect.delay(failing(log, "go")(), 20 * minute) })
          .after(10 * minute, log.end("expire"))
          .retry(every(40)),
      actions: { 1: "Go" }
    },
    ["go 21", "expire 21"],
    ["Go"]
  )

  check(
    "is undone before the deadline's handler is called",
    {
      work: (log) =>
        waitOf(log)
          .after(30 * minute, log.end("expire"))
          .retry(every(40))
          .undo(() => log.add("undo"), { grace: 0 }),
      actions: { 1: "Go" }
    },
    ["go 1", "undo 30", "expire 30"],
    ["Go"]
  )

  check(
    "does not shorten the delays of the deadline's own attempts",
    {
      work: (log) =>
        waitOf(log)
          .after(30 * minute, failing(log, "expire"))
          .retry(every(60)),
      actions: { 1: "Go" }
    },
    ["go 1", "expire 30", "expire 90", "expire 150"],
    ["Go"]
  )

  check(
    "gets a `drop` signal again after a long delay",
    {
      work: (log) =>
        Job.wait("Work", {
          Skip: (context) => (context.attempt < 3 ? failing(log, "skip")() : log.end("done")(context))
        }).retry(every(40)),
      actions: { 1: "Skip" }
    },
    ["skip 1", "skip 41", "done 81"]
  )

  const back = ({ to }: Context) => to.Work([])

  check(
    "does not get its signal again after a catch has returned to the wait",
    { work: (log) => waitOf(log).catch(back), actions: { 1: "Go", 2: "Poke" } },
    ["go 1", "poke 2"],
    ["Go"]
  )

  check(
    "does not get its signal again after a timeout has cut it off and was caught",
    {
      work: (log) =>
        Job.wait("Work", { Go: () => Effect.andThen(log.add("go"), Effect.never) })
          .timeout(100 * minute)
          .catch(back),
      actions: { 1: "Go" }
    },
    ["go 1"],
    ["Go"]
  )

  check(
    "gets its signal again if the catch fails, and a retry follows",
    {
      work: (log) =>
        Job.wait("Work", { Go: (context) => (context.attempt < 2 ? failing(log, "go")() : log.end("done")(context)) })
          .catch(failing(log, "catch"))
          .retry(every(40)),
      actions: { 1: "Go" }
    },
    ["go 1", "catch 1", "done 41"]
  )
})

describe("after a restart", () => {
  const playInJournal = (trial: Trial) => playJob("in a journal", trial)

  describe.each([{ 50: "crash" }, { 50: "down", 55: "up" }] as const)("by %o", (restart) => {
    const retry = { times: 3, ...every(40) }

    it.live("an `.on` handler keeps its count and its delay", () =>
      Effect.map(
        linesOf("in a journal", {
          work: (log) =>
            busy
              .on({ Go: failing(log, "go") })
              .retry(retry)
              .catch(log.end("caught")),
          actions: { 1: "Go", ...restart }
        }),
        (lines) => expect(lines).toEqual(["go 1", "go 41", "go 81", "go 121", "caught 121"])
      )
    )

    it.live("an `.after` handler keeps its count and its delay", () =>
      Effect.map(
        linesOf("in a journal", {
          work: (log) => busy.after(minute, failing(log, "late")).retry(retry).catch(log.end("caught")),
          actions: restart
        }),
        (lines) => expect(lines).toEqual(["late 1", "late 41", "late 81", "late 121", "caught 121"])
      )
    )

    it.live("a wait's catch still consumes the signal whose handler has failed", () =>
      Effect.map(
        playInJournal({
          work: (log) =>
            Job.wait("Work", { Go: failing(log, "go") }).catch(({ to }) =>
              Effect.as(Effect.sleep(60 * minute), to.Work([]))
            ),
          actions: { 1: "Go", ...restart }
        }),
        ({ lines, run }) =>
          expect([lines, run.leftOver]).toMatchObject([["go 1"], [{ signal: "Go", reason: "failed" }]])
      )
    )
  })

  it.live("an attempt that was due before the deadline is made, although the worker is late", () =>
    Effect.map(
      linesOf("in a journal", {
        work: (log) =>
          Job.wait("Work", { Go: (context) => (context.attempt < 2 ? failing(log, "go")() : log.end("done")(context)) })
            .after(100 * minute, log.end("expire"))
            .retry(every(40)),
        actions: { 1: "Go", 10: "down", 150: "up" }
      }),
      (lines) => expect(lines).toEqual(["go 1", "done 150"])
    )
  )

  it.live("a `drop` signal that could not be kept for the next attempt is left over", () =>
    playWith(Durable.client(Job))(function* ({ warnings }) {
      const Work = Job.wait("Work", { Skip: () => Effect.fail("down") }).retry(every(40))
      const job = Job.implement({
        Start: ({ to }) => to.Work([]),
        Work: untyped<never>(Work),
        Next: ({ to }) => to.Done()
      })
      const stop = yield* boot(Durable.layer(job))
      yield* Effect.andThen(Durable.start(Job, [], { id: "j" }), Effect.delay(Job.signal("j", "Skip"), minute))
      yield* Effect.andThen(Effect.delay(stop, minute), boot(Durable.layer(job)))
      const { leftOver } = yield* Effect.delay(Durable.get(Job, "j"), minute)
      expect(leftOver).toMatchObject([{ signal: "Skip", reason: "failed" }])
      expect(warnings).toContainEqual(expect.stringContaining("1 signal left over"))
    })
  )
})

it.live("an operator's retry gives a handler all its attempts again", () =>
  Effect.map(
    linesOf("in a journal", {
      work: (log) => busy.on({ Go: failing(log, "go") }).retry({ times: 1, ...every(10) }),
      actions: { 1: "Go", 30: "retry" }
    }),
    (lines) => expect(lines).toEqual(["go 1", "go 11", "go 30", "go 40"])
  )
)
