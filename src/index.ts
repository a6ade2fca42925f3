/**
 * Typed workflows for Effect.
 */

// Compilers write "sluice/types" into declaration files only if the index exports it.
export type * as Types from "./types.ts"

// These exports stay below `Types`: of two modules with a type, compilers name the one that they have loaded first.

export * from "./core/base/Errors.ts"
export * as Join from "./core/Join.ts"
export * as Workflow from "./core/Workflow.ts"
export * from "./deprecated.ts"
