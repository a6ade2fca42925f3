/**
 * Runs random workflows that have a `split` or `forEach`: in memory, in a journal, and in processes that crash. Each run
 * must agree with the reference interpreter on which branches start, win, are interrupted and are undone, and when.
 */
import { it } from "vitest"
import { seeds } from "../../support/seeds.ts"
import { check } from "./cases.ts"
import { compare, compareStored } from "./comparisons.ts"
import { describe } from "./describe.ts"
import { describeCase, withCrashes, withoutCrashes } from "./durableCases.ts"
import type { Scenario } from "./model.ts"
import { scenario } from "./scenarios.ts"

const usual = 250
const durably = { compare: compareStored, describe: describeCase }

/** A run may never reach a later state, so the branches are in the first. */
const joining = scenario.filter(({ states }) => {
  const { work } = states[0]!
  return "branches" in work && work.branches.length > 1
})

/** Without telemetry and compensations, the engine takes its fast paths. */
const withNothingToRecord = (given: Scenario): Scenario => ({
  ...given,
  states: given.states.map((state) => ({
    ...state,
    work:
      "branches" in state.work
        ? { ...state.work, branches: state.work.branches.map((branch) => ({ ...branch, undo: undefined })) }
        : state.work,
    undo: undefined
  })),
  forked: false,
  observed: false,
  traced: false,
  calls: false
})

it.each(seeds)("joins in memory behave as the reference interpreter predicts (random seed: %i)", (seed) =>
  check({ seed, usual, cases: joining, compare, describe })
)

it.each(seeds)("joins that nothing watches or undoes behave the same (random seed: %i)", (seed) =>
  check({ seed, usual, share: 0.5, cases: joining.map(withNothingToRecord), compare, describe })
)

it.each(seeds)("joins in a journal behave as the reference interpreter predicts (random seed: %i)", (seed) =>
  check({ seed, usual, share: 0.15, cases: withoutCrashes(joining), ...durably })
)

it.each(seeds)("crashes do not change what a join decides (random seed: %i)", (seed) =>
  check({ seed, usual, share: 0.1, cases: withCrashes(joining), ...durably })
)
