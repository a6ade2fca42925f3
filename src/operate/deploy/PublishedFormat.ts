/** What a published definition shows, by the release that has written it. */
export interface PublishedFormat {
  readonly number: number
  /** Whether it has codecs, `oneOf`, all start states, the signals of branches, the keys with initial values, and the compensations of branches and of unfinished work. */
  readonly isExact: boolean
}

export const firstFormat: PublishedFormat = { number: 1, isExact: false }

export const presentFormat: PublishedFormat = { number: 2, isExact: true }
