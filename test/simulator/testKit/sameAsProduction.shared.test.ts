/**
 * The test kit shows what production does. Each generated workflow runs in `Testing.runDurable`, and in a worker on
 * SQLite that uses nothing of the kit, not even its clock.
 */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Effect, Latch, Layer } from "effect"
import { Journal } from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import * as Observer from "sluice/observer"
import * as Testing from "sluice/testing"
import type { Blocked } from "sluice/types"
import { afterAll, expect, it } from "vitest"
import { numberOf, seeds } from "../../support/seeds.ts"
import { shareOf } from "../../support/shares.ts"
import { withLog } from "../../testing/verdict.ts"
import { type AnyLayer, Durable, type Run } from "../program/untyped.ts"
import { makeShop, type Scenario, scenarioOf } from "./generatedShop.ts"

const id = "o-1"
const limitMillis = 900_000
const folder = mkdtempSync(join(tmpdir(), "sluice-"))
afterAll(() => rmSync(folder, { recursive: true }))

type Shop = ReturnType<typeof makeShop>

// A generated workflow has no static types.
const { runDurable } = Testing as unknown as {
  runDurable(
    workflow: unknown,
    input: unknown,
    options: object
  ): Effect.Effect<{ run: Run; blocked: ReadonlyArray<Blocked>; path: ReadonlyArray<string> }>
}

/** In production, a child's id has a random part. */
const summarize = (
  shop: Shop,
  { state, status }: Run,
  path: ReadonlyArray<unknown>,
  blocked: ReadonlyArray<Blocked>
) => ({
  ending: `${status} in ${state}`,
  path,
  blocked: blocked.map(({ id, state }) => `${id.replace(/\/\w{8}\//, "/")} in ${state}`).sort(),
  ledger: shop.ledger()
})

const decide = ({ world }: Shop, { operator }: Scenario) => {
  world.isMended ||= operator !== "wait"
  return operator === "wait" ? undefined : operator
}

const inTest = async (scenario: Scenario) => {
  const { cancelAt, life, operator, signals } = scenario
  const shop = makeShop(life)
  const [order, ...children] = shop.workflows
  const process = [shop.services, ...children.map((child) => Durable.layer(child))]
  const onBlocked = operator && (() => decide(shop, scenario))
  const options = { id, cancelAt, limit: limitMillis, onBlocked, process, signals }
  const [report, log] = await withLog(runDurable(order, shop.input, options))
  expect(log.join()).not.toContain("has failed in memory")
  return summarize(shop, report.run, report.path, report.blocked)
}

/** SQLite commits in real time, so virtual time must wait for each write. */
const sqlite = ({ world }: Shop) =>
  Layer.effect(
    Journal,
    Journal.useSync((journal) => {
      const writes = [
        "create",
        "commit",
        "take",
        "send",
        "revise",
        "note",
        "replaceNote",
        "putOff",
        "withdraw"
      ] as const
      const waiting = writes.map((name) => {
        const write = journal[name] as (...args: ReadonlyArray<unknown>) => Effect.Effect<unknown, unknown>
        return [name, Object.assign((...args: ReadonlyArray<unknown>) => world.time.query(write(...args)), write)]
      })
      return { ...journal, ...Object.fromEntries(waiting) }
    })
  ).pipe(Layer.provide(SqliteJournal.layer({ filename: join(folder, `${world.suffix}.db`), lease: "1 day" })))

const inProduction = async (scenario: Scenario) => {
  const { cancelAt, life, operator, signals } = scenario
  const shop = makeShop(life)
  const { Children, Order, world } = shop
  const blocked: Array<Blocked> = []
  const hasBlocked = Latch.makeUnsafe()
  const hasEnded = Latch.makeUnsafe()
  const observer = Observer.layer((event) => {
    if (event._tag === "RunFinished" && event.runId === id) hasEnded.openUnsafe()
    if (event._tag !== "RunParked" || event.blocked === undefined) return
    blocked.push({ workflow: event.workflow, id: event.runId, state: event.state, reason: event.blocked })
    hasBlocked.openUnsafe()
  })
  const operate = Effect.gen(function* () {
    yield* Effect.delay(hasBlocked.close, "1 second")
    for (const definition of [Order, ...Children])
      for (const { id } of yield* Durable.list(definition, { status: "blocked" })) {
        const decision = decide(shop, scenario)
        if (decision !== undefined) yield* Effect.delay(Effect.ignore(Durable[decision](definition, id)), 1)
        // A cancelled run is blocked until its worker takes it, so the test's operator looks again a second later.
        if (decision === "cancel") yield* hasBlocked.open
      }
  })
  const story = Effect.gen(function* () {
    yield* Durable.start(Order, shop.input, { id })
    for (const { at, ...signal } of signals)
      yield* Effect.forkChild(Effect.delay(Durable.signal(Order, id, signal), at))
    if (cancelAt !== undefined) yield* Effect.forkChild(Effect.delay(Durable.cancel(Order, id), cancelAt))
    const watching = operator ? Effect.forever(Effect.andThen(hasBlocked.await, operate)) : hasBlocked.await
    yield* Effect.timeoutOption(Effect.raceFirst(hasEnded.await, watching), limitMillis)
    // Let everything else happen that is due at this time.
    yield* Effect.sleep(1)
    const path = (yield* Durable.history(Order, id)).map(({ state }) => state)
    return summarize(shop, yield* Durable.get(Order, id), path, blocked)
  })
  const worker: AnyLayer = Layer.mergeAll(shop.layer, ...Children.map((Child) => Durable.client(Child))).pipe(
    Layer.provide([sqlite(shop), observer, shop.services])
  )
  world.time.hasPromises = true
  return Effect.runPromise((await world.time.run(Effect.provide(story, worker)))!)
}

const cases = seeds.flatMap((seed) => Array.from({ length: numberOf("SLUICE_CASES") ?? 100 }, (_, n) => seed + n))

it.each(shareOf(cases))("a test and a worker on SQLite have the same ending and ledger (seed %i)", async (seed) => {
  const scenario = scenarioOf(seed)
  const production = await inProduction(scenario)
  expect(await inTest(scenario), JSON.stringify(scenario)).toEqual(production)
})
