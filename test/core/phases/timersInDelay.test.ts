/**
 * A run enters `Review` with a delay of an hour, and the seat is held until minute 15 unless a test says otherwise. These
 * tests cover which timers have started during that delay, and how they are ordered with signals.
 */
import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { type LooseHandler, phase } from "../../support/loose.ts"
import { type Context, type DriveOptions, dateAt, declareIn, drive, minute, minutesOf, type Where } from "./driver.ts"
import { type SeatOptions, seatOf } from "./seat.ts"

const driveSeat = (where: Where, seat: SeatOptions, options?: DriveOptions) => {
  const log: Array<string> = []
  return drive(where, seatOf(where, log, { isFromOutside: true, ...seat }), log, options)
}

const stay = ({ stay }: Context) => stay()
const taking = (minutes: number, result: unknown) => Effect.delay(Effect.succeed(result), minutes * minute)

/** The phase's deadline is the wait's own, so it is part of the wait's work. */
const ownDeadline = { kind: "wait", policy: "after, on" } as const

/** The phase's deadline runs concurrently with the wait, like any later `.after`. */
const concurrentDeadline = { kind: "wait", policy: "on, after" } as const

const shapes = [
  { kind: "task", policy: "after" },
  { kind: "wait", policy: "after" },
  ownDeadline,
  concurrentDeadline
] as const

/** A signal that is stored at minute 16 counts as sent at minute 14, before the deadline. */
const senderLag = 2

/** From minute 15 on, a guard holds up each state's work for two minutes. */
const guarded = {
  policy: (step: LooseHandler) =>
    step.guard((work: Effect.Effect<unknown>) =>
      Effect.clockWith((clock) =>
        clock.currentTimeMillisUnsafe() < dateAt(15).getTime() ? work : Effect.delay(work, 2 * minute)
      )
    )
}

describe.each<Where>(["memory", "a journal"])("in %s", (where) => {
  it.each([10, 30])(
    "a signal handler that moves the date to %i moves the deadline, because its signal starts no timer",
    async (moved) => {
      for (const shape of [ownDeadline, concurrentDeadline]) {
        const dates = [15]
        const ping = (stayed: unknown) => {
          dates.unshift(moved)
          return stayed
        }
        const log = await driveSeat(where, { ...shape, ping, date: () => dateAt(dates[0]!) }, { script: [[5, "Ping"]] })
        expect(log, shape.policy).toEqual(["ping 5", `lapsed ${moved}`, "undone"])
      }
    }
  )

  it.each(shapes)(
    "the deadline fires at the date that its function names for the delay's end: $kind with $policy",
    async (shape) => {
      const date = (context: Context) => dateAt(minutesOf(context) === 60 ? 15 : 80)
      expect(await driveSeat(where, { ...shape, date })).toEqual(["lapsed 15", "undone"])
    }
  )

  it.each(shapes)(
    "a function that still throws when the delay ends fails or blocks the run: $kind with $policy",
    async (shape) => {
      const date = () => expect.unreachable("never known")
      expect(await driveSeat(where, { ...shape, date }, { script: [[70, "Next"]] })).toEqual(
        where === "memory" ? ["undone"] : []
      )
    }
  )

  it.each(shapes)(
    "a deadline at the very end of the delay finds the earlier steps final: $kind with $policy",
    async (shape) => {
      expect(await driveSeat(where, { ...shape, isFinal: true }, { input: 60 })).toEqual(["lapsed 60"])
    }
  )

  it("an earlier date of the shared policy fires just before a wait's own deadline", async () => {
    const log: Array<string> = []
    const remind = (context: Context) => {
      log.push(`earlier ${minutesOf(context)}`)
      return context.stay()
    }
    const options = { policy: (step: LooseHandler) => step.remind("nudge", () => dateAt(12), remind) }
    expect(await drive(where, seatOf(where, log, { kind: "wait", options }), log)).toEqual([
      "earlier 15",
      "lapsed 15",
      "undone"
    ])
  })

  it("a later `.on` signal does not overtake a wait's own deadline that a guard holds up", async () => {
    const log = await driveSeat(where, { ...ownDeadline, options: guarded }, { script: [[16, "Quit"]] })
    expect(log).toEqual(["lapsed 17", "undone"])
  })

  it("`.on` handlers run while a wait's own deadline waits for its retry", async () => {
    let failures = 1
    const lapse = (_: Context, result: unknown) => (failures-- > 0 ? Effect.fail("down") : result)
    const options = { policy: (step: LooseHandler) => step.retry({ times: 1, delay: "2 minutes" }) }
    const log = await driveSeat(where, { ...ownDeadline, lapse, options }, { script: [[16, "Ping"]] })
    expect(log).toEqual(["lapsed 15", "ping 16", "lapsed 17", "undone"])
  })

  describe("after a signal has held the deadline back, and has moved it to minute 80 for the next visit", () => {
    const Hold = declareIn(where, "Hold")
      .signals({ Next: {}, Ping: {} })
      .state("Reserve", Schema.Finite, ["Review"])
      .state("Review", Schema.Finite, ["Review", "Over"])
      .places({ Over: {} })
      .phase("Holding", ["Review"], ["Over"])
      .start("Reserve")

    const extended = (review: (wait: LooseHandler, end: (what: string) => unknown) => LooseHandler) => {
      const log: Array<string> = []
      const end = (what: string) => (context: Context) => {
        log.push(`${what} ${minutesOf(context)}`)
        return context.to.Over!()
      }
      const wait = Hold.wait("Review", { Next: ({ to }: Context) => to.Review!(80) }).after("1 day", end("a day"))
      const workflow = Hold.implement({
        Reserve: ({ payload, to }: Context) => to.Review!.after(60 * minute, payload),
        ...phase(Hold, "Holding", { Review: review(wait, end) }, (step) =>
          step.after(({ payload }: Context) => dateAt(payload), end("lapsed"))
        )
      })
      return (script: NonNullable<DriveOptions["script"]>, input = 15) =>
        drive(where, { definition: Hold, workflow }, log, { input, script })
    }

    it("the next visit has the new deadline", async () => {
      expect(await extended((wait) => wait)([[10, "Next"]])).toEqual(["lapsed 80"])
      expect(await extended((wait) => wait.on({ Ping: stay }))([[10, "Next"]])).toEqual(["lapsed 80"])
    })

    it('a timer with `since: "first"` keeps the date that it got in the first visit', async () => {
      const playing = extended((wait, end) =>
        wait.after(({ payload }: Context) => dateAt(payload + 55), end("first"), { since: "first" })
      )
      expect(await playing([[10, "Next"]])).toEqual(["first 70"])
    })
  })
})

describe("a durable run", () => {
  const where = "a journal"

  it.each([
    [59, ["ping 20", "quit 80", "undone"]],
    [60, ["ping 20", "quit 80"]]
  ])(
    "a signal behind a slow handler can undo the earlier steps only if it was sent in the delay (minute %i)",
    async (minutes, expected) => {
      const seat = {
        kind: "task",
        policy: "on, after",
        isFinal: true,
        ping: (stayed: unknown) => taking(60, stayed)
      } as const
      expect(
        await driveSeat(where, seat, {
          input: 100,
          script: [
            [20, "Ping"],
            [minutes, "Quit"]
          ]
        })
      ).toEqual(expected)
    }
  )

  it("an `.on` signal that is stored late does not overtake a wait's own deadline that a guard holds up", async () => {
    const log = await driveSeat(where, { ...ownDeadline, options: guarded }, { senderLag, script: [[16, "Quit"]] })
    expect(log).toEqual(["lapsed 17", "undone"])
  })

  it.each<readonly [string, SeatOptions]>([
    ["a wait's own", ownDeadline],
    ["a concurrent timer", concurrentDeadline],
    [
      "the last of three timers",
      { ...concurrentDeadline, review: (wait) => wait.remind("nudge", "1 day", stay).remind("second", "2 days", stay) }
    ]
  ])(
    "a restart repeats the deadline's handler first, despite a new date and a signal that was stored late: %s",
    async (_, shape) => {
      const dates = [15]
      const lapse = (_: Context, result: unknown) => {
        dates.unshift(80)
        return taking(10, result)
      }
      const seat = { ...shape, lapse, date: () => dateAt(dates[0]!) }
      for (const signal of ["Next", "Quit"] as const) {
        dates.unshift(15)
        const log = await driveSeat(where, seat, {
          senderLag,
          script: [
            [16, signal],
            [20, "restart"]
          ]
        })
        expect(log, signal).toEqual(["lapsed 15", "lapsed 20", "undone"])
      }
    }
  )

  it("a duration that a signal has started in the delay counts from the first attempt, if no worker ran until later", async () => {
    const review: SeatOptions["review"] = (wait, logging) =>
      wait.remind("nudge", "1 day", stay).remind("second", "5 minutes", logging("duration", stay))
    const script: DriveOptions["script"] = [
      [5, "Ping"],
      [6, "stop"],
      [80, "boot"]
    ]
    expect(await driveSeat(where, { ...concurrentDeadline, review }, { input: 100, script })).toEqual([
      "ping 5",
      "duration 85"
    ])
  })

  it.each([60, 70])(
    "a date at minute %i does not overtake a signal that holds the deadline back, if an `.on` handler outlives the delay",
    async (minutes) => {
      const review: SeatOptions["review"] = (wait, logging) =>
        wait.remind("nudge", "1 day", stay).remind("second", () => dateAt(minutes), logging("date", stay))
      const seat = { ...concurrentDeadline, review, ping: (stayed: unknown) => taking(60, stayed) }
      const script: DriveOptions["script"] = [
        [10, "Next"],
        [20, "Ping"]
      ]
      expect(await driveSeat(where, seat, { script })).toEqual(["ping 20", "booked 80"])
    }
  )
})
