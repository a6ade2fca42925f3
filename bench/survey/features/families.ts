/** A parent whose children do not end by themselves, so that it is parked while they wait or are blocked. */
import { Effect } from "effect"
import { Join, Workflow } from "sluice"
import { durableJournals, type Feature, type Setting } from "../Feature.ts"
import { cartOf, define, implement, lineOf } from "../order.ts"
import { expect, inSequence, range, until } from "../workloads.ts"

/** The children are runs of the same workflow, so that one driver reaches the whole family. */
const openFamily = Effect.fnUntraced(function* ({ serve, size, storage }: Setting, status: "waiting" | "blocked") {
  const { Order } = define(storage.kind)
  const carrier = { isDown: false }
  const waiting = Order.wait("Work", { Go: ({ payload, to }) => (payload.left > 0 ? to.Await(payload) : to.Done(1)) })
  const shipping = Order.task("Work", ({ payload, to }) => {
    if (payload.left > 0) return to.Await(payload)
    return carrier.isDown ? Effect.fail(new Error("503 from the carrier")) : to.Done(1)
  })
  const Await = Order.forEach(
    "Await",
    ({ payload }) => range(payload.left),
    Workflow.call(Order, ({ item }) => cartOf(item, 0))
  ).join(Join.all, ({ results, to }) => to.Done(results.length))
  const { direct, runs } = yield* serve(
    Order,
    implement(Order, { Work: status === "waiting" ? waiting : shipping, Await })
  )
  const startFamily = Effect.gen(function* () {
    carrier.isDown = true
    const parent = yield* direct.start(cartOf(3, size))
    if (status === "waiting") yield* direct.signal(parent, "Go", lineOf(0))
    const listChildren = Effect.map(direct.list({ status }), (ids) => ids.filter((id) => id !== parent))
    yield* until(Effect.map(listChildren, ({ length }) => length === size))
    carrier.isDown = false
    return { parent, children: yield* listChildren }
  })
  return { direct, runs, startFamily }
})

export const families: Readonly<Record<string, Feature>> = {
  "children: that end one by one": {
    journals: durableJournals,
    sizes: { effect: 10 },
    open: Effect.fnUntraced(function* (setting) {
      const { runs, startFamily } = yield* openFamily(setting, "waiting")
      return Effect.flatMap(startFamily, ({ children, parent }) =>
        inSequence(setting.size, (n) =>
          Effect.andThen(runs.signal(children[n]!, "Go", lineOf(n)), runs.wait(children[n]!))
        ).pipe(Effect.andThen(runs.wait(parent)), setting.timed, expect(setting.size))
      )
    })
  },

  "children: blocked, and retried in bulk": {
    journals: durableJournals,
    sizes: { effect: 10, cli: 10 },
    open: Effect.fnUntraced(function* (setting) {
      const { direct, runs, startFamily } = yield* openFamily(setting, "blocked")
      return Effect.flatMap(startFamily, ({ parent }) =>
        runs.bulk("retry", "blocked").pipe(Effect.andThen(direct.wait(parent)), setting.timed, expect(setting.size))
      )
    })
  }
}
