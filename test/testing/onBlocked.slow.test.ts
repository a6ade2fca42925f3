/** Crash tests of a run that a failure blocks. */
import { expect, it } from "@effect/vitest"
import { Effect, Logger } from "effect"
import * as Testing from "sluice/testing"
import type { CrashOptions } from "sluice/types"
import { makeShop, type Order } from "../durable/worker/blockedRuns/orders.ts"

type Options = Pick<CrashOptions<typeof Order, never, never, never, never, never>, "onBlocked" | "signals" | "timeout">

const { calls, carrier, order } = makeShop()
const ledger = () => [...new Set(calls.map((call) => call.split(" ")[0]))]

const survived = async (options: Options) => {
  const reset = () => {
    calls.length = 0
    carrier.isDown = true
  }
  const testing = Testing.crashes(order, 40, { ...options, reset, effects: ledger })
  const report = await Effect.runPromise(Effect.provide(testing, Logger.layer([])))
  Testing.assertSurvives(report)
  expect(report.crashes.length).toBeGreaterThan(5)
  return [report.run.status, ...report.effects]
}

it("`Testing.assertSurvives` passes if a failing step leaves a run waiting for an operator both with and without a crash", async () =>
  expect(await survived({ onBlocked: () => undefined })).toEqual(["blocked", "charge", "ship"]))

it("a crash test rolls back a run that times out while waiting for an operator after a failed step", async () =>
  expect(await survived({ timeout: "1 hour", onBlocked: () => undefined })).toEqual([
    "failed",
    "charge",
    "ship",
    "refund"
  ]))

it("in a crash test, `onBlocked` can return an Effect that chooses to cancel the run", async () =>
  expect(await survived({ onBlocked: () => Effect.succeed("cancel") })).toEqual([
    "cancelled",
    "charge",
    "ship",
    "refund"
  ]))

it("in a crash test, an async `onBlocked` callback can retry a step or skip a signal", async () => {
  const result = await survived({
    signals: [-1, 2].map((payload) => ({ at: "1 minute", signal: "Tip", payload })),
    onBlocked: async ({ state }) => {
      expect(ledger()).not.toContain("refund")
      carrier.isDown = false
      return state === "Ship" ? "retry" : "skipSignal"
    }
  })
  expect(result).toEqual(["done", "charge", "ship", "tip"])
})

it.each<readonly [string, Options["onBlocked"]]>([
  ["was called 100 times, and state 'Ship' has failed", () => "retry"],
  ["skipping a signal needs", () => "skipSignal"],
  ["`onBlocked` has returned", () => "again" as never],
  ["wrong ledger", () => Promise.reject(new Error("wrong ledger"))]
])(
  "a faulty `onBlocked` callback makes `Testing.crashes` fail with a message about the fault (part of the message: %s)",
  (message, onBlocked) => expect(survived({ onBlocked })).rejects.toThrow(message)
)
