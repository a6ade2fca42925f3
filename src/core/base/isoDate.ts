/**
 * Recognizes dates that mean the same to every reader. JavaScript's `Date` guesses: it reads `04.03.2027` as 3 April,
 * and `2027-02-31` as 3 March. It reads a time without an offset in the zone of the machine.
 */

const pattern =
  /^((?:\d{4}|[+-]\d{6})-\d\d-\d\d)([T ]([01]\d|2[0-3]):\d\d(:\d\d(\.\d+)?)? ?(Z|UTC|[+-]\d\d(:?\d\d)?))?$/i

/** Completes the message "Expected …" for a string that fails `isIsoDate`. */
export const isoDateDescription = "a day, or a date and a time with a zone, such as 2099-03-04T09:00:00Z"

export const isIsoDate = (text: string): boolean => {
  const day = pattern.exec(text)?.[1]
  // Round-trip the day, because `Date` would silently turn 30 February into a day in March.
  return day !== undefined && new Date(day).toJSON()?.startsWith(day) === true
}
