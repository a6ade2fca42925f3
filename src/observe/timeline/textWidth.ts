/** Estimates how wide a string is in a terminal or an SVG, and truncates it to fit. */

/** Returns the width of one character. */
export type Measure = (character: string) => number

const isMark = (character: string): boolean => /[\p{M}\p{Cf}]/u.test(character)

const isWide = (character: string): boolean =>
  /[\p{Emoji_Presentation}\u1100-\u115F\u2E80-\uA4CF\uAC00-\uD7A3\uF900-\uFAFF\uFE30-\uFE6F\uFF00-\uFF60\uFFE0-\uFFE6\u{20000}-\u{3FFFD}]/u.test(
    character
  )

/** Returns how many terminal columns a character occupies. */
export const columnsOf: Measure = (character) => (isMark(character) ? 0 : isWide(character) ? 2 : 1)

/** Returns an upper bound for a character's width in a sans-serif font, in ems. */
export const emsOf: Measure = (character) => {
  if (isMark(character)) return 0
  if (/[ijlI.,:;'|!()[\] ]/.test(character)) return 0.4
  if (/[a-z0-9_-]/.test(character)) return /[mw]/.test(character) ? 0.98 : 0.65
  return /[A-Z]/.test(character) && !/[MW]/.test(character) ? 0.8 : 1
}

export const measureText = (text: string, measure: Measure): number => {
  let width = 0
  for (const character of text) width += measure(character)
  return width
}

/** Shortens `text` with an ellipsis if it is wider than `maxWidth`. */
export const truncateToWidth = (text: string, maxWidth: number, measure: Measure): string => {
  if (measureText(text, measure) <= maxWidth) return text
  let prefix = ""
  let remaining = maxWidth - measure("…")
  for (const character of text) {
    remaining -= measure(character)
    if (remaining < 0) break
    prefix += character
  }
  return `${prefix}…`
}
