/**
 * Random workflows over a journal against the reference interpreter, which knows of none: their runs do what it predicts, also when
 * their processes die. They end as they should and when they should, go the same way, and do again only what was not written.
 */
import * as fc from "fast-check"
import { it } from "vitest"
import { seeds } from "../../support/seeds.ts"
import { check } from "./cases.ts"
import { type Case, compareStored } from "./comparisons.ts"
import { describe } from "./describe.ts"
import { scenario } from "./scenarios.ts"
import { patient, storable, timeless } from "./storable.ts"

const often = fc.array(fc.boolean(), { minLength: 1, maxLength: 4 })

/** One death every so many boundaries: most runs get on for a while, and the next process has to deal with what is written by then. */
const seldom = fc
  .tuple(fc.integer({ min: 4, max: 16 }), fc.nat({ max: 15 }))
  .map(([every, at]) => Array.from({ length: every }, (_, boundary) => boundary === at % every))

const survivors = fc.record({
  scenario: scenario.map(storable).map(timeless).map(patient),
  deaths: fc.oneof({ weight: 1, arbitrary: often }, { weight: 9, arbitrary: seldom })
})

const immortals = fc.record({
  scenario: fc.oneof(scenario.map(storable), scenario.map(storable).map(patient)),
  deaths: fc.constant([false])
})

const describeCase = ({ deaths, scenario }: Case) =>
  `${describe(scenario)}\ndies at boundaries by ${JSON.stringify(deaths)}`

/** One seed of several: a case takes several times as long as one in memory. */
const oneSeed = seeds.slice(0, 1)

it.each(oneSeed)("runs in a journal do what the reference interpreter predicts, seed %i", (seed) =>
  check({ seed, usual: 75, cases: immortals, compare: compareStored, describe: describeCase })
)

it.each(oneSeed)("runs survive the death of their processes, seed %i", (seed) =>
  check({ seed, usual: 200, cases: survivors, compare: compareStored, describe: describeCase })
)
