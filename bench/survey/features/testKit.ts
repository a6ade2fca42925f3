/** Tests in virtual time. They bring their own journal. */
import assert from "node:assert/strict"
import { Effect } from "effect"
import { toPromise } from "sluice/promise"
import * as Testing from "sluice/testing"
import type { Feature, Setting } from "../Feature.ts"
import { cartOf, define, implement, lineOf } from "../order.ts"
import { call, inSequence, range } from "../workloads.ts"

/** A run that loops once for each `Go`, and has an undo and a deadline in each iteration. */
const makeOrder = (setting: Setting) => {
  const { Order } = define("memory")
  return implement(Order, {
    Work: Order.task("Work", ({ payload, to }) => call(setting, () => to.Await(payload))).undo(() => {}),
    Await: Order.wait("Await", {
      Go: ({ payload, to }) => (payload.left > 1 ? to.Work({ ...payload, left: payload.left - 1 }) : to.Done(0))
    }).after("1 day", ({ to }) => to.Refused(0))
  })
}

const optionsFor = (signalCount: number) => ({
  signals: range(signalCount).map((n) => ({ at: 1000 * (n + 1), signal: "Go", payload: lineOf(n) }) as const)
})

const test = <A>({ timed, via }: Setting, effect: Effect.Effect<A, unknown>) =>
  Effect.succeed(timed(via === "promise" ? Effect.promise(() => toPromise(effect)) : effect))

export const testKit: Readonly<Record<string, Feature>> = {
  "test kit: signals in one runDurable": {
    journals: ["memory"],
    sizes: { effect: 20, promise: 20 },
    open: (setting) =>
      test(
        setting,
        Effect.map(
          Testing.runDurable(makeOrder(setting), cartOf(3, setting.size), optionsFor(setting.size)),
          ({ path }) => assert.equal(path.length, 2 * setting.size + 1)
        )
      )
  },

  "test kit: crash tests of three steps": {
    journals: ["memory"],
    sizes: { effect: 1, promise: 1 },
    open: (setting) => {
      const order = makeOrder(setting)
      return test(
        setting,
        inSequence(setting.size, (n) =>
          Effect.map(Testing.crashes(order, cartOf(n), optionsFor(1)), (report) => {
            Testing.assertSurvives(report)
            assert.equal(report.outcome?._tag, "Done")
          })
        )
      )
    }
  }
}
