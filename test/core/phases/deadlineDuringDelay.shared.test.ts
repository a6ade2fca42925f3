/** A seat is held until minute 15, and the run enters a member of the phase with a delay of an hour. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Testing from "sluice/testing"
import { describe, expect, it } from "vitest"
import { declare } from "../../support/bothWays.ts"
import { type LooseHandler, untyped } from "../../support/loose.ts"
import { local, shareOf, shareOneIn, system } from "../../support/shares.ts"
import {
  type Context,
  type DriveOptions,
  dateAt,
  drive,
  minute,
  minutesOf,
  type Shaped,
  slowBy,
  type Where
} from "./driver.ts"
import { kinds, policies, type SeatOptions, seatOf } from "./seat.ts"

const driveSeat = (where: Where, seat: SeatOptions, options?: DriveOptions) => {
  const log: Array<string> = []
  return drive(where, seatOf(where, log, seat), log, options)
}

const released = ["lapsed 15", "undone"]
const shapes = (["task", "wait"] as const).flatMap((kind) => policies.map((policy) => ({ kind, policy })))
const waits = shapes.filter(({ kind }) => kind === "wait")
const listening = shapes.filter(({ policy }) => policy !== "after")
const plain = shapes.filter(({ policy }) => policy === "after")

describe.each(shareOf<Where>(["memory", "a journal"]))("in %s", (where) => {
  it.each(kinds)(
    "the deadline fires on time before a %s, from inside or outside, and makes no step final",
    async (kind) => {
      for (const policy of policies)
        for (const isFromOutside of [false, true])
          expect(await driveSeat(where, { kind, policy, isFromOutside, isFinal: true }), policy).toEqual(released)
    }
  )

  it.each(shapes)("a deadline at or after the delay's end stays where it is: $kind with $policy", async (shape) => {
    expect(await driveSeat(where, shape, { input: 60 })).toEqual(["lapsed 60", "undone"])
    expect(await driveSeat(where, shape, { input: 70 })).toEqual(
      shape.kind === "task" ? ["booked 60"] : ["lapsed 70", "undone"]
    )
  })

  it.each(shapes)(
    "the deadline's handler gets the key that its copy by hand gets: $kind with $policy",
    async (shape) => {
      const keys: Array<string> = []
      const lapse = ({ run }: Context, result: unknown) => {
        keys.push(run.idempotencyKey.replace(/^run\/\w+/, ""))
        return result
      }
      await driveSeat(where, { ...shape, lapse })
      await driveSeat(where, { ...shape, lapse, isByHand: true })
      expect(keys).toEqual([keys[1], keys[0]])
    }
  )

  it.each(plain)("a copy by hand still fires when the delay ends: $kind", async (shape) => {
    expect(await driveSeat(where, { ...shape, isByHand: true })).toEqual(["lapsed 60", "undone"])
  })

  it.each(waits)("a signal that was sent in time is handled when the delay ends: $policy", async (shape) => {
    const log = await driveSeat(where, shape, {
      script: [
        [10, "Next"],
        [11, "Ping"],
        [20, "Ping"]
      ]
    })
    expect(log).toEqual([...(shape.policy === "after" ? [] : ["ping 11", "ping 20"]), "booked 60"])
  })

  it.each(listening)("`.on` handlers run until the deadline: $kind with $policy", async (shape) => {
    expect(
      await driveSeat(where, shape, {
        script: [
          [5, "Ping"],
          [20, "Ping"]
        ]
      })
    ).toEqual(["ping 5", ...released])
    expect(await driveSeat(where, shape, { script: [[5, "Quit"]] })).toEqual(["quit 5", "undone"])
  })

  it.each(shapes)(
    "the member's earlier date fires first, and its later timers do not: $kind with $policy",
    async (shape) => {
      const review: SeatOptions["review"] = (handler, logging) =>
        handler
          .remind(
            "nudge",
            "1 minute",
            logging("duration", ({ stay }) => stay())
          )
          .remind(
            "second",
            () => dateAt(16),
            logging("later", ({ stay }) => stay())
          )
          .remind(
            "third",
            () => dateAt(12),
            logging("earlier", ({ stay }) => stay())
          )
      expect(await driveSeat(where, { ...shape, review })).toEqual(["earlier 15", ...released])
    }
  )

  it("the member's earlier date can end the state, unless it is a wait's first `.after`", async () => {
    const review: SeatOptions["review"] = (handler, logging) =>
      handler.after(
        () => dateAt(12),
        logging("approved", ({ to }) => to.Booked!())
      )
    expect(await driveSeat(where, { kind: "task", review })).toEqual(["approved 15"])
    expect(await driveSeat(where, { kind: "wait", review })).toEqual(released)
  })

  it("the member's own timers still start when the delay ends, if the deadline comes later", async () => {
    const review: SeatOptions["review"] = (handler, logging) =>
      handler
        .remind(
          "nudge",
          "5 minutes",
          logging("first", ({ stay }) => stay())
        )
        .remind(
          "second",
          (context: Context) => dateAt(minutesOf(context) + 10),
          logging("second", ({ stay }) => stay())
        )
    expect(await driveSeat(where, { kind: "wait", review }, { input: 80 })).toEqual([
      "first 65",
      "second 70",
      "lapsed 80",
      "undone"
    ])
  })

  it.each(shapes)(
    "a date that had passed when the delay began acts like a copy by hand: $kind with $policy",
    async (shape) => {
      const seat = { ...shape, isFromOutside: true }
      for (const signal of ["Next", "Quit"] as const) {
        const options: DriveOptions = { input: -1, script: [[20, signal]] }
        const log = await driveSeat(where, seat, options)
        expect(log).toEqual(await driveSeat(where, { ...seat, isByHand: true }, options))
        const hasQuit = signal === "Quit" && shape.policy !== "after"
        expect(log[0]).toBe(hasQuit ? "quit 20" : "lapsed 60")
      }
    }
  )

  it.each(plain)("a date that is read from the run's clock starts no work early: $kind", async (shape) => {
    const date = ({ store }: Context) => dateAt(minutesOf({ store }) + 15)
    expect(await driveSeat(where, { ...shape, date }, { script: [[40, "Next"]] })).toEqual(["booked 60"])
  })

  it.each(plain)("the function is asked again on waking, and its new answer counts: $kind", async (shape) => {
    for (const [later, expected] of [
      [30, ["lapsed 30", "undone"]],
      [80, ["booked 60"]]
    ] as const) {
      const answers = [15]
      const script: DriveOptions["script"] = [
        [10, () => void answers.unshift(later)],
        [40, "Next"]
      ]
      expect(await driveSeat(where, { ...shape, date: () => dateAt(answers[0]!) }, { script })).toEqual(expected)
    }
  })

  it.each(waits)("a date with jitter fires within the jitter, and starts no wait early: $policy", async (shape) => {
    for (const answers of [
      [15, 24, 15],
      [24, 15, 24],
      [15, 15, 24],
      [20, 15, 22, 24]
    ]) {
      let calls = 0
      const date = () => dateAt(answers[calls++ % answers.length]!)
      const log = await driveSeat(where, { ...shape, date, isFromOutside: true }, { script: [[25, "Next"]] })
      expect(log, answers.join()).toEqual([expect.stringMatching(/^lapsed (15|2[024])$/), "undone"])
    }
  })

  it.each(shapes)("a function that throws is asked again when the delay ends: $kind with $policy", async (shape) => {
    const known: Array<Date> = []
    const date = () => known[0] ?? expect.unreachable("not known yet")
    const script: DriveOptions["script"] = [
      [20, "Ping"],
      [59, () => void known.push(dateAt(15))]
    ]
    const log = await driveSeat(where, { ...shape, date, isFromOutside: true }, { script })
    expect(log).toEqual([...(shape.policy === "after" ? [] : ["ping 20"]), "lapsed 60", "undone"])
  })

  it("the function gets the input, the state and the key that it gets in the state", async () => {
    const seen = new Set<string>()
    const date = ({ input, run, state }: Context) => {
      seen.add(`${state} ${input} ${run.idempotencyKey}`)
      return dateAt(input)
    }
    await driveSeat(where, { kind: "wait", date, isFromOutside: true }, { input: 70 })
    expect([...seen]).toEqual([expect.stringMatching(/^Review 70 run/)])
  })

  it.each([2, 10])(
    "a phase that ends at 17:00 spares a job that sleeps until 9:00, and works for %i hours",
    async (hours) => {
      class Sync extends declare("Sync", where === "a journal")
        .state("Night", Schema.Finite, ["Work"])
        .state("Work", Schema.Finite, ["Night"])
        .exit("Ended")
        .phase("Day", ["Work"], ["Night", "Ended"])
        .start("Night") {}
      const log: Array<string> = []
      type Clocked = { readonly store: object }
      const at = (context: Clocked, hour: number) => dateAt((Math.floor(minutesOf(context) / 1440) * 24 + hour) * 60)
      const record = (what: string, context: Clocked) => log.push(`${what} ${minutesOf(context) / 60}`)
      const Work = Sync.task("Work", function* (context) {
        record("work", context)
        yield* Effect.sleep(hours * 60 * minute)
        return context.to.Night(0)
      })
      const workflow = Sync.implement({
        Night: (context) => context.to.Work.after(at(context, 24 + 9), 0),
        ...Workflow.phase(Sync, "Day", { Work }, (step) =>
          step.after(
            (context) => at(context, 17),
            (context) => (record("cut off", context) > 9 ? context.to.Ended() : context.to.Night(0))
          )
        )
      })
      expect(await drive(where, { definition: untyped(Sync), workflow }, log, { until: 60 * 60 })).toEqual(
        hours === 2 ? ["work 33", "work 57"] : ["work 33", "cut off 41", "work 57"]
      )
    }
  )

  it("a shared retry repeats the failed handler of a wait's own deadline, and no later signal comes first", async () => {
    let failures = 1
    const lapse = (_: Context, result: unknown) => (failures-- > 0 ? Effect.fail("down") : result)
    const options = { policy: (step: LooseHandler) => step.retry({ times: 1, delay: "2 minutes" }) }
    const log = await driveSeat(where, { kind: "wait", lapse, options, isFinal: true }, { script: [[16, "Next"]] })
    expect(log).toEqual(["lapsed 15", "lapsed 17", "undone"])
  })
})

local.it(
  "in memory, a wait's own deadline that has come is retried, even if its function now names a later date",
  async () => {
    let failures = 1
    const lapse = (_: Context, result: unknown) => (failures-- > 0 ? Effect.fail("down") : result)
    const date = () => dateAt(failures > 0 ? 15 : 80)
    const options = { policy: (step: LooseHandler) => step.retry({ times: 1, delay: "2 minutes" }) }
    const log = await driveSeat("memory", { kind: "wait", date, lapse, options }, { script: [[16, "Next"]] })
    expect(log).toEqual(["lapsed 15", "lapsed 17", "undone"])
  }
)

describe("a durable run", () => {
  const where = "a journal"
  const sampled = shareOneIn(2)(shapes)

  it.each(sampled)(
    "a worker that starts after the delay keeps the order, and still undoes: $kind with $policy",
    async (shape) => {
      const after = (minutes: number, signal: "Next" | "Quit") =>
        driveSeat(
          where,
          { ...shape, isFinal: true },
          {
            script: [
              [1, "stop"],
              [minutes, signal],
              [80, "boot"]
            ]
          }
        )
      expect(await after(20, "Next")).toEqual(["lapsed 80", "undone"])
      expect(await after(20, "Quit")).toEqual(["lapsed 80", "undone"])
      if (shape.kind === "wait") expect(await after(10, "Next")).toEqual(["booked 80"])
      if (shape.policy !== "after") expect(await after(10, "Quit")).toEqual(["quit 80", "undone"])
    }
  )

  it.each(sampled)("a paused run meets its deadline when it is resumed: $kind with $policy", async (shape) => {
    const resumedAt = (minutes: number) =>
      driveSeat(where, shape, {
        script: [
          [5, "pause"],
          [minutes, "resume"]
        ]
      })
    expect(await resumedAt(10)).toEqual(released)
    expect(await resumedAt(30)).toEqual(["lapsed 30", "undone"])
  })

  it.each(sampled)(
    "an operator's retry calls the failed handler again, still in the delay: $kind with $policy",
    async (shape) => {
      let failures = 2
      const attempts = Array<string>(failures).fill("lapsed 15")
      const lapse = (_: Context, result: unknown) => (failures-- > 0 ? Effect.fail("down") : result)
      const policy = (step: LooseHandler) => step.retry({ times: 1, delay: "10 seconds" })
      const seat = { ...shape, lapse, isFinal: true, options: { policy } }
      expect(
        await driveSeat(where, seat, {
          script: [
            [20, "Next"],
            [30, "retry"]
          ]
        })
      ).toEqual([...attempts, "lapsed 30", "undone"])
    }
  )

  it.each(shareOf(plain))("a start with `at` is not cut short, even if the run is woken: $kind", async (shape) => {
    const options: DriveOptions = {
      startsAt: 60,
      script: [
        [20, "pause"],
        [30, "resume"]
      ]
    }
    expect(await driveSeat(where, { ...shape, startsInReview: true }, options)).toEqual(["lapsed 60"])
  })

  system.it.each(shapes)("a crash at any write changes nothing: $kind with $policy", async (shape) => {
    const log: Array<string> = []
    const { workflow } = seatOf(where, log, { ...shape, isFinal: true, date: () => new Date(15 * minute) })
    const report = await Effect.runPromise(
      Testing.crashes(untyped<Shaped>(workflow), 15, {
        reset: () => void log.splice(0),
        effects: Effect.sync(() => [...new Set(log.map((entry) => entry.split(" ")[0]))])
      })
    )
    Testing.assertSurvives(report)
    expect(new Set(log)).toEqual(new Set([`lapsed ${15 - 1440}`, "undone"]))
  })

  system.describe("on a slow journal", () => {
    const workerJournal = slowBy(2000, ["take", "commit", "inbox"])

    it.each(shapes)("the deadline is late only by the journal's own delay: $kind with $policy", async (shape) => {
      expect(await driveSeat(where, { ...shape, isFinal: true }, { workerJournal })).toEqual(released)
    })

    it.each(waits)(
      "a signal that is stored while the run wakes wins or loses, but starts nothing early: $policy",
      async (shape) => {
        const outcomes = new Set<string>()
        for (let seconds = 0; seconds <= 16; seconds += 2) {
          const senderJournal = slowBy(seconds * 1000 + 500, ["send"])
          outcomes.add(
            (await driveSeat(where, shape, { workerJournal, senderJournal, script: [[15 - 1 / 60, "Next"]] })).join()
          )
        }
        expect([...outcomes]).toEqual(["booked 60", released.join()])
      }
    )
  })
})
