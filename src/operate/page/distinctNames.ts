/**
 * Draws the names of runs that are listed together. If a name does not fit, the browser cuts the parts that it shares
 * with the others, so `batch-2026-11-28 › Parcel box-17` becomes `batch-… 17` rather than `batch-2026…`.
 */
import { type Content, html, truncate } from "./html.ts"

/** A name of this length fits into the narrowest column. */
const maxPlainLength = 24

export const makeNameDrawer = (names: ReadonlyArray<string>): ((name: string) => Content) => {
  const sorted = [...new Set(names)].sort()
  const sharedPrefixes = [...new Set(sorted.slice(1).map((name, index) => commonPrefix(name, sorted[index]!)))].sort()
  return (name) => {
    if (name.length <= maxPlainLength) return name
    const parts: Array<Content> = []
    let end = 0
    for (const prefix of sharedPrefixes.filter((prefix) => name.startsWith(prefix))) {
      // Keep the word in which the names part, or as much of it as there is room for.
      const from = Math.max(end, prefix.search(/[\p{L}\p{N}]{0,6}$/u))
      const to = prefix.length + /^.?[\p{L}\p{N}]{0,4}/su.exec(name.slice(prefix.length))![0].length
      if (to <= end) continue
      parts.push(drawShared(name.slice(end, from)), name.slice(from, to))
      end = to
    }
    return end === 0 ? truncate(name) : html`<span class="distinct">${parts}${drawShared(name.slice(end))}</span>`
  }
}

/** An ellipsis would be no shorter than a few characters. */
const drawShared = (text: string): Content => (text.length < 4 ? text : html`<span>${truncate(text)}</span>`)

const commonPrefix = (a: string, b: string): string => {
  let length = 0
  for (const character of a) {
    if (!b.startsWith(character, length)) break
    length += character.length
  }
  return a.slice(0, length)
}
