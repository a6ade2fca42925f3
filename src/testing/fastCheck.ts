/**
 * Generates random scenarios for property-based tests of workflows. This is the only entry point that depends on
 * fast-check.
 */

export type { Scenario } from "./Scenario.ts"
export { failing, type ScenarioOptions, scenarios } from "./scenarios.ts"
