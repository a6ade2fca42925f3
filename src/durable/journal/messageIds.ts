/** Ids of messages: those that senders give, and those that Sluice makes. */

/** Time for which the id of a signal outlasts `keep.visits`, in milliseconds. Webhooks are commonly repeated for up to three days. */
export const idsStay = 7 * 86_400_000

/** Start of each id that Sluice makes. No sender repeats such a message, so it is deleted with its visit. */
export const madeIdPrefix = "sluice-made:"

/** Returns an id for a message whose sender has given none. */
export const makeId = (): string => madeIdPrefix + crypto.randomUUID()
