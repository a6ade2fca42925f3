/**
 * Generates any character except a lone surrogate. fast-check's "binary" unit does the same, but takes a second to
 * initialize.
 */
import * as fc from "fast-check"

const surrogates = { first: 0xd800, count: 0x800 }

export const character = fc
  .nat({ max: 0x10ffff - surrogates.count })
  .map((code) => String.fromCodePoint(code < surrogates.first ? code : code + surrogates.count))
