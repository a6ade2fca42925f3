/**
 * Typed workflows for Effect.
 */

export * from "./core/base/Errors.ts"
export * as Join from "./core/Join.ts"
export * as Workflow from "./core/Workflow.ts"
export * from "./deprecated.ts"
// Compilers write "sluice/types" into declaration files only if the index exports it. As the first export, it comes before other names.
export type * as Types from "./types.ts"
