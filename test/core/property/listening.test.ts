/**
 * Runs random workflows that mostly handle signals and timers: in memory, in a journal, and in processes that crash.
 * Each run must agree with the reference interpreter on its calls, their times, its compensations and its store.
 */
import { it } from "vitest"
import { seeds } from "../../support/seeds.ts"
import { check } from "./cases.ts"
import { compare, compareStored } from "./comparisons.ts"
import { describe } from "./describe.ts"
import { describeCase, withCrashes, withoutCrashes } from "./durableCases.ts"
import { listeningScenario } from "./scenarios.ts"

const usual = 500
const durably = { compare: compareStored, describe: describeCase }

it.each(seeds)("signals and timers in memory behave as the reference interpreter predicts (random seed: %i)", (seed) =>
  check({ seed, usual, cases: listeningScenario, compare, describe })
)

it.each(seeds)(
  "signals and timers in a journal behave as the reference interpreter predicts (random seed: %i)",
  (seed) => check({ seed, usual, share: 0.2, cases: withoutCrashes(listeningScenario), ...durably })
)

it.each(seeds)("crashes do not change how a run handles its signals and timers (random seed: %i)", (seed) =>
  check({ seed, usual, share: 0.1, cases: withCrashes(listeningScenario), ...durably })
)
