/** Locates a mistake in JSON. The errors of `JSON.parse` often have no position, and differ between runtimes. */
import { tryOr } from "../../core/base/tryOr.ts"

const whitespace = /[ \t\r\n]*/y
const literal = /true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[Ee][+-]?\d+)?/y
const unclosedString = /"(?:[ !#-[\]-\uffff]|\\["\\/bfnrt]|\\u[\dA-Fa-f]{4})*/y

/** Continues a sentence about invalid JSON, such as with "has a mistake at position 7". */
export const describeJsonMistake = (text: string): string =>
  tryOr(() => {
    const position = findJsonMistake(text)
    return `${position === text.length ? "ends too early" : "has a mistake"} at position ${position}`
  }, "is nested too deeply")

/** Returns the zero-based position of the first mistake in invalid JSON, or its length if it ends too early. */
const findJsonMistake = (text: string): number => {
  let position = 0
  const take = (pattern: RegExp): boolean => {
    pattern.lastIndex = position
    const isFound = pattern.test(text)
    if (isFound) position = pattern.lastIndex
    return isFound
  }
  const token = (pattern: RegExp): boolean => take(whitespace) && take(pattern)
  const list = (element: () => boolean, end: RegExp): boolean => {
    if (token(end)) return true
    while (element()) if (!token(/,/y)) return token(end)
    return false
  }
  const property = (): boolean => token(unclosedString) && take(/"/y) && token(/:/y) && value()
  const value = (): boolean => {
    if (token(/\{/y)) return list(property, /\}/y)
    if (token(/\[/y)) return list(value, /\]/y)
    return token(unclosedString) ? take(/"/y) : token(literal)
  }
  if (value()) take(whitespace)
  return position
}
