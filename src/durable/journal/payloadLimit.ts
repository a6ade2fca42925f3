/**
 * The size limit for values that a run stores. It is checked as soon as a value arrives, so that the run does not fail
 * days later when it passes the value on.
 */

export const defaultPayloadLimitBytes: number = 1024 * 1024

export const sizeIfOverLimit = (text: string, limit: number): number | undefined => {
  // A UTF-16 code unit takes at most three bytes in UTF-8, so short strings need not be measured.
  if (text.length * 3 <= limit) return undefined
  const size = new TextEncoder().encode(text).length
  return size > limit ? size : undefined
}
