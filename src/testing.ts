/**
 * Test kit. It runs workflows under virtual time with chosen outcomes, reports what they did, and lists the paths through them.
 */

export { AssertionError } from "./testing/AssertionError.ts"
export { assertReport } from "./testing/assertReport.ts"
export { assertCovered, coverage } from "./testing/coverage.ts"
export { assertSurvives, crashes } from "./testing/crashes.ts"
export * from "./testing/deprecated.ts"
export { explore, world } from "./testing/explore.ts"
export { type Path, paths } from "./testing/paths.ts"
export type { Report } from "./testing/Report.ts"
export { run } from "./testing/run.ts"
export { layer } from "./testing/stubLayer.ts"
export { branches, items, stub } from "./testing/stubs.ts"
