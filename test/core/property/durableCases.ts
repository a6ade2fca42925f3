/** Turns random scenarios into cases for durable runs, with or without crashes. */
import * as fc from "fast-check"
import type { Case } from "./comparisons.ts"
import { describe } from "./describe.ts"
import type { Scenario } from "./model.ts"
import { patient, storable, timeless } from "./storable.ts"

const often = fc.array(fc.boolean(), { minLength: 1, maxLength: 4 })

/**
 * One crash every few crash points, so that most runs make progress and the next process has stored state to recover.
 */
const seldom = fc
  .tuple(fc.integer({ min: 4, max: 16 }), fc.nat({ max: 15 }))
  .map(([every, at]) => Array.from({ length: every }, (_, boundary) => boundary === at % every))

export const withCrashes = (scenario: fc.Arbitrary<Scenario>): fc.Arbitrary<Case> =>
  fc.record({
    scenario: scenario.map(storable).map(timeless).map(patient),
    deaths: fc.oneof({ weight: 1, arbitrary: often }, { weight: 9, arbitrary: seldom })
  })

export const withoutCrashes = (scenario: fc.Arbitrary<Scenario>): fc.Arbitrary<Case> =>
  fc.record({
    scenario: fc.oneof(scenario.map(storable), scenario.map(storable).map(patient)),
    deaths: fc.constant([false])
  })

export const describeCase = ({ deaths, scenario }: Case): string =>
  `${describe(scenario)}\ndies at boundaries by ${JSON.stringify(deaths)}`
