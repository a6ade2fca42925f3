/**
 * Typed workflows for Effect.
 */

export * from "./Errors.ts"
export * as Join from "./Join.ts"
export * from "./modules.ts"
// Compilers write "sluice/types" into declaration files only if the index exports it. As the first export, it comes before other names.
export type * as Types from "./types.ts"
export * as Workflow from "./Workflow.ts"
