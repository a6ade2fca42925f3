/** In memory, a duration ignores a system clock that is set back, whereas a date waits for the clock. */
import { afterEach, describe, expect, it, vi } from "@effect/vitest"
import { Clock, Duration, Effect, Exit, Fiber, Schema, Scope } from "effect"
import { TestClock } from "effect/testing"
import { Join, Workflow } from "sluice"
import type { Handler } from "sluice/types"
import { sleepyClock } from "../../../support/clock.ts"
import { patientClock } from "../../../support/processes.ts"

const minute = 60_000

class Link extends Workflow.define("Link")
  .signal("Poke", Schema.Void, { early: "drop" })
  .state("Start", Schema.Void, ["Online"])
  .state("Online", Schema.Void, ["Online", "Closed"])
  .exit("Closed")
  .start("Start") {}

type Context = Pick<Workflow.Context<typeof Link, "Online">, "to">

const close = ({ to }: Context) => to.Closed()
const first = { since: "first" } as const
const busy = Link.task("Online", () => Effect.never)
const listening = busy.on({ Poke: ({ stay }) => stay() })
const waiting = Link.wait("Online", { Poke: ({ stay }) => stay() })
const returning = Link.wait("Online", { Poke: ({ to }) => to.Online() })

const linkOf = <E = never>(
  Online: Handler<typeof Link, "Online", "Online" | "Closed", E, never>,
  delay?: number | Date
) => ({
  Start: ({ to }: Workflow.Context<typeof Link, "Start">) =>
    delay === undefined ? to.Online() : to.Online.after(delay),
  Online
})

/** Returns a function that gives `then` from its second call on. */
const onceThen = <A, B>(once: A, then: B) => {
  let calls = 0
  return (): A | B => (calls++ === 0 ? once : then)
}

/** Each of these runs ends when `limit` is over. */
const limited = {
  "a wait": (limit: number | Date) => Link.implement(linkOf(waiting.after(limit, close))),
  "a task": (limit: number | Date) => Link.implement(linkOf(busy.after(limit, close))),
  "a task with `.on`": (limit: number | Date) => Link.implement(linkOf(listening.after(limit, close))),
  "a second timer": (limit: number | Date) =>
    Link.implement(linkOf(listening.remind("nudge", 7 * minute, ({ stay }) => stay()).after(limit, close))),
  "a timer behind an earlier date": (limit: number | Date) =>
    Link.implement(linkOf(busy.remind("nudge", new Date(7 * minute), ({ stay }) => stay()).after(limit, close))),
  "`stay.after`": (limit: number | Date) => {
    const isFirst = onceThen(true, false)
    return Link.implement(
      linkOf(listening.remind("nudge", 0, ({ stay, to }) => (isFirst() ? stay.after(limit) : to.Closed())))
    )
  },
  "`stay.after` in a wait that is retried": (limit: number | Date) => {
    const [isFirst, fails] = [onceThen(true, false), onceThen(true, false)]
    const Online = Link.wait("Online", { Poke: ({ stay }) => (fails() ? Effect.fail("down") : Effect.succeed(stay())) })
      .remind("nudge", 0, ({ stay, to }) => (isFirst() ? stay.after(limit) : to.Closed()))
      .retry({ times: 1, delay: 1 })
    return Link.implement(linkOf(Online))
  },
  'a wait with `since: "first"`': (limit: number | Date) =>
    Link.implement(linkOf(returning.after(limit, close, first))),
  'a timer with `since: "first"`': (limit: number | Date) =>
    Link.implement(linkOf(busy.on({ Poke: ({ to }) => to.Online() }).after(limit, close, first))),
  "a running timer in a delay": (limit: number | Date) =>
    Link.implement(linkOf(Link.task("Online", ({ to }) => to.Online.after("1 day")).after(limit, close, first))),
  "a timer that starts after a running timer has fired in the delay": (limit: number | Date) => {
    const isFirst = onceThen(true, false)
    const Online = Link.task("Online", ({ to }) =>
      isFirst() ? Effect.succeed(to.Online.after(10 * minute)) : Effect.never
    )
      .remind("nudge", 2 * minute, ({ stay }) => stay(), first)
      .after(typeof limit === "number" ? limit - 10 * minute : limit, close)
    return Link.implement(linkOf(Online))
  },
  "a delay": (limit: number | Date) => Link.implement(linkOf(Link.task("Online", close), limit)),
  "a delay before `.on`": (limit: number | Date) =>
    Link.implement(linkOf(Link.task("Online", close).on({ Poke: ({ stay }) => stay() }), limit)),
  "a timer that counts from a delay's end": (limit: number | Date) =>
    Link.implement(linkOf(listening.after(0, close), limit))
}

interface Run {
  readonly fiber: { pollUnsafe(): unknown }
  signal(name: "Poke"): Effect.Effect<unknown, unknown>
}

/** Sets the clock back after five minutes, sends a signal in each of `pokes`, and returns the minute at which the run ended. */
const minutesUntilEnd = (
  fork: Effect.Effect<Run, never, Scope.Scope>,
  stepMinutes: number,
  pokes: ReadonlyArray<number>
) =>
  Effect.gen(function* () {
    const { clock, sleep } = yield* sleepyClock
    const run = yield* Effect.provideService(fork, Clock.Clock, clock)
    for (let minutes = 1; minutes < 200; minutes++) {
      yield* TestClock.adjust(minute)
      if (run.fiber.pollUnsafe() !== undefined) return minutes
      if (minutes === 5) yield* sleep(-stepMinutes)
      if (pokes.includes(minutes)) yield* Effect.ignore(Effect.provideService(run.signal("Poke"), Clock.Clock, clock))
    }
    return Infinity
  }).pipe(Effect.scoped, Effect.provide(patientClock))

describe.each(Object.entries(limited))("%s", (_, make) => {
  it.live.each([
    { step: 60, pokes: [] },
    { step: 60, pokes: [2, 5, 12] },
    { step: 3, pokes: [15] }
  ])("keeps its duration if the clock goes back by $step minutes, with signals at $pokes", ({ pokes, step }) =>
    Effect.map(minutesUntilEnd(make(20 * minute).fork(), step, pokes), (minutes) => expect(minutes).toBe(20))
  )

  it.live("waits for the clock to show its date", () =>
    Effect.map(minutesUntilEnd(make(new Date(20 * minute)).fork(), 60, [2, 12]), (minutes) => expect(minutes).toBe(80))
  )
})

it.live("a duration that began at the end of a delay until a date ignores the clock from then on", () => {
  const link = Link.implement(linkOf(listening.after(18 * minute, close), new Date(2 * minute)))
  return Effect.map(minutesUntilEnd(link.fork(), 60, [12]), (minutes) => expect(minutes).toBe(20))
})

it.live.each([2 * minute, new Date(2 * minute)])(
  "a date still waits for the clock after a delay (delay: %s)",
  (delay) => {
    const link = Link.implement(linkOf(listening.after(new Date(20 * minute), close), delay))
    return Effect.map(minutesUntilEnd(link.fork(), 60, [12]), (minutes) => expect(minutes).toBe(80))
  }
)

it.live(
  'a `since: "first"` duration that began at the end of a delay until a date ignores the clock in later visits',
  () => {
    const Online = busy.on({ Poke: ({ to }) => to.Online() }).after(18 * minute, close, first)
    const link = Link.implement(linkOf(Online, new Date(2 * minute)))
    return Effect.map(minutesUntilEnd(link.fork(), 60, [3, 12]), (minutes) => expect(minutes).toBe(20))
  }
)

describe("a running timer whose date has come, but which waits for the delay's end behind a signal", () => {
  class Invoice extends Workflow.define("Invoice")
    .signal("Paid")
    .signal("Poke", Schema.Void, { early: "drop" })
    .state("Open", Schema.Void, ["Open", "Closed"])
    .exit("Closed")
    .start("Open") {}

  it.live.each([false, true])("fires right after that signal, although the clock was set back (`.on`: %s)", (hasOn) =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const record = <A>(what: string, result: A) => {
        log.push(what)
        return result
      }
      const isFirst = onceThen(true, false)
      const wait = Invoice.wait("Open", {
        Paid: ({ stay, to }) => (isFirst() ? to.Open.after(20 * minute) : record("paid", stay()))
      })
        .after("1 day", ({ to }) => to.Closed())
        .after(new Date(3 * minute), ({ to }) => record("over", to.Closed()), first)
      const invoice = Invoice.implement({ Open: hasOn ? wait.on({ Poke: ({ stay }) => stay() }) : wait })
      const paidTwice = Effect.tap(invoice.fork(), (run) => Effect.repeat(run.signal("Paid"), { times: 1 }))
      expect([yield* minutesUntilEnd(Effect.orDie(paidTwice), 60, [12]), ...log]).toEqual([20, "paid", "over"])
    })
  )
})

it.live(
  "a duration ignores the clock after a delay until a date, even if a phase's deadline was unknown until then",
  () => {
    class Session extends Workflow.define("Session")
      .signal("Poke")
      .state("Start", Schema.Void, ["Online"])
      .state("Online", Schema.Void, ["Closed"])
      .exit("Closed")
      .phase("Open", ["Online"], ["Closed"])
      .start("Start") {}
    const isFirst = onceThen(true, false)
    const date = () => (isFirst() ? expect.unreachable("not known yet") : new Date(150 * minute))
    const Online = Session.task("Online", () => Effect.never)
      .on({ Poke: ({ stay }) => stay() })
      .after(18 * minute, ({ to }) => to.Closed())
    const session = Session.implement({
      Start: ({ to }) => to.Online.after(new Date(2 * minute)),
      ...Workflow.phase(Session, "Open", { Online }, (step) => step.after(date, ({ to }) => to.Closed()))
    })
    return Effect.map(minutesUntilEnd(session.fork(), 60, [12]), (minutes) => expect(minutes).toBe(20))
  }
)

it.live("the `within` of a join that waits for signals ignores the clock", () => {
  const split = Link.split("Online", { poked: Workflow.signal("Poke"), never: () => Effect.never })
  const link = Link.implement(linkOf(split.join(Join.allSettled({ within: "20 minutes" }), close)))
  return Effect.map(minutesUntilEnd(link.fork(), 60, [12]), (minutes) => expect(minutes).toBe(20))
})

it.live("a heartbeat keeps its pace", () =>
  Effect.gen(function* () {
    let pings = 0
    const Online = listening.remind("nudge", "30 seconds", ({ stay, to }) =>
      ++pings < 40 ? stay.after("30 seconds") : to.Closed()
    )
    expect(yield* minutesUntilEnd(Link.implement(linkOf(Online)).fork(), 60, [5, 6])).toBe(20)
  })
)

it.effect.each(["a wait", "a task", "`stay.after`", "a delay before `.on`"] as const)(
  "the deadline of %s does not come early if `setTimeout` does",
  (kind) =>
    Effect.gen(function* () {
      const { clock } = yield* sleepyClock
      const hastyClock: Clock.Clock = {
        ...clock,
        sleep: (duration) => clock.sleep(Duration.millis(Math.max(1, Duration.toMillis(duration) - 1)))
      }
      const run = yield* Effect.provideService(limited[kind](5 * minute).fork(), Clock.Clock, hastyClock)
      yield* TestClock.adjust(5 * minute - 1)
      expect(run.fiber.pollUnsafe()).toBeUndefined()
      yield* TestClock.adjust(1)
      expect(yield* Fiber.join(run.fiber)).toMatchObject({ _tag: "Closed" })
    })
)

describe("under fake timers", () => {
  afterEach(() => void vi.useRealTimers())

  it.each(["a wait", "a task", "a task with `.on`", "a delay before `.on`"] as const)(
    "%s keeps its duration on Effect's own clock if the system time goes back",
    async (kind) => {
      vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date", "hrtime", "performance"] })
      const scope = Scope.makeUnsafe()
      const run = await Effect.runPromise(Scope.provide(limited[kind](3 * minute).fork(), scope))
      await vi.advanceTimersByTimeAsync(minute / 2)
      vi.setSystemTime(Date.now() - 60 * minute)
      await vi.advanceTimersByTimeAsync(2.5 * minute - 1)
      expect(run.fiber.pollUnsafe()).toBeUndefined()
      await vi.advanceTimersByTimeAsync(1)
      expect(run.fiber.pollUnsafe()).toMatchObject({ value: { _tag: "Closed" } })
      await Effect.runPromise(Scope.close(scope, Exit.void))
    }
  )

  it.each(["a wait", "a task with `.on`"] as const)(
    "real time does not bring the deadline of %s closer",
    async (kind) => {
      const realTimeout = setTimeout
      const reallyWait = (millis: number) => new Promise((resolve) => realTimeout(resolve, millis))
      vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date"] })
      const scope = Scope.makeUnsafe()
      const run = await Effect.runPromise(Scope.provide(limited[kind](5000).fork(), scope))
      await reallyWait(30)
      await Effect.runPromise(run.signal("Poke"))
      await vi.advanceTimersByTimeAsync(4999)
      await reallyWait(5)
      expect(run.fiber.pollUnsafe()).toBeUndefined()
      await vi.advanceTimersByTimeAsync(1)
      expect(await Effect.runPromise(Fiber.join(run.fiber))).toMatchObject({ _tag: "Closed" })
      await Effect.runPromise(Scope.close(scope, Exit.void))
    }
  )
})
