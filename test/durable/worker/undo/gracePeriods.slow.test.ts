/**
 * The grace period precedes the undo, not each retry. In these tests, the first request for a hold takes 20 seconds to
 * reach the service, and its attempt times out after two. The service deletes a hold when it is released, so a request
 * that arrives later makes the hold again.
 */
import { describe, expect, it } from "@effect/vitest"
import { Clock, Effect, Fiber, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, boot } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import { keepUp } from "../../../support/processes.ts"
import { say, storyOf } from "../../../support/story.ts"
import {
  cart,
  type Form,
  forms,
  playSale,
  receipt,
  runInMemory,
  type Saga,
  Sale,
  saleOf,
  sellWithKills
} from "./sagaForms.ts"

const kinds = ["an Effect", "an async function"] as const

/** `delays` says how long each request travels, in seconds. The last number also applies to all later requests. */
const makeService = Effect.fnUntraced(function* (
  kind: (typeof kinds)[number],
  delays: ReadonlyArray<number> = [20, 0.1]
) {
  const services = yield* Effect.context()
  const clock = yield* Clock.Clock
  const [holds, log, start] = [new Set<string>(), [] as Array<string>, clock.currentTimeMillisUnsafe()]
  const keys = new Set<string>()
  const note = (what: string) => log.push(`${(clock.currentTimeMillisUnsafe() - start) / 1000} ${what}`)
  let count = 0
  const work: Saga["work"] = (_, { abortSignal, run }) => {
    note("hold")
    keys.add(run.idempotencyKey)
    const arrival = Effect.as(
      Effect.sync(() => holds.add(run.idempotencyKey)),
      receipt
    )
    // The request has a fiber of its own, so neither an interruption nor a kill recalls it.
    const request = Effect.runForkWith(services)(Effect.delay(arrival, 1000 * (delays[count++] ?? delays.at(-1)!)))
    return kind === "an Effect"
      ? Fiber.join(request)
      : Effect.runPromiseWith(services)(Fiber.join(request), { signal: abortSignal })
  }
  const undo: Saga["undo"] = ({ run }) => {
    note("release")
    holds.delete(run.workKey)
  }
  return { holds, keys, log, note, saga: { work, undo, retries: 2, decideMillis: 5000 } satisfies Saga }
})

const sell = (isInMemory: boolean, form: Form, saga: Saga) =>
  isInMemory
    ? Effect.asVoid(runInMemory(form, saga, cart))
    : Effect.gen(function* () {
        yield* boot(Durable.layer(saleOf(form, saga)))
        yield* Durable.wait(Sale, yield* Durable.start(Sale, cart))
      })

describe.each(forms)("%s with a timeout, retries and `.undo`", (form) => {
  describe.each([true, false])("(in memory: %s)", (isInMemory) => {
    it.live.each(kinds)("retries %s immediately, and undoes it after the grace period of the first attempt", (kind) =>
      playSale(function* ({ warnings }) {
        const { holds, keys, log, saga } = yield* makeService(kind)
        yield* sell(isInMemory, form, saga)
        expect([log, keys.size, holds.size, warnings]).toEqual([["0 hold", "3 hold", "32 release"], 1, 0, []])
      })
    )

    it.live.each(kinds)("undoes %s once, and warns once, if every attempt times out", (kind) =>
      playSale(function* ({ warnings }) {
        const { holds, log, saga } = yield* makeService(kind, [20])
        yield* sell(isInMemory, form, saga)
        expect([log, holds.size]).toEqual([["0 hold", "3 hold", "6 hold", "38 release"], 0])
        expect(warnings).toEqual([expect.stringContaining("`grace` of 30s has expired")])
      })
    )

    it.live("does not wait if the grace period is over, or zero", () =>
      playSale(function* () {
        const [late, zero] = [yield* makeService("an Effect"), yield* makeService("an Effect")]
        yield* sell(isInMemory, form, { ...zero.saga, options: { grace: 0 } })
        expect(zero.log).toEqual(["0 hold", "3 hold", "8.1 release"])
        if (!isInMemory) return
        yield* sell(isInMemory, form, { ...late.saga, decideMillis: 60_000 })
        expect(late.log.at(-1)).toBe("71.2 release")
      })
    )

    it.live("waits for a Promise that ignores its timeout, and retries it with the same key", () =>
      playSale(function* ({ warnings }) {
        const { keys, log, saga } = yield* makeService("an async function")
        const work: Saga["work"] = (cart, context) =>
          saga.work(cart, { ...context, abortSignal: new AbortController().signal })
        yield* sell(isInMemory, form, { ...saga, work })
        expect([log, keys.size, warnings]).toEqual([["0 hold", "21 hold", "26.1 release"], 1, []])
      })
    )

    it.live.each(kinds)("never interrupts %s if the grace period is infinite", (kind) =>
      playSale(function* ({ warnings }) {
        const { keys, log, saga } = yield* makeService(kind, [100, 0.1])
        yield* sell(isInMemory, form, { ...saga, options: { grace: Infinity } })
        expect([log, keys.size, warnings]).toEqual([["0 hold", "101 hold", "106.1 release"], 1, []])
      })
    )
  })

  it.live.each([[[20, 0.1]], [[0.1, 20, 0.1]], [[20]]])(
    "leaves no hold, wherever one or two kills strike (requests take %j seconds)",
    ([delays]) =>
      Effect.gen(function* () {
        const playWithKills = (kills: ReadonlyArray<number>) =>
          playSale(function* ({ memory }) {
            const { holds, log, note, saga } = yield* makeService("an Effect", delays)
            const { boundaries } = yield* sellWithKills(memory, saleOf(form, saga), kills, () => note("kill"))
            yield* Effect.sleep(60_000)
            expect(holds.size, `kills at ${kills}: ${log}`).toBe(0)
            return boundaries
          })
        const boundaries = yield* playWithKills([])
        expect(boundaries).toBeGreaterThan(5)
        for (let kill = 1; kill <= boundaries; kill++)
          yield* Effect.all([playWithKills([kill]), playWithKills([kill, kill + 2])])
      })
  )

  it.live.each([1, 2.5, 3.05, 4, 10, 31])(
    "leaves no hold after a kill at second %s, and another soon after",
    (second) =>
      playSale(function* ({ memory }) {
        const { holds, log, saga } = yield* makeService("an Effect")
        const kill = Effect.sync(yield* keepUp(memory, Durable.layer(saleOf(form, saga))))
        yield* Durable.start(Sale, cart, { id: "s" })
        yield* Effect.all([Effect.sleep(second * 1000), kill, Effect.sleep(2000), kill, Effect.sleep(120_000)])
        expect([(yield* Durable.get(Sale, "s")).status, holds.size], log.join()).toEqual(["undone", 0])
      })
  )

  it.live.each([1, 2.5, 4, 10])("leaves no hold after a shutdown at second %s", (second) =>
    playSale(function* () {
      const { holds, log, saga } = yield* makeService("an Effect")
      const workers = Durable.layer(saleOf(form, saga), abruptly)
      const stop = yield* boot(workers)
      yield* Durable.start(Sale, cart, { id: "s" })
      yield* Effect.all([Effect.sleep(second * 1000), stop, boot(workers), Effect.sleep(120_000)])
      expect([(yield* Durable.get(Sale, "s")).status, holds.size], log.join()).toEqual(["undone", 0])
    })
  )

  it.live.each(["a kill", "a shutdown"] as const)("ends an infinite grace period 30 seconds after %s", (mishap) =>
    playSale(function* ({ memory }) {
      const { log, saga } = yield* makeService("an Effect")
      const workers = Durable.layer(saleOf(form, { ...saga, options: { grace: Infinity } }), abruptly)
      const strike =
        mishap === "a kill"
          ? Effect.sync(yield* keepUp(memory, workers))
          : Effect.andThen(yield* boot(workers), boot(workers))
      yield* Durable.start(Sale, cart, { id: "s" })
      yield* Effect.all([
        Effect.sleep(500),
        Durable.cancel(Sale, "s"),
        Effect.sleep(500),
        strike,
        Effect.sleep(120_000)
      ])
      expect(log).toEqual(["0 hold", expect.stringMatching(/^31(\.\d+)? release$/)])
    })
  )
})

class Trip extends Workflow.define("Trip").state("Book", Schema.Void, ["Booked"]).exit("Booked").start("Book") {}

it.live("the undo of a failed item does not wait for the grace period of another item", () =>
  Effect.gen(function* () {
    const Book = Trip.forEach(
      "Book",
      () => ["slow", "full"],
      ({ attempt, item }) =>
        item === "full" ? Effect.delay(Effect.fail("full"), 1500) : attempt === 1 ? Effect.never : Effect.void
    )
      .policy((item) => item.timeout(2000).retry({ times: 1, delay: 1000 }))
      .undo(({ item }) => say(`release ${item}`))
      .join(Join.allSettled, ({ to }) => to.Booked())
    expect(yield* storyOf(Trip.implement({ Book }).run())).toBe("4000 release full, 4000 Booked")
  })
)

it.live("a timeout that no retry follows lets the work finish during its grace period", () =>
  Effect.gen(function* () {
    const Book = Trip.task("Book", ({ to }) => Effect.delay(Effect.succeed(to.Booked()), 10_000))
      .timeout(2000)
      .undo(({ result }) => say(`release ${result?._tag}`))
      .catch(({ to }) => to.Booked())
    expect(yield* storyOf(Trip.implement({ Book }).run())).toBe("10000 release Booked, 10000 Booked")
  })
)

it.live("the next attempt waits for the finalizers of one that timed out", () =>
  Effect.gen(function* () {
    const Book = Trip.task("Book", ({ attempt, to }) =>
      attempt === 1
        ? Effect.ensuring(Effect.never, Effect.delay(say("closed"), 500))
        : Effect.as(say("retry"), to.Booked())
    )
      .timeout(2000)
      .retry({ times: 1, delay: 1000 })
      .undo(() => say("release"))
    expect(yield* storyOf(Trip.implement({ Book }).run())).toBe("2500 closed, 3500 retry, 3500 Booked")
  })
)

it.live.each([true, false])(
  "`compensationTimeout` leaves out the wait for a grace period (in memory: %s)",
  (isInMemory) =>
    playSale(function* () {
      const { log, saga } = yield* makeService("an Effect")
      const sale = saleOf("a task", { ...saga, isInMemory })
      const options = { compensationTimeout: 1000 }
      if (isInMemory)
        yield* untyped<{ run(input: unknown, options: object): Effect.Effect<void> }>(sale).run(cart, options)
      else
        yield* Effect.andThen(
          boot(Durable.layer(sale)),
          Effect.flatMap(Durable.start(Sale, cart, options), (id) => Durable.wait(Sale, id))
        )
      expect(log.at(-1)).toBe("32 release")
    })
)
