/**
 * Declares tests from shrunk scenarios, each named after the rule that it checks. The scenarios are written out, so that
 * they do not depend on the generator.
 */
import { expect, it } from "vitest"
import type { Life } from "../life/Life.ts"
import { simulate } from "../play.ts"
import { withStorages } from "../world/storages.ts"
import { limitPrefix } from "../world/World.ts"

const testEach = (check: (life: Life) => Promise<unknown>) => (lives: Record<string, Life>) =>
  it.each(Object.entries(lives))("%s", async (_, life) => void (await check(life)))

const played = async (life: Life) => {
  const outcome = await withStorages((storages) => simulate(life, storages))
  expect(outcome.violation).toBeUndefined()
  return outcome
}

/** Plays a scenario, and returns the stated limits that it has met. */
export const limitsOf = async (life: Life) =>
  (await played(life)).trace.flatMap((line) => line.split(limitPrefix)[1] ?? [])

export const itHolds = testEach(played)

export const itHoldsWithPayments = testEach(async (life) => expect((await played(life)).payments).toBeGreaterThan(0))

export const itHoldsWithoutLimits = testEach(async (life) => expect(await limitsOf(life)).toEqual([]))
