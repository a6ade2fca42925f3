/**
 * Message ids let the journal discard duplicate signals. A sender may supply one, and otherwise Sluice generates it.
 */

/**
 * How long a signal's id is remembered, even if `keep.visits` would delete it sooner. Webhooks are commonly redelivered
 * for up to three days.
 */
export const signalIdRetentionMillis = 7 * 86_400_000

/**
 * Marks the ids that Sluice generates. No sender can repeat such an id, so the message need not be kept for
 * deduplication when old history is deleted.
 */
export const generatedIdPrefix = "sluice-made:"

export const generateMessageId = (): string => generatedIdPrefix + crypto.randomUUID()
