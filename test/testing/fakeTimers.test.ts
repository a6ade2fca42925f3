import { afterEach, beforeEach, expect, it, vi } from "@effect/vitest"
import { Effect } from "effect"
import * as MemoryJournal from "sluice/durable/memory"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open, toPromise, work } from "sluice/promise"
import * as Testing from "sluice/testing"
import { newFolder } from "../durable/files.ts"
import { makeInMemoryPayout, makePayout, Payout } from "./bank.ts"

const payout = makePayout()
const journal = MemoryJournal.layer
const hour = 3_600_000

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

it("under fake timers, `Testing.run` uses its own clock and leaves no timer pending", async () => {
  const now = Date.now()
  Testing.assertReport(await toPromise(Testing.run(payout, hour)), { outcome: "Paid", duration: "1 hour" })
  expect([Date.now(), vi.getTimerCount()]).toEqual([now, 0])
})

it.effect("`Testing.run` completes when both fake timers and a `TestClock` are active", () =>
  Effect.map(Testing.run(payout, hour), (report) => Testing.assertReport(report, { outcome: "Paid" }))
)

it("`Testing.run` reports a handler that waits for a fake `setTimeout` as stuck", async () => {
  const sleeping = makeInMemoryPayout(() => new Promise((resolve) => setTimeout(resolve, 1)))
  const { stuck } = await Effect.runPromise(Testing.run(sleeping, 0, { patience: 5 }))
  expect(stuck).toMatchObject({ state: "Pay", reason: "hangs" })
})

it("`Testing.crashes` still detects a double payment under fake timers", async () => {
  const ledger: Array<string> = []
  const careless = makePayout((key) => ledger.push(key))
  const report = await Effect.runPromise(
    Testing.crashes(careless, hour, { effects: () => ledger, reset: () => ledger.splice(0) })
  )
  expect(() => Testing.assertSurvives(report)).toThrow("ran twice")
})

it("with the Promise API, a run with a one-hour delay finishes only after the fake timers advance, but a run with no delay finishes immediately", async () => {
  await using runs = await open(payout, { journal })
  const late = await runs.start(hour)
  expect((await runs.wait(await runs.start(0)))._tag).toBe("Paid")
  expect((await runs.get(late)).status).not.toBe("done")
  await vi.advanceTimersByTimeAsync(2 * hour)
  expect((await runs.wait(late))._tag).toBe("Paid")
})

it.live("with a SQLite journal, a run that has no delay finishes even if the fake timers are never advanced", () =>
  Effect.flatMap(newFolder, (folder) =>
    Effect.promise(async () => {
      await using runs = await open(payout, { journal: SqliteJournal.layer({ filename: `${folder}/runs.db` }) })
      expect((await runs.wait(await runs.start(0)))._tag).toBe("Paid")
    })
  )
)

it("under fake timers that are never advanced, calling `work()` still completes a run that has no delay", async () => {
  await using runs = await open.client(Payout, { journal })
  const id = await runs.start(0)
  await work(payout, { journal })
  expect((await runs.get(id)).status).toBe("done")
})

it("Sluice uses Node's real timers even if it is imported under fake timers", async () => {
  const file = new URL("../../src/core/base/realTimers.ts?late", import.meta.url).href
  const { realTimers } = await import(file)
  await new Promise((resolve) => realTimers().setTimeout(resolve))
  using _ = vi.spyOn(process, "getBuiltinModule").mockReturnValue(undefined)
  expect(realTimers).toThrow("Fake timers were on before Sluice was imported")
})
