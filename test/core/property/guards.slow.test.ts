/**
 * Chains guards that reject or delay calls with `.undo`, `.timeout` and `.retry`, in every order. Whatever the order, a
 * supplier must get one release for each key under which it got a hold, and no other.
 */
import { Clock, Context, Effect, Layer, Logger, Schedule, Schema, Semaphore } from "effect"
import * as fc from "fast-check"
import { Join, Workflow } from "sluice"
import * as Guard from "sluice/guard"
import type { Guard as AnyGuard } from "sluice/types"
import { expect, it } from "vitest"
import { passing } from "../../support/processes.ts"
import { numberOf, seeds } from "../../support/seeds.ts"

class Desk extends Context.Service<Desk, Semaphore.Semaphore>()("Desk") {}

class Booking extends Workflow.define("Booking")
  .state("Hold", Schema.Void, ["Held"])
  .exit("Held", Schema.Void, { rollback: true })
  .start("Hold") {}

const rate = { limit: 1, window: 100 } as const

const guards = {
  breaker: Guard.circuitBreaker({ key: "hotel" }),
  limiter: Guard.rateLimiter({ key: "fail", ...rate }),
  delayingLimiter: Guard.rateLimiter({ key: "delay", ...rate, onExceeded: "delay" }),
  bulkhead: Guard.bulkhead(Desk),
  sharedRate: Guard.sharedRate<ReadonlyArray<unknown>>("hotel", () => ({ limits: { rate } }))
}

/** Makes every guard reject or delay calls for the next 100 ms. */
const closeGuards = Effect.all([
  Effect.exit(guards.breaker(Effect.fail("down"))),
  guards.limiter(Effect.void),
  guards.delayingLimiter(Effect.void),
  guards.sharedRate(Effect.void),
  Effect.forkScoped(guards.bulkhead(Effect.sleep(100)), { startImmediately: true })
])

type Link = keyof typeof guards | "timeout" | "retry" | "undo"

/** The methods that a task and an activity's policy share. Their real types cannot follow a generated chain. */
interface Chain {
  guard(guard: AnyGuard<unknown, unknown>): Chain
  timeout(millis: number): Chain
  retry(options: object): Chain
  undo(undo: unknown, options: object): Chain
}

// The durations are chosen so that no two timers expire together.
const scenarios = fc.record({
  links: fc
    .tuple(
      fc.subarray<Link>(["breaker", "limiter", "delayingLimiter", "bulkhead", "sharedRate"], {
        minLength: 1,
        maxLength: 2
      }),
      fc.subarray<Link>(["timeout", "retry"])
    )
    .map((links): Array<Link> => [...links.flat(), "undo"])
    .chain((links) => fc.shuffledSubarray(links, { minLength: links.length })),
  isClosed: fc.boolean(),
  answers: fc.array(fc.constantFrom("held", "down", "slow"), { minLength: 3, maxLength: 3 }),
  retryMillis: fc.constantFrom(7, 61),
  runMillis: fc.constantFrom(29.5, 5000)
})

type Scenario = typeof scenarios extends fc.Arbitrary<infer A> ? A : never

/** Returns the supplier's requests. Keys are numbered by their first use, because a branch's keys have another form. */
const ledgerOf = async (form: "task" | "activity", { answers, isClosed, links, retryMillis, runMillis }: Scenario) => {
  const ledger: Array<{ readonly request: string; readonly key: number; readonly at: number }> = []
  const keys: Array<string> = []
  const send = (request: string, key: string) =>
    Effect.map(Clock.currentTimeMillis, (at) => {
      if (!keys.includes(key)) keys.push(key)
      ledger.push({ request, key: keys.indexOf(key), at })
    })
  let holds = 0
  const hold = Effect.fnUntraced(function* (key: string) {
    const answer = answers[holds++]
    yield* send("hold", key)
    yield* Effect.sleep(answer === "slow" ? 83 : 3)
    if (answer === "down") return yield* Effect.fail("down")
  })
  const release = ({ run }: { readonly run: { readonly workKey: string } }) => send("release", run.workKey)
  const addLink = (chain: Chain, link: Link): Chain => {
    if (link === "undo") return chain.undo(release, { grace: 11 })
    if (link === "timeout") return chain.timeout(41.25)
    return link === "retry"
      ? chain.retry({ times: 2, schedule: Schedule.spaced(retryMillis) })
      : chain.guard(guards[link])
  }
  // The casts are safe, because the links only add errors, which are ignored, and services, which are provided.
  const chain = <A>(start: A, links: ReadonlyArray<Link>) => links.reduce(addLink, start as Chain) as A
  const task = Booking.task("Hold", ({ run, to }) => Effect.as(hold(run.idempotencyKey), to.Held()))
  // An activity's `.undo` is always outermost, so the links after it go on the state.
  const room = Workflow.activity((_: number, { run }) => hold(run.idempotencyKey), Schema.Void)
    .policy((work) => chain(work, links.slice(0, links.indexOf("undo"))))
    .undo(release, { grace: 11 })
  const performed = Workflow.perform(Booking, "Hold", { room: room.with(() => 0) }).join(Join.all, ({ to }) =>
    to.Held()
  )
  const booking =
    form === "task"
      ? Booking.implement({ Hold: chain(task, links) })
      : Booking.implement({ Hold: chain(performed, links.slice(links.indexOf("undo") + 1)) })
  await Effect.andThen(
    isClosed ? closeGuards : Effect.void,
    Effect.ignore(booking.run(undefined, { timeout: runMillis }))
  ).pipe(
    Effect.provide([
      Guard.layer({ failures: 1, openDuration: 100 }),
      Layer.effect(Desk, Semaphore.make(1)),
      Logger.layer([])
    ]),
    Effect.scoped,
    passing,
    Effect.runPromise
  )
  return ledger
}

it.each(seeds)("a task and an activity release exactly the holds that their guards admitted (seed: %d)", (seed) =>
  fc.assert(
    fc.property(scenarios, async (scenario) => {
      const ledger = await ledgerOf("task", scenario)
      const keysOf = (kind: string) => ledger.filter(({ request }) => request === kind).map(({ key }) => key)
      expect(keysOf("release")).toEqual([...new Set(keysOf("hold"))])
      expect(await ledgerOf("activity", scenario)).toEqual(ledger)
    }),
    { seed, numRuns: Math.ceil((numberOf("SLUICE_CASES") ?? 800) / 10) }
  )
)
