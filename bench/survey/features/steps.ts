/** Starting runs, and what one step after another can do. */
import assert from "node:assert/strict"
import { Effect, Layer } from "effect"
import { SqlClient } from "effect/sql"
import * as Durable from "sluice/durable"
import { allJournals, durableJournals, type Feature } from "../Feature.ts"
import { cartOf, define, implement, lineOf, pick } from "../order.ts"
import { call, concurrently, expect, inSequence, loop, manyRuns, oneRun, range } from "../workloads.ts"

const saveSteps: Feature["byHand"] & {} = (size, save) => inSequence(size, (n) => save(cartOf(3, n)))

export const steps: Readonly<Record<string, Feature>> = {
  "starts: runs of one step": {
    journals: allJournals,
    sizes: { effect: 50, promise: 50, http: 25, cli: 1 },
    open: Effect.fnUntraced(function* (setting) {
      const { Order, waiting } = define(setting.storage.kind)
      const Work = Order.task("Work", ({ payload, to }) => call(setting, () => to.Done(payload.lines.length)))
      const { runs } = yield* setting.serve(Order, implement(Order, { ...waiting, Work }))
      return manyRuns(setting, runs)
    }),
    byHand: (size, save) => concurrently(range(size), (n) => Effect.andThen(save(cartOf(n)), save(n)))
  },

  "timers: runs that wait for one": {
    journals: allJournals,
    sizes: { effect: 40, promise: 40 },
    open: Effect.fnUntraced(function* (setting) {
      const { Order, waiting } = define(setting.storage.kind)
      const Await = waiting.Await.after(
        ({ payload }) => 5 + pick(payload.lines[0]!.cents, 25),
        ({ payload, to }) => call(setting, () => to.Done(payload.lines.length))
      )
      const { runs } = yield* setting.serve(Order, implement(Order, { ...waiting, Await }))
      return manyRuns(setting, runs)
    })
  },

  "store: steps that append and update": {
    journals: allJournals,
    sizes: { effect: 30, promise: 30 },
    open: Effect.fnUntraced(function* ({ serve, size, storage, timed, via }) {
      const { Order } = define(storage.kind)
      const withEffect = Order.task("Work", function* ({ payload, store, to }) {
        yield* store.append("lines", lineOf(payload.left))
        yield* store.update("count", (count) => count + 1)
        return loop({ payload, to })
      })
      const withPromises = Order.task("Work", async ({ payload, store, to }) => {
        await store.append("lines", lineOf(payload.left))
        await store.update("count", (count) => count + 1)
        return loop({ payload, to })
      })
      const Await = Order.task("Await", function* ({ store, to }) {
        return to.Done((yield* store.get("lines")).length + (yield* store.get("count")))
      })
      const { runs } = yield* serve(
        Order,
        implement(Order, { Work: via === "effect" ? withEffect : withPromises, Await })
      )
      return timed(Effect.flatMap(runs.start(cartOf(3, size)), runs.wait)).pipe(expect(2 * size))
    }),
    byHand: saveSteps
  },

  "undos: steps that are rolled back": {
    journals: allJournals,
    sizes: { effect: 20, promise: 20 },
    open: Effect.fnUntraced(function* (setting) {
      const { Order } = define(setting.storage.kind)
      let undoCount = 0
      const order = implement(Order, {
        Work: Order.task("Work", ({ payload, to }) => call(setting, () => loop({ payload, to }))).undo(() =>
          call(setting, () => void undoCount++)
        ),
        Await: ({ to }) => to.Refused(0)
      })
      return oneRun(setting, (yield* setting.serve(Order, order)).runs, () => undoCount)
    }),
    byHand: (size, save) => saveSteps(2 * size, save)
  },

  "once: steps that insert a row": {
    journals: durableJournals,
    sizes: { effect: 10 },
    open: Effect.fnUntraced(function* ({ serve, size, storage, timed }) {
      const { Order } = define(storage.kind)
      const context = yield* Layer.build(storage.sql)
      const sql = yield* Effect.provide(SqlClient.SqlClient, context)
      const ledger = sql(`${storage.name}_ledger`)
      yield* sql`create table ${ledger} (run text, cents int)`
      const order = implement(Order, {
        Work: Order.task(
          "Work",
          Durable.once(function* ({ payload, run, to }) {
            yield* sql`insert into ${ledger} values (${run.id}, ${payload.left})`
            return loop({ payload, to })
          })
        ),
        Await: ({ to }) => to.Done(0)
      })
      const { runs } = yield* serve(Order, order, { provide: Layer.succeedContext(context) })
      return Effect.gen(function* () {
        const id = yield* timed(Effect.tap(runs.start(cartOf(3, size)), runs.wait))
        assert.equal((yield* sql`select cents from ${ledger} where run = ${id}`).length, size)
      })
    }),
    byHand: (size, save) => saveSteps(2 * size, save)
  }
}
