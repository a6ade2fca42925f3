/**
 * The version of the file format that `sluice publish` used for a definition. Older formats record less, which limits
 * what a deploy check can verify.
 */
export interface PublishedFormat {
  readonly number: number
  /**
   * True for format 2 and later. Format 1 does not record:
   * - codecs and `oneOf` unions
   * - alternative start states
   * - the signals that branches wait for
   * - which store keys have initial values
   * - compensations for branches, or for work that started but produced no result
   */
  readonly isExact: boolean
}

export const firstFormat: PublishedFormat = { number: 1, isExact: false }

export const currentFormat: PublishedFormat = { number: 2, isExact: true }
