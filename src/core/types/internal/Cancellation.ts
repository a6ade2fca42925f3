/**
 * Lets `.catchTag` and `.catchTags` name `RunCancelled` after a call of a durable child. That error is not in the call's
 * error type, because adding it would break programs that list the call's errors.
 */
import type { CompensationFailed, RunCancelled, RunTimeout } from "../../base/Errors.ts"
import type { TagOf } from "../Result.ts"

/** The extra tag that a catch may name. A handler has the errors of a whole run only if it calls another workflow. */
export type UnlistedTag<E> = E extends CompensationFailed | RunTimeout ? "RunCancelled" : never

/** The error that a catch of `Tag` receives although `E` does not list it. */
export type UnlistedError<E, Tag> = Tag extends "RunCancelled" ? (Tag extends TagOf<E> ? never : RunCancelled) : never
