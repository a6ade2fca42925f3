/**
 * A simplified ad exchange request, with four parallel stages, three timeouts and two bidders that never answer, on
 * real timers. It is implemented four ways: with Sluice, plain Effect, plain Promises and XState. All four cancel the
 * late bidders.
 */
import { setTimeout as sleep } from "node:timers/promises"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import { assign, createActor, createMachine, fromPromise, toPromise } from "xstate"
import { median, type Subject } from "./harness.ts"

/** Each bidder's response time in milliseconds, which it also uses as its bid. */
const bidders = [5, 8, 12, 3_600_000, 3_600_000]
const within = 100
const limit = 60_000

/** The correct result if all three fast bids arrive in time: the highest bid, 12, is doubled by scoring. */
const price = 24

/** Callbacks that mark when a request starts and stops waiting for bids. */
interface Watch {
  asked(): void
  continued(): void
}

const work = (millis: number, value: number) => Effect.as(Effect.sleep(millis), value)

class Exchange extends Workflow.define("Exchange")
  .state(
    "Validate",
    Schema.declare((_): _ is Watch | undefined => true),
    ["Gather"]
  )
  .state("Gather", Schema.Number, ["Bids"])
  .state("Bids", Schema.Number, ["Score"])
  .state("Score", Schema.Array(Schema.Number), ["Auction"])
  .state("Auction", Schema.Array(Schema.Number), ["Track"])
  .state("Track", Schema.Number, ["Filled"])
  .exit("Filled", Schema.Number)
  .start("Validate") {}

const exchange = Exchange.implement({
  Validate: ({ to }) => to.Gather(1),
  Gather: Exchange.split("Gather", { user: () => work(5, 1), geo: () => work(3, 2), device: () => work(2, 3) })
    .join(Join.all, ({ input, results, to }) => {
      input?.asked()
      return to.Bids(results.user + results.geo + results.device)
    })
    .timeout(limit),
  Bids: Exchange.forEach(
    "Bids",
    () => bidders,
    ({ item }) => work(item, item)
  ).join(Join.allSettled({ within }), ({ input, results, to }) => {
    input?.continued()
    return to.Score(results.successes.map(({ value }) => value))
  }),
  Score: Exchange.forEach(
    "Score",
    ({ payload }) => payload,
    ({ item }) => work(1, item * 2)
  )
    .join(Join.all, ({ results, to }) => to.Auction(results))
    .timeout(limit),
  Auction: ({ payload, to }) => to.Track(Math.max(0, ...payload)),
  Track: Exchange.split("Track", { a: () => work(3, 0), b: () => work(2, 0), c: () => work(4, 0), d: () => work(3, 0) })
    .join(Join.all, ({ payload, to }) => to.Filled(payload))
    .timeout(limit)
})

const all = { concurrency: "unbounded" } as const

const byEffect = Effect.fnUntraced(function* (watch: Watch | undefined) {
  yield* Effect.timeout(Effect.all({ user: work(5, 1), geo: work(3, 2), device: work(2, 3) }, all), limit)
  const bids: Array<number> = []
  watch?.asked()
  yield* Effect.timeoutOption(
    Effect.forEach(bidders, (millis) => Effect.map(work(millis, millis), (bid) => bids.push(bid)), all),
    within
  )
  watch?.continued()
  const scores = yield* Effect.timeout(
    Effect.forEach(bids, (bid) => work(1, bid * 2), all),
    limit
  )
  yield* Effect.timeout(Effect.all({ a: work(3, 0), b: work(2, 0), c: work(4, 0), d: work(3, 0) }, all), limit)
  return Math.max(0, ...scores)
})

const withTimeout = async <A>(millis: number, body: (signal: AbortSignal) => Promise<A>): Promise<A> => {
  const controller = new AbortController()
  const timer = setTimeout(() => controller.abort(), millis)
  try {
    return await body(controller.signal)
  } finally {
    clearTimeout(timer)
  }
}

const sleepAll = (times: ReadonlyArray<number>, signal: AbortSignal) =>
  Promise.all(times.map((millis) => sleep(millis, 0, { signal })))

const score = (bids: ReadonlyArray<number>, signal: AbortSignal) =>
  Promise.all(bids.map((bid) => sleep(1, bid * 2, { signal })))

const byPromises = async (watch: Watch | undefined): Promise<number> => {
  await withTimeout(limit, (signal) => sleepAll([5, 3, 2], signal))
  watch?.asked()
  const settled = await withTimeout(within, (signal) =>
    Promise.allSettled(bidders.map((millis) => sleep(millis, millis, { signal })))
  )
  watch?.continued()
  const bids = settled.flatMap((result) => (result.status === "fulfilled" ? [result.value] : []))
  const scores = await withTimeout(limit, (signal) => score(bids, signal))
  await withTimeout(limit, (signal) => sleepAll([3, 2, 4, 3], signal))
  return Math.max(0, ...scores)
}

interface Request {
  readonly watch: Watch | undefined
  readonly bids: Array<number>
  readonly price: number
}

/**
 * A stage that needs all of its branches uses a single actor, which is cheapest. Each bidder needs its own, so that
 * early bids survive the timeout.
 */
const machine = createMachine({
  types: {} as { context: Request; input: Watch | undefined; output: number },
  context: ({ input }) => ({ watch: input, bids: [], price: 0 }),
  initial: "Gather",
  output: ({ context }) => context.price,
  states: {
    Gather: {
      invoke: { src: fromPromise(({ signal }) => sleepAll([5, 3, 2], signal)), onDone: "Bids" },
      after: { [limit]: "Over" }
    },
    Bids: {
      entry: ({ context }) => context.watch?.asked(),
      invoke: bidders.map((millis) => ({
        src: fromPromise(({ signal }) => sleep(millis, millis, { signal })),
        onDone: { actions: ({ context }: { context: Request }) => void context.bids.push(millis) }
      })),
      always: { guard: ({ context }) => context.bids.length === bidders.length, target: "Score" },
      after: { [within]: "Score" }
    },
    Score: {
      entry: ({ context }) => context.watch?.continued(),
      invoke: {
        src: fromPromise<Array<number>, Request>(({ input, signal }) => score(input.bids, signal)),
        input: ({ context }) => context,
        onDone: { target: "Track", actions: assign({ price: ({ event }) => Math.max(0, ...event.output) }) }
      },
      after: { [limit]: "Over" }
    },
    Track: {
      invoke: { src: fromPromise(({ signal }) => sleepAll([3, 2, 4, 3], signal)), onDone: "Over" },
      after: { [limit]: "Over" }
    },
    Over: { type: "final" }
  }
})

/** For each implementation, a function that executes one request and returns the winning price. */
export const engines = {
  Sluice: (watch) => Effect.runPromise(exchange.run(watch)).then(({ payload }) => payload),
  Effect: (watch) => Effect.runPromise(byEffect(watch)),
  Promises: byPromises,
  XState: (watch) => toPromise(createActor(machine, { input: watch }).start())
} satisfies Record<string, (watch: Watch | undefined) => Promise<number>>

export type Engine = keyof typeof engines

const batchSize = 1000

/**
 * Runs a batch of concurrent requests. A busy machine may miss some bids, but if no request gets the right price, the
 * comparison is invalid.
 */
export const batchOf = (engine: Engine): Subject => ({
  operations: batchSize,
  run: async () => {
    const prices = await Promise.all(Array.from({ length: batchSize }, () => engines[engine](undefined)))
    if (!prices.includes(price)) throw new Error(`No request of ${engine} has the price ${price}`)
  }
})

/**
 * How late requests continue after the bid deadline, in milliseconds. `bids` is the fraction of requests that got the
 * highest bid.
 */
export interface Delay {
  readonly p50: number
  readonly p99: number
  readonly bids: number
}

/** Runs `count` concurrent requests in each of seven rounds, and returns the medians of the last five. */
export const delayOf = async (engine: Engine, count: number): Promise<Delay> => {
  const rounds: Array<Delay> = []
  for (let round = 0; round < 7; round++) {
    const delays: Array<number> = []
    const request = () => {
      let asked = 0
      return engines[engine]({
        asked: () => {
          asked = performance.now()
        },
        continued: () => delays.push(performance.now() - asked - within)
      })
    }
    const prices = await Promise.all(Array.from({ length: count }, request))
    const at = (share: number) => delays.toSorted((a, b) => a - b)[Math.floor(count * share)]!
    if (round >= 2)
      rounds.push({ p50: at(0.5), p99: at(0.99), bids: prices.filter((result) => result === price).length / count })
  }
  const medianOf = (key: keyof Delay) => median(rounds.map((round) => round[key]))
  return { p50: medianOf("p50"), p99: medianOf("p99"), bids: medianOf("bids") }
}
