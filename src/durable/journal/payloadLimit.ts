/** Limit for the texts that a run stores. A text that is too large is refused when it arrives, not when the run passes it on days later. */

/** Default limit of a workflow, in bytes. */
export const usualPayloadLimit: number = 1024 * 1024

/** Size in bytes of a text that is over a limit; `undefined` for any other. */
export const sizeOver = (text: string, limit: number): number | undefined => {
  // A unit of `length` has at most three bytes in UTF-8.
  if (text.length * 3 <= limit) return undefined
  const size = new TextEncoder().encode(text).length
  return size > limit ? size : undefined
}
