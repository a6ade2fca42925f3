/**
 * Workflows for programs that use Promises. `toPromise` runs any Effect of this package, and `open` gives the durable runs of a workflow.
 */
export { open } from "./open.ts"
export type { Runs } from "./Runs.ts"
export { toPromise } from "./toPromise.ts"
export { work } from "./work.ts"
