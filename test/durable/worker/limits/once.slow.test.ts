/** The function of `Durable.once` counts toward its timeout, but the check of the journal before its commit does not. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Logger } from "effect"
import { TestClock } from "effect/testing"
import type { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { newFile } from "../../files.ts"
import { done, giveUp, Shop, shopsOf, startShop } from "./shop.ts"

it.effect.each([
  ["a slow check leaves a punctual step alone", 2000, false, "Done", 1],
  ["a failed check repeats the function, which counts only once", 2000, true, "Done", 2],
  ["a slow function times out", 3500, false, "GaveUp", 1]
] as const)("%s", ([, workMillis, isFailing, exit, expectedCalls]) =>
  Effect.gen(function* () {
    // SQLite needs real time, so the clock advances only where the test says.
    const clock = yield* TestClock.testClockWith(Effect.succeed)
    const real = make(new MemoryDatabase())
    let [calls, isCheckDue] = [0, false]
    const find: typeof real.find = (...args) =>
      Effect.gen(function* () {
        if (isCheckDue) {
          isCheckDue = false
          yield* clock.adjust(20_000)
          if (isFailing) return yield* new Durable.JournalUnavailable({ reason: "down" })
        }
        return yield* real.find(...args)
      })
    const pay = Durable.once(function* ({ to }: Workflow.Context<typeof Shop, "Pay">) {
      calls++
      yield* clock.adjust(workMillis)
      isCheckDue = calls === 1
      return done({ to })
    })
    const services = Layer.mergeAll(
      Layer.succeed(Durable.Journal, { ...real, find }),
      SqliteJournal.sqlClient({ filename: yield* newFile }),
      Logger.layer([])
    )
    const shops = Layer.provide(shopsOf(Shop.task("Pay", pay).timeout(3000).catch(giveUp)), services)
    const outcome = yield* Effect.provide(Effect.andThen(startShop(), Durable.wait(Shop, "s")), shops)
    expect([outcome._tag, calls]).toEqual([exit, expectedCalls])
  })
)
