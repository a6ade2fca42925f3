/** Branches, items and child workflows. */
import assert from "node:assert/strict"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import { childLayer } from "../drivers/serve.ts"
import { allJournals, type Feature, type Setting } from "../Feature.ts"
import { type Cart, cartOf, define, implement, lineOf } from "../order.ts"
import { call, concurrently, inSequence, loop, oneRun, range } from "../workloads.ts"

const linesOf = ({ payload }: { readonly payload: Cart }) => range(payload.left).map(lineOf)

const items = (isUndone: boolean) =>
  Effect.fnUntraced(function* (setting: Setting) {
    const { Order } = define(setting.storage.kind)
    let count = 0
    const each = Order.forEach("Work", linesOf, ({ item }) => call(setting, () => item.cents), {
      concurrency: 50
    }).journal(Schema.Int)
    const order = implement(Order, {
      Work: isUndone
        ? each.undo(() => call(setting, () => void count++)).join(Join.all, ({ payload, to }) => to.Await(payload))
        : each.join(Join.all, ({ results, to }) => {
            count += results.length
            return to.Done(0)
          }),
      Await: ({ to }) => to.Refused(0)
    })
    return oneRun(setting, (yield* setting.serve(Order, order)).runs, () => count)
  })

const children = (shape: "forEach" | "loop" | "undone") =>
  Effect.fnUntraced(function* (setting: Setting) {
    const { Order, Parcel } = define(setting.storage.kind)
    let count = 0
    const pack = Parcel.task("Pack", ({ payload, to }) =>
      call(setting, () => {
        if (shape !== "undone") count++
        return to.Packed(payload.quantity)
      })
    )
    const parcel = Parcel.implement({ Pack: shape === "undone" ? pack.undo(() => void count++) : pack })
    const oneByOne = Order.task(
      "Work",
      Workflow.call(Parcel, ({ payload }) => lineOf(payload.left), {
        Packed: ({ payload, to }) => loop({ payload, to })
      })
    )
    const together = Order.forEach(
      "Work",
      linesOf,
      Workflow.call(Parcel, ({ item }) => item),
      { concurrency: 50 }
    ).join(Join.all, ({ payload, to }) => to.Await(payload))
    const order = implement(Order, {
      Work: shape === "loop" ? oneByOne : together,
      Await: ({ to }) => (shape === "undone" ? to.Refused(0) : to.Done(0))
    })
    const { runs } = yield* setting.serve(Order, order, { provide: childLayer(setting.storage, parcel) })
    return oneRun(setting, runs, () => count)
  })

export const parallel: Readonly<Record<string, Feature>> = {
  "splits: steps of three branches": {
    journals: allJournals,
    sizes: { effect: 25, promise: 25 },
    open: Effect.fnUntraced(function* (setting) {
      const { Order } = define(setting.storage.kind)
      let count = 0
      const quote = (cents: number) => () => call(setting, () => cents)
      const order = implement(Order, {
        Work: Order.split("Work", { air: quote(19), road: quote(7), sea: quote(4) }).join(
          Join.all,
          ({ payload, results, to }) => {
            assert.equal(results.air + results.road + results.sea, 30)
            count++
            return loop({ payload, to })
          }
        ),
        Await: ({ to }) => to.Done(0)
      })
      return oneRun(setting, (yield* setting.serve(Order, order)).runs, () => count)
    }),
    byHand: (size, save) =>
      inSequence(size, (n) => Effect.andThen(concurrently([19, 7, 4], Effect.succeed), save(cartOf(3, n))))
  },

  "forEach: stored items": {
    journals: allJournals,
    sizes: { effect: 150, promise: 150 },
    open: items(false),
    byHand: (size, save) => concurrently(range(size).map(lineOf), ({ cents }) => save(cents))
  },

  "undos: items that are rolled back": { journals: allJournals, sizes: { effect: 25 }, open: items(true) },
  "children: of one forEach": { journals: allJournals, sizes: { effect: 30, promise: 30 }, open: children("forEach") },
  "children: one after another": { journals: allJournals, sizes: { effect: 10 }, open: children("loop") },
  "children: rolled back by their parent": { journals: allJournals, sizes: { effect: 10 }, open: children("undone") }
}
