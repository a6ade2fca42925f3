/** Runs that hold each name that Sluice stores: how they are left, and how they are continued. */
import { Effect, Layer } from "effect"
import { workUntilIdle } from "../continued.ts"
import * as accounts from "./accounts.ts"
import * as bookings from "./bookings.ts"
import * as children from "./children.ts"
import * as lists from "./lists.ts"
import * as repairs from "./repairs.ts"
import * as rests from "./rests.ts"
import { service, setDown } from "./service.ts"
import * as waits from "./waits.ts"

const clients = Layer.mergeAll(
  accounts.client,
  bookings.client,
  children.client,
  lists.client,
  repairs.client,
  rests.client,
  waits.client
)

const live = Layer.mergeAll(
  accounts.live,
  bookings.live,
  children.live,
  lists.live,
  repairs.live,
  rests.live,
  waits.live
)

const work = workUntilIdle(live)

const begin = (isLeaving: boolean) =>
  Effect.suspend(() => {
    service.isLeaving = isLeaving
    service.requests = []
    return setDown()
  })

/** Leaves the runs. Some are still at work afterwards, until the scope closes. */
export const leave = Effect.gen(function* () {
  yield* begin(true)
  yield* Effect.all([waits.leave, accounts.leave, rests.leave, bookings.leave])
  const untilHanging = (count: number) => service.hanging.take(count)
  const counts = yield* Effect.all([children.start, bookings.start, lists.start])
  yield* Layer.build(Layer.mergeAll(children.live, bookings.live, lists.live))
  for (const count of counts) yield* untilHanging(count)
  yield* Effect.flatMap(bookings.signal, untilHanging)
}).pipe(Effect.provide(clients))

/** Continues the runs that were saved in `format`, until none is due. */
export const resume = (format: number) =>
  Effect.gen(function* () {
    yield* begin(false)
    yield* Effect.all([waits.resume, accounts.resume, children.resume])
    yield* work
    yield* Effect.andThen(children.cancelBlocked, work)
    if (format < 8) yield* repairs.decide
  }).pipe(Effect.provide(clients))
