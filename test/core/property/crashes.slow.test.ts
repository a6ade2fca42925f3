/**
 * Runs random durable workflows and compares them with the reference interpreter, which knows nothing about journals.
 * Even if their processes crash, runs must take the predicted path, end with the predicted outcome at the predicted
 * time, and repeat only the work that was not yet stored.
 */
import { it } from "vitest"
import { seeds } from "../../support/seeds.ts"
import { check } from "./cases.ts"
import { compareStored } from "./comparisons.ts"
import { describeCase, withCrashes, withoutCrashes } from "./durableCases.ts"
import { scenario } from "./scenarios.ts"

/** Only one seed, because a durable case takes several times as long as an in-memory case. */
const oneSeed = seeds.slice(0, 1)

it.each(oneSeed)("random durable workflows behave as the reference interpreter predicts (random seed: %i)", (seed) =>
  check({ seed, usual: 75, cases: withoutCrashes(scenario), compare: compareStored, describe: describeCase })
)

it.each(oneSeed)(
  "repeated process crashes do not make random durable workflows deviate from the reference interpreter (random seed: %i)",
  (seed) => check({ seed, usual: 200, cases: withCrashes(scenario), compare: compareStored, describe: describeCase })
)
