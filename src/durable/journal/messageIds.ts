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

export const pairedIdPrefix = "sluice-id:"

/**
 * Returns the id under which a signal is stored. Ids are unique within a run, but senders of different signals may choose
 * the same one. So the id `a` of the signal `Pay` is stored as `sluice-id:"Pay"/a`. `storedIdSql` does the same in
 * PostgreSQL.
 */
export const storedSignalId = (signal: string, id: string): string =>
  id.startsWith(generatedIdPrefix) ? id : `${pairedIdPrefix}${JSON.stringify(signal)}/${id}`

/**
 * Returns the three ids under which an earlier signal of this name may be stored. Up to format 7 it was `a`, or `Pay/a` if
 * another signal already had the id `a`. An id that looks like a pair must not be mistaken for one.
 *
 * `id` may be a number, which an older release passed on unchanged (see `numericIds.ts`). So it is looked up as it is.
 */
export const possibleSignalIds = (signal: string, id: string): readonly [string, string, string] => {
  const text = String(id)
  const stored = storedSignalId(signal, text)
  return [stored, text.startsWith(pairedIdPrefix) ? stored : id, `${signal}/${id}`]
}
