/** Signals and requests to runs, and the events that runs stream back. */
import { Effect } from "effect"
import { allJournals, durableJournals, type Feature, type Setting } from "../Feature.ts"
import { cartOf, define, implement, lineOf } from "../order.ts"
import { call, concurrently, expect, inSequence, loop, range, startAll, waitForAll } from "../workloads.ts"

const priceOf = ({ cents, quantity }: ReturnType<typeof lineOf>) => cents * quantity

/** One run counts each `Add` and answers each `Price`. With `isHeld`, it does not begin before it gets `Go`. */
const converse = (signal: "Add" | "Price", { concurrency = 1, isHeld = false } = {}) =>
  Effect.fnUntraced(function* (setting: Setting) {
    const { serve, size, storage, timed } = setting
    const { Order, waiting } = define(storage.kind)
    let count = 0
    const held = Order.wait("Work", { Go: ({ payload, to }) => to.Await(payload) })
    const Await = Order.wait("Await", {
      Add: ({ stay, to }) => call(setting, () => (++count < size ? stay() : to.Done(count))),
      Price: ({ signal, stay, to }) =>
        call(setting, () => (++count < size ? stay(priceOf(signal)) : to.Done(count).reply(priceOf(signal))))
    })
    const { direct, runs } = yield* serve(Order, implement(Order, { Work: isHeld ? held : waiting.Work, Await }))
    return Effect.gen(function* () {
      count = 0
      const id = yield* direct.start(cartOf(3))
      yield* direct.settled
      const send = (n: number) => {
        const sending = runs.signal(id, signal, lineOf(n))
        return signal === "Price" ? expect<unknown>(priceOf(lineOf(n)))(sending) : sending
      }
      const release = isHeld ? direct.signal(id, "Go", lineOf(0)) : Effect.void
      yield* Effect.forEach(range(size), send, { concurrency }).pipe(
        Effect.andThen(release),
        Effect.andThen(direct.wait(id)),
        timed,
        expect(size)
      )
    })
  })

const saveTwice: Feature["byHand"] & {} = (size, save) => inSequence(2 * size, (n) => save(lineOf(n)))

export const messages: Readonly<Record<string, Feature>> = {
  "signals: to one run": {
    journals: allJournals,
    sizes: { effect: 20, promise: 20, http: 15, cli: 1 },
    open: converse("Add"),
    byHand: saveTwice
  },

  "signals: a backlog in one run": {
    journals: allJournals,
    sizes: { effect: 20 },
    open: converse("Add", { isHeld: true })
  },

  "signals: to waiting runs": {
    journals: allJournals,
    sizes: { effect: 30, promise: 30, http: 20 },
    open: Effect.fnUntraced(function* ({ serve, size, storage, timed }) {
      const { Order, waiting } = define(storage.kind)
      const { direct, runs } = yield* serve(Order, implement(Order, waiting))
      return Effect.gen(function* () {
        const ids = yield* startAll(direct, size)
        yield* direct.settled
        const sending = concurrently(ids, (id, n) => runs.signal(id, "Go", lineOf(n)))
        yield* timed(Effect.andThen(sending, waitForAll(direct, ids)))
      })
    }),
    byHand: (size, save) => concurrently(range(size), (n) => Effect.andThen(save(lineOf(n)), save(n)))
  },

  "requests: to one run": {
    journals: allJournals,
    sizes: { effect: 15, promise: 15, http: 15, cli: 1 },
    open: converse("Price"),
    byHand: saveTwice
  },

  "requests: all at once to one run": {
    journals: allJournals,
    sizes: { effect: 15, http: 15 },
    open: converse("Price", { concurrency: 1000 })
  },

  "streams: events, ten in each step": {
    journals: durableJournals,
    sizes: { effect: 150, promise: 150, http: 150 },
    open: Effect.fnUntraced(function* ({ serve, size, storage, timed }) {
      const { Order } = define(storage.kind)
      const order = implement(Order, {
        *Work({ emit, payload, to }) {
          for (const n of range(10)) yield* emit.Token(lineOf(payload.left * n).sku)
          return loop({ payload, to })
        },
        Await: ({ to }) => to.Done(0)
      })
      const { direct, runs } = yield* serve(Order, order)
      const stepCount = Math.ceil(size / 10)
      return timed(Effect.flatMap(direct.start(cartOf(3, stepCount)), runs.stream)).pipe(expect(10 * stepCount))
    })
  }
}
