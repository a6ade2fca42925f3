/** `Join.allSettled({ until })` in durable runs: with children, with crashes, and with many items on PostgreSQL. */
import { expect, it } from "@effect/vitest"
import { Array, Effect, Latch, Layer, Schema, Stream } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Testing from "sluice/testing"
import { newSchema, openIn, serverOfTests } from "../../postgres.ts"

const server = serverOfTests()
const postgres = (schema: string) => Layer.effect(Durable.Journal, openIn(server().url, { schema }))

class Hotel extends Workflow.durable("Hotel", { timeout: "1 day" })
  .state("Book", Schema.String, ["Booked", "Full"])
  .exit("Booked")
  .exit("Full")
  .start("Book") {}
class Trip extends Workflow.durable("Trip", { timeout: "1 day" })
  .state("Stay", Schema.Void, ["Done"])
  .exit("Done", Schema.Array(Schema.String))
  .start("Stay") {}

const trip = Trip.implement({
  Stay: Trip.forEach(
    "Stay",
    () => ["silent", "free", "full"],
    Workflow.call(Hotel, ({ item }) => item)
  ).join(
    Join.allSettled({ until: ({ successes }) => successes.some(({ value }) => value._tag === "Booked") }),
    ({ results, to }) => to.Done(results.successes.flatMap(({ item, value }) => (value._tag === "Booked" ? item : [])))
  )
})

/** The silent hotel holds a room and never answers. The free one answers after `delay`. */
const hotels = (rooms: Map<string, string>, delay: Effect.Effect<unknown>) =>
  Durable.layer(
    Hotel.implement({
      Book: Hotel.task("Book", function* ({ payload, run, to }) {
        if (payload === "full") return to.Full()
        rooms.set(run.idempotencyKey, payload)
        yield* payload === "free" ? delay : Effect.never
        return to.Booked()
      }).undo(({ run }) => void rooms.delete(run.workKey), { grace: 0 })
    })
  )

it.effect("the first child that books a room wins, and the others are undone, wherever the process crashes", () =>
  Effect.gen(function* () {
    const rooms = new Map<string, string>()
    const report = yield* Testing.crashes(trip, undefined, {
      process: hotels(rooms, Effect.sleep("1 minute")),
      reset: () => rooms.clear(),
      effects: () => [...rooms.values()]
    })
    expect(report).toMatchObject({ run: { payload: ["free"] }, effects: ["free"] })
    Testing.assertSurvives(report)
  })
)

it.live("on PostgreSQL, the first child that books a room wins, and the others are undone", () =>
  Effect.gen(function* () {
    const rooms = new Map<string, string>()
    const bothHoldRooms = Effect.repeat(Effect.sleep(5), { until: () => rooms.size === 2 })
    const live = Durable.layer(trip).pipe(
      Layer.provide(hotels(rooms, bothHoldRooms)),
      Layer.provide(postgres(newSchema()))
    )
    expect((yield* Effect.provide(Trip.run(), live)).payload).toEqual(["free"])
    expect([...rooms.values()]).toEqual(["free"])
  })
)

it.live(
  "on PostgreSQL, a restarted join sees 10,000 stored successes once each, in their old order, and starts no item",
  () =>
    Effect.gen(function* () {
      const schema = newSchema()
      const hasJoined = Latch.makeUnsafe()
      const makeProcess = (join: Effect.Effect<unknown>) => {
        const [started, seen] = [Array.empty<number>(), Array.empty<number>()]
        const Stay = Trip.forEach(
          "Stay",
          () => Stream.iterate(0, (n) => n + 1),
          ({ item }) => {
            started.push(item)
            return item % 7 === 0 ? Effect.sleep(1) : Effect.void
          },
          { concurrency: 200 }
        )
          .journal(Schema.Void)
          .join(
            Join.allSettled({
              until: ({ successes }) => seen.push(successes.at(-1)!.item) > 0 && successes.length === 10_000
            }),
            ({ to }) => Effect.as(join, to.Done([]))
          )
        return {
          started,
          seen,
          live: Layer.provide(Durable.layer(Trip.implement({ Stay }), { shutdownTimeout: 0 }), postgres(schema))
        }
      }
      const first = makeProcess(Effect.andThen(hasJoined.open, Effect.never))
      const second = makeProcess(Effect.void)
      const id = yield* Durable.start(Trip, undefined).pipe(Effect.tap(hasJoined.await), Effect.provide(first.live))
      yield* Effect.provide(Durable.wait(Trip, id), second.live)
      expect(first.seen).toHaveLength(10_000)
      expect(second.seen).toEqual(first.seen)
      expect(second.started).toEqual([])
    })
)
