/**
 * Checks a property on random cases. `SLUICE_CASES` sets the number of cases per seed. A failure prints the smallest
 * failing case, the differences, and the seed.
 */
import * as fc from "fast-check"
import { expect } from "vitest"
import { checkProperty } from "../../support/checkProperty.ts"
import { numberOf } from "../../support/seeds.ts"

interface Property<A> {
  readonly seed: number
  /** The number of cases if `SLUICE_CASES` is not set. */
  readonly usual: number
  /** The fraction of that number to run, if a case is costly. Default: 1. */
  readonly share?: number
  readonly cases: fc.Arbitrary<A>
  /** Returns the differences from the prediction, which are empty if the property holds. */
  readonly compare: (given: A) => Promise<ReadonlyArray<string>>
  readonly describe: (given: A) => string
}

export const check = async <A>({ cases, compare, describe, seed, share = 1, usual }: Property<A>): Promise<void> => {
  const requested = numberOf("SLUICE_CASES") ?? usual
  const count = Math.ceil(requested * share)
  const property = fc.property(cases, async (given) => (await compare(given)).length === 0)
  const { counterexample, failed, numRuns, numSkips } = await checkProperty(property, { numRuns: count, seed })
  const repeating = `SLUICE_SEED=${seed} SLUICE_CASES=${requested} npx vitest run test/core/property`
  console.log(`${numRuns} random workflows, ${numSkips} ambiguous ones left out; to repeat them: ${repeating}`)
  if (counterexample !== null) {
    const [smallest] = counterexample
    expect.fail([repeating, describe(smallest), "- predicted, + observed", ...(await compare(smallest))].join("\n"))
  }
  expect(failed).toBe(false)
  expect(numRuns).toBe(count)
}
