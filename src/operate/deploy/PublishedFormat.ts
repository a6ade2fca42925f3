/**
 * The version of the file format that `sluice publish` used for a definition. Older formats record less, which limits
 * what a deploy check can verify.
 */
export interface PublishedFormat {
  readonly number: number
  /**
   * True from format 2 on. Format 1 omits codecs, `oneOf` unions, alternative start states, the signals that branches
   * wait for, which store keys have initial values, and compensations for branches and unfinished work.
   */
  readonly isExact: boolean
}

export const firstFormat: PublishedFormat = { number: 1, isExact: false }

export const currentFormat: PublishedFormat = { number: 2, isExact: true }
