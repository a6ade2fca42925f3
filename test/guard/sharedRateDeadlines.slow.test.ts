/** Calls that give up while they wait for `Guard.sharedRate` must neither waste the rate nor let others exceed it. */
import { expect, it } from "@effect/vitest"
import { Clock, Effect, Random } from "effect"
import * as Guard from "sluice/guard"
import { MemoryDatabase, make } from "../../src/durable/backends/memory/MemoryJournal.ts"
import { Journal } from "../../src/durable/journal/Journal.ts"
import { passing } from "../support/processes.ts"
import { peakOf } from "../support/rates.ts"

interface Call {
  readonly at: number
  readonly tenant: string
  readonly tokens: number
}

/** The most tokens in a second, without those of the last call, which the manual allows to overshoot. */
const peakTokens = (calls: ReadonlyArray<Call>): number =>
  Math.max(...calls.map((last, index) => tokensOf(calls.slice(0, index).filter(({ at }) => at > last.at - 1000))))

const tokensOf = (calls: ReadonlyArray<Call>): number => calls.reduce((sum, { tokens }) => sum + tokens, 0)

const defaults = { limit: 10, maxTokens: 1, tenants: 1, processes: 0, patience: 300, gap: 33, share: 0.9 }

it.live.each([
  {},
  { patience: 20, share: 0.85 },
  { limit: 100, gap: 5 },
  { limit: 50, maxTokens: 9 },
  { tenants: 5 },
  { processes: 1, limit: 50, maxTokens: 9, tenants: 5 },
  { processes: 3 },
  // A process cannot take back a turn that is too small or too large once another has reserved the next.
  { processes: 3, limit: 50, maxTokens: 9, share: 0.5 }
])("an overloaded rate is used but not exceeded when waiting calls time out (%j)", (scenario) =>
  Effect.gen(function* () {
    const { gap, limit, maxTokens, patience, processes, share, tenants } = { ...defaults, ...scenario }
    const memory = new MemoryDatabase()
    const journals = Array.from({ length: processes }, () => make(memory))
    const calls: Array<Call> = []
    for (let index = 0; index < 300; index++) {
      const tokens = yield* Random.nextIntBetween(1, maxTokens)
      const tenant = String(yield* Random.nextIntBetween(1, tenants))
      const own = { limit: 4, window: 1000, perTenant: true }
      const limits = { all: { limit, tokens, window: 1000 }, ...(tenants > 1 && { own }) }
      const call = Clock.currentTimeMillis.pipe(
        Effect.map((at) => calls.push({ at, tenant, tokens })),
        Guard.sharedRate("supplier", () => ({ tenant, limits })),
        Effect.timeoutOption(patience)
      )
      const journal = journals[index % processes]
      yield* Effect.forkScoped(journal ? Effect.provideService(call, Journal, journal) : call)
      yield* Effect.sleep(gap)
    }
    expect(tokensOf(calls)).toBeGreaterThan((share * limit * 300 * gap) / 1000)
    expect(peakTokens(calls)).toBeLessThan(limit)
    expect(calls.filter(({ tokens }) => tokens > maxTokens / 2).length).toBeGreaterThan(calls.length / 4)
    if (tenants > 1)
      for (const { tenant } of calls)
        expect(peakOf(calls.filter((call) => call.tenant === tenant).map(({ at }) => at))).toBeLessThanOrEqual(4)
  }).pipe(passing, Random.withSeed(1))
)
