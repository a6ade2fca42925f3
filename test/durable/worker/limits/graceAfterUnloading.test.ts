/** A crash keeps its grace period however the run is unloaded afterwards, and delays no other refund. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { Join } from "sluice"
import * as Durable from "sluice/durable"
import { boot, everySecond } from "../../../support/business.ts"
import { keepUp } from "../../../support/processes.ts"
import { untilSecond } from "../stopping/family.ts"
import { done, type Form, giveUp, items, outcomeOf, playShop, Shop, shopsOf, startShop, task } from "./shop.ts"

type World = Parameters<Parameters<typeof playShop>[0]>[0]

/** Kills the only process during its charge, and returns at the second 1. The bank rejects all later charges. */
const crash = ({ bank, memory }: World, Pay: unknown) =>
  Effect.gen(function* () {
    let isAlive = true
    const kill = yield* keepUp(
      memory,
      Layer.unwrap(Effect.suspend(() => (isAlive ? Effect.succeed(shopsOf(Pay)) : Effect.never)))
    )
    yield* Effect.andThen(startShop(), Effect.sleep(500))
    isAlive = false
    kill()
    bank.down.add("a")
    yield* untilSecond(1)
  })

const slowly = { times: 1, delay: 10_000 }
const retried =
  (options: object): Form =>
  (bank) =>
    task(bank)
      .retry({ times: 0, ...options })
      .undo(bank.refund)
const later = Effect.delay(3000)
const [pause, retry, cancel] = [Durable.pause(Shop, "s"), Durable.retry(Shop, "s"), Durable.cancel(Shop, "s")]
const restart = (Pay: unknown) => boot(shopsOf(Pay))

const routes = {
  "a long retry delay": [retried(slowly), restart],
  "a pause": [retried(everySecond(9)), (Pay: unknown) => Effect.andThen(pause, restart(Pay))],
  "a clean restart": [
    retried(everySecond(9)),
    (Pay: unknown) => Effect.andThen(Effect.flatMap(restart(Pay), Effect.delay(1500)), restart(Pay))
  ],
  "an operator's retry": [retried({}), (Pay: unknown) => Effect.andThen(restart(Pay), later(retry))],
  "the retry of a poison run": [
    retried(everySecond(9)),
    (Pay: unknown) => Effect.andThen(boot(shopsOf(Pay, { maxRecoveries: 0 })), later(retry))
  ],
  "the end of `work`": [
    ((bank) =>
      items(bank, "a")
        .policy((item) => item.retry(slowly))
        .undo(bank.refund)
        .join(Join.all, done)) satisfies Form,
    (Pay: unknown) => Effect.andThen(Durable.work(shopsOf(Pay), { timeout: "1 minute" }), restart(Pay))
  ]
} as const

const refundSeconds = ({ bank }: World) =>
  Effect.map(outcomeOf(bank), () => bank.timesOf("refund").map((at) => Math.floor(at / 1000)))

it.live.each(Object.entries(routes))("a refund waits 30 seconds from the crash despite %s", ([, [form, unload]]) =>
  playShop(function* (world) {
    const Pay = form(world.bank)
    yield* crash(world, Pay)
    yield* unload(Pay)
    yield* later(cancel)
    expect(yield* refundSeconds(world)).toEqual([31])
    expect(yield* Durable.toUndo(Shop, "s")).toEqual([])
  })
)

it.live("the refund before a catch waits too, if the last attempt fails after a long delay", () =>
  playShop(function* (world) {
    const Pay = task(world.bank).retry(slowly).undo(world.bank.refund).catch(giveUp)
    yield* Effect.andThen(crash(world, Pay), restart(Pay))
    expect([yield* refundSeconds(world), world.warnings]).toEqual([[31], []])
  })
)

it.live("a refund is immediate if the grace period has passed during a pause", () =>
  playShop(function* (world) {
    const Pay = retried(slowly)(world.bank)
    yield* Effect.all([crash(world, Pay), pause, restart(Pay), untilSecond(60), cancel])
    expect(yield* refundSeconds(world)).toEqual([60])
  })
)

it.live("a refund waits for the crashed charge, although a later one has succeeded after a long delay", () =>
  playShop(function* (world) {
    const { bank } = world
    const Pay = Shop.task("Pay", ({ run, to }) => Effect.as(bank.pay("a", run), giveUp({ to })))
      .retry(slowly)
      .undo(bank.refund)
    yield* Effect.all([crash(world, Pay), restart(Pay), untilSecond(5)])
    bank.down.clear()
    expect(yield* refundSeconds(world)).toEqual([31])
  })
)
