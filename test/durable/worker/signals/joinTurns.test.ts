/** A join, and the end of a called child, come after the `.on` signals that have arrived, and before everything later. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { inMemoryLayer } from "../../../support/bothWays.ts"
import { type LooseHandler, untyped } from "../../../support/loose.ts"
import { type Context, Job, type Log, linesOf, minute, places, type Trial } from "./job.ts"

class Parcel extends Workflow.durable("Parcel", { timeout: Infinity })
  .state("Inspect", Schema.Void, ["Done"])
  .exit("Done")
  .start("Inspect") {}

const sleep = (minutes: number) => Effect.sleep(minutes * minute)

const parcel = Parcel.implement({ Inspect: ({ to }) => Effect.as(sleep(10), to.Done()) })

type Conclude = (context: Context) => Effect.Effect<ReturnType<Context["to"]["Done"]>>

/** Each work is decided at minute 10. */
const works: Record<string, (conclude: Conclude) => unknown> = {
  "a split": (conclude) => Job.split("Work", { a: () => sleep(1), b: () => sleep(10) }).join(Join.all, conclude),
  "a forEach": (conclude) =>
    Job.forEach(
      "Work",
      () => [1, 10],
      ({ item }) => sleep(item)
    )
      .journal(Schema.Void)
      .join(Join.all, conclude),
  "a call": (conclude) =>
    Job.task(
      "Work",
      Workflow.call(Parcel, () => undefined, { Done: conclude })
    )
}

const slowly =
  (log: Log, what: string, minutes: number) =>
  <S>({ stay }: { readonly stay: () => S }) =>
    Effect.as(Effect.andThen(log.add(what), sleep(minutes)), stay())

const endAfter = (log: Log, what: string, minutes: number) => (context: Context) =>
  Effect.andThen(sleep(minutes), log.end(what)(context))

describe.each(places)("%s", (place) => {
  const children = place === "in memory" ? inMemoryLayer(parcel) : Durable.layer(parcel)
  const check = (name: string, trial: Trial, lines: ReadonlyArray<string>) =>
    it.live(name, () =>
      linesOf(place, { ...trial, children }).pipe(
        Effect.provide(place === "in memory" ? inMemoryLayer(parcel) : Layer.empty),
        Effect.map((actual) => expect(actual).toEqual(lines))
      )
    )

  describe.each(Object.entries(works))("%s", (kind, make) => {
    // Such a parent is parked, and sees its child's end only when it is loaded for its work after the first handler.
    const isParked = kind === "a call" && place === "in a journal"
    const work = (conclude: Conclude) => untyped<LooseHandler>(make(conclude))

    check(
      "the signals that came before the decision go first, and those after it are left",
      {
        work: (log) => work(log.end("joined")).on({ Poke: slowly(log, "poke", 4) }),
        actions: { 7: "Poke", 8: "Poke", 9: "Poke", 12: "Poke" }
      },
      ["poke 7", "poke 11", "poke 15", "joined 19"]
    )

    check(
      "an earlier signal that leaves the state prevents the join",
      {
        work: (log) => work(log.end("joined")).on({ Poke: slowly(log, "poke", 4), Go: log.end("left") }),
        actions: { 8: "Poke", 9: "Go" }
      },
      ["poke 8", "left 12"]
    )

    check(
      "a later signal that would leave the state does not overtake the join",
      {
        work: (log) => work(log.end("joined")).on({ Poke: slowly(log, "poke", 4), Go: log.end("left") }),
        actions: { 7: "Poke", 8: "Poke", 12: "Go" }
      },
      ["poke 7", "poke 11", "joined 15"]
    )

    const withDeadline = (deadline: number, joinMinutes: number): Trial => ({
      work: (log) =>
        work(endAfter(log, "joined", joinMinutes))
          .after(deadline * minute, log.end("late"))
          .on({ Poke: slowly(log, "poke", 6) }),
      actions: { 8: "Poke" }
    })
    check("a deadline that came before the decision goes first", withDeadline(9, 0), ["poke 8", "late 14"])
    check("a deadline that passes during the wait lets the function finish", withDeadline(12, 1), [
      "poke 8",
      "joined 15"
    ])
    check("that deadline still ends a function that hangs", withDeadline(12, 1000), [
      "poke 8",
      isParked ? "late 26" : "late 18"
    ])

    const withTimeout = (joinMinutes: number): Trial => ({
      work: (log) =>
        work(endAfter(log, "joined", joinMinutes))
          .timeout(12 * minute)
          .catch(log.end("timed out"))
          .on({ Poke: slowly(log, "poke", 6) }),
      actions: { 8: "Poke" }
    })
    check("the wait does not count toward `.timeout`", withTimeout(1), ["poke 8", "joined 15"])
    check("that timeout still ends a function that hangs", withTimeout(1000), ["poke 8", "timed out 26"])
  })

  check(
    "a join's failure comes after the earlier signals, but its losers stop immediately",
    {
      work: (log) =>
        Job.split("Work", {
          failing: () => Effect.andThen(sleep(10), Effect.fail("down")),
          loser: () => Effect.onInterrupt(Effect.never, () => log.add("stopped"))
        })
          .join(Join.all, log.end("joined"))
          .catch(log.end("caught"))
          .on({ Poke: slowly(log, "poke", 4) }),
      actions: { 8: "Poke", 9: "Poke" }
    },
    ["poke 8", "stopped 10", "poke 12", "caught 16"]
  )

  check(
    "signals are handled again while a failed join waits for its retry",
    {
      work: (log) =>
        Job.split("Work", {
          once: ({ attempt }) => Effect.andThen(sleep(10), attempt > 1 ? Effect.void : Effect.fail("down"))
        })
          .join(Join.all, log.end("joined"))
          .retry({ times: 1, delay: 30 * minute, maxDelay: 30 * minute })
          .on({ Poke: slowly(log, "poke", 4) }),
      actions: { 8: "Poke", 20: "Poke" }
    },
    ["poke 8", "poke 20", "joined 52"]
  )

  check(
    "a join that a signal decides has had its turn",
    {
      work: (log) =>
        Job.split("Work", { go: Workflow.signal("Go") })
          .join(Join.all, log.end("joined"))
          .on({ Poke: slowly(log, "poke", 4) }),
      actions: { 1: "Poke", 2: "Go", 3: "Poke" }
    },
    ["poke 1", "joined 5"]
  )

  check(
    "a join that needs no branch does not wait for a signal that is older than the `.on` signal",
    {
      delay: 5,
      work: (log) =>
        Job.forEach("Work", () => [], Workflow.signal("Go"))
          .join(Join.all, log.end("joined"))
          .on({ Poke: slowly(log, "poke", 4) }),
      actions: { 3: "Poke", 4: "Go", 6: "Poke" }
    },
    ["poke 3", "poke 7", "joined 11"]
  )
})
