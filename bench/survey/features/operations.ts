/** What an operator does with many runs, or with a long one. */
import { Effect, Layer } from "effect"
import { sluice } from "../drivers/cli.ts"
import { databases, durableJournals, type Feature, type Setting } from "../Feature.ts"
import { cartOf, define, implement } from "../order.ts"
import { expect, loop, startAll, waitForAll } from "../workloads.ts"

const lengthOf = Effect.map((ids: ReadonlyArray<string>) => ids.length)

/** Serves runs that end after one step, unless the carrier is down, which blocks them. */
const serveShipping = Effect.fnUntraced(function* ({ serve, storage }: Setting) {
  const { Order, waiting } = define(storage.kind)
  const carrier = { isDown: false }
  const Work = Order.task("Work", ({ payload, to }) =>
    carrier.isDown ? Effect.fail(new Error("503 from the carrier")) : Effect.succeed(to.Done(payload.lines.length))
  )
  return { carrier, ...(yield* serve(Order, implement(Order, { ...waiting, Work }))) }
})

export const operations: Readonly<Record<string, Feature>> = {
  "lists: all runs, then one customer's": {
    journals: durableJournals,
    sizes: { effect: 100, promise: 100, http: 100, cli: 100 },
    open: Effect.fnUntraced(function* (setting) {
      const { size, timed } = setting
      const { direct, runs } = yield* serveShipping(setting)
      yield* waitForAll(direct, yield* startAll(direct, size))
      const filters = [{}, { status: "done", tags: { customer: cartOf(0).customer } }] as const
      return timed(Effect.forEach(filters, (filter) => lengthOf(runs.list(filter)))).pipe(
        expect<ReadonlyArray<number>>([size, Math.ceil(size / 2)])
      )
    })
  },

  "lists: the steps of one run": {
    journals: durableJournals,
    sizes: { effect: 80, promise: 80, http: 80, cli: 80 },
    open: Effect.fnUntraced(function* ({ serve, size, storage, timed }) {
      const { Order } = define(storage.kind)
      const order = implement(Order, { Work: Order.task("Work", loop).undo(() => {}), Await: ({ to }) => to.Done(0) })
      const { direct, runs } = yield* serve(Order, order)
      const id = yield* Effect.tap(direct.start(cartOf(3, size)), direct.wait)
      return timed(runs.history(id)).pipe(expect(size + 2))
    })
  },

  "lists: steps that have gained an undo": {
    journals: durableJournals,
    sizes: { effect: 30 },
    open: Effect.fnUntraced(function* ({ serve, size, storage, timed }) {
      const { Order } = define(storage.kind)
      const journal = Layer.succeedContext(yield* Layer.build(storage.journal))
      const deploy = (Work: Parameters<typeof implement<never>>[1]["Work"]) =>
        serve(Order, implement(Order, { Work, Await: ({ to }) => to.Done(0) }), { journal })
      const id = yield* Effect.scoped(
        Effect.flatMap(deploy(loop), ({ direct }) => Effect.tap(direct.start(cartOf(3, size)), direct.wait))
      )
      const { runs } = yield* deploy(Order.task("Work", loop).undo(() => {}))
      return timed(runs.history(id)).pipe(expect(size + 2))
    })
  },

  "bulk: cancel waiting runs": {
    journals: durableJournals,
    sizes: { effect: 20, promise: 20, http: 20, cli: 20 },
    open: Effect.fnUntraced(function* ({ serve, size, storage, timed }) {
      const { Order, waiting } = define(storage.kind)
      const { direct, runs } = yield* serve(Order, implement(Order, waiting))
      return Effect.gen(function* () {
        const ids = yield* startAll(direct, size)
        yield* direct.settled
        const ends = Effect.forEach(ids, (id) => Effect.exit(direct.wait(id)), { concurrency: 50 })
        yield* timed(Effect.andThen(runs.bulk("cancel", "waiting"), ends))
        const cancelled = new Set(yield* direct.list({ status: "cancelled" }))
        yield* Effect.succeed(ids.every((id) => cancelled.has(id))).pipe(expect(true))
      })
    })
  },

  "bulk: retry blocked runs": {
    journals: durableJournals,
    sizes: { effect: 15, promise: 15, http: 15, cli: 15 },
    open: Effect.fnUntraced(function* (setting) {
      const { carrier, direct, runs } = yield* serveShipping(setting)
      return Effect.gen(function* () {
        carrier.isDown = true
        const ids = yield* startAll(direct, setting.size)
        yield* direct.settled
        carrier.isDown = false
        yield* setting.timed(Effect.andThen(runs.bulk("retry", "blocked"), waitForAll(direct, ids)))
      })
    })
  },

  "bulk: purge ended runs": {
    journals: databases,
    sizes: { cli: 50 },
    open: Effect.fnUntraced(function* (setting) {
      const { size, storage, timed } = setting
      const { direct } = yield* serveShipping(setting)
      return Effect.gen(function* () {
        yield* waitForAll(direct, yield* startAll(direct, size))
        yield* timed(sluice("runs", "purge", "--state", "Done", "--keep", "0s", ...storage.flags))
        yield* lengthOf(direct.list({})).pipe(expect(0))
      })
    })
  }
}
