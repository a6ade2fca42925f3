/**
 * An item without a `name` is named by its content. The stored reason of a blocked run may quote it, because a codec
 * encrypts that reason, but the log may not.
 */
import { redactedPlaceholder } from "../../../core/base/secrets.ts"

/** A string is both stored and logged. */
export type BlockReason = string | { readonly stored: string; readonly logged: string }

/** `describe` must pass the name of each item through `show`. */
export const quotingItems = (describe: (show: (name: string) => string) => string): BlockReason => ({
  stored: describe((name) => name),
  logged: describe(() => redactedPlaceholder)
})

export const storedReason = (reason: BlockReason): string => (typeof reason === "string" ? reason : reason.stored)

export const loggedReason = (reason: BlockReason): string => (typeof reason === "string" ? reason : reason.logged)
