/**
 * `olderRollbacks.storage` is the browser storage in which 0.12.0 left three trips: one in its first refund, one whose refunds
 * had all failed, and one that waits. Its `Flight`, `car` and `Seats` had `.compensate`, and its `Hotel` and `boat` had `.undo`.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import type { UndoContext } from "sluice/types"
import { passing } from "../../../support/processes.ts"

class Trip extends Workflow.durable("Trip", { timeout: Infinity })
  .signal("Stop")
  .state("Flight", Schema.String, ["Hotel"])
  .state("Hotel", Schema.String, ["Extras"])
  .state("Extras", Schema.String, ["Seats"])
  .state("Seats", Schema.String, ["Wait"])
  .state("Wait", Schema.String, ["Stopped"])
  .exit("Stopped", Schema.Void, { rollback: true })
  .start("Flight") {}

const tripOf = (refund: (context: UndoContext<typeof Trip> & { readonly result: unknown }) => Effect.Effect<unknown>) =>
  Trip.implement({
    Flight: Trip.task("Flight", ({ payload, to }) => to.Hotel(payload)).undo(refund),
    Hotel: Trip.task("Hotel", ({ payload, to }) => to.Extras(payload)).undo(refund),
    Extras: Trip.split("Extras", { car: () => "c", boat: () => "b" })
      .undo({ car: refund, boat: refund })
      .journal({ car: Schema.String, boat: Schema.String })
      .join(Join.all, ({ payload, to }) => to.Seats(payload)),
    Seats: Trip.forEach(
      "Seats",
      () => ["a"],
      () => "s"
    )
      .undo(refund)
      .journal(Schema.String)
      .join(Join.all, ({ payload, to }) => to.Wait(payload)),
    Wait: Trip.wait("Wait", { Stop: ({ to }) => to.Stopped() })
  })

const stored = readFileSync(join(import.meta.dirname, "olderRollbacks.storage"), "utf8")
const time = /\b17\d{11}\b/g
/** The test clock begins at zero. */
const startedAt = Math.min(...stored.match(time)!.map(Number))
const saved = stored.replace(time, (millis) => String(Number(millis) - startedAt))

it.live.each([1, 3])("only the rollbacks that 0.12.0 began keep their numbered keys (processes: %s)", (processes) =>
  Effect.gen(function* () {
    const texts = [saved]
    const storage = { getItem: () => texts.at(-1)!, setItem: (_: string, text: string) => void texts.push(text) }
    const refunds: Record<string, Set<string>> = { undoing: new Set(), failed: new Set(), waiting: new Set() }
    const trip = tripOf(({ result, run }) => {
      refunds[run.id]!.add(
        `${run.idempotencyKey.split("/").slice(2).join("/")} ${JSON.stringify(result)?.replace(run.id, "id")}`
      )
      return Effect.sleep(1000)
    })
    const workers = Layer.provideMerge(
      Durable.layer(trip, { shutdownTimeout: 0 }),
      MemoryJournal.inStorage(storage, "runs")
    )
    const inProcess = <E>(work: Effect.Effect<unknown, E, Layer.Success<typeof workers>>) =>
      Effect.provide(work, Layer.fresh(workers))
    yield* Effect.sleep(60_000)
    const commands = Effect.all([Durable.undoAgain(Trip, "failed"), Durable.cancel(Trip, "waiting")])
    for (let process = 1; process <= processes; process++)
      yield* inProcess(
        Effect.andThen(process === 1 ? commands : Effect.void, Effect.sleep(process === processes ? 60_000 : 1500))
      )
    const withKeys = (seat: string, car: string, flight: string) => [
      `${seat} "s"`,
      '2/1.boat/refund "b"',
      `${car} "c"`,
      '1/refund {"_tag":"Extras","payload":"id"}',
      `${flight} {"_tag":"Hotel","payload":"id"}`
    ]
    expect([...refunds.undoing!]).toEqual(withKeys("3/undo/0", "2/undo/0", "0/undo/0"))
    expect([...refunds.failed!]).toEqual(withKeys("3/undo/0", "2/undo/0", "0/undo/0"))
    expect([...refunds.waiting!]).toEqual(withKeys("3/1.a/refund", "2/1.car/refund", "0/refund"))
  }).pipe(passing, Effect.provide(Logger.layer([])))
)
