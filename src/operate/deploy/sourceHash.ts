/** Identifies a function by its source. Formatting and comments don't count, because tools such as tsx change them. */
import { hash } from "../../core/base/hash.ts"

const tokenPattern = new RegExp(
  [
    /(?<comment>\/\/.*|\/\*[\s\S]*?\*\/)/,
    /(?<quote>["'`])(?<text>(?:\\[\s\S]|(?!\k<quote>)[^\\])*)\k<quote>/,
    // A slash begins a regular expression if no operand comes before it.
    /\/(?<=(?:[([{,;:=>!&|?]|\breturn|\n)\s*\/)(?:\\.|\[(?:\\.|[^\]\\])*\]|[^/\\[\n])+\//,
    /(?<number>\d[\d_]*(?:\.\d+)?(?:e[+-]?\d+)?\b|\.\d+)/,
    /void 0|[\w$]+|[^\s(),;]/
  ]
    .map(({ source }) => source)
    .join("|"),
  "g"
)

const normalize = ({ 0: token, groups: { comment, number, text } = {} }: RegExpExecArray): ReadonlyArray<string> => {
  if (comment !== undefined) return []
  if (text !== undefined) return [JSON.stringify(text.replace(/\\(?=["'`])|\r/g, ""))]
  if (number !== undefined) return [String(Number(number.replaceAll("_", "")))]
  return [token === "void 0" ? "undefined" : token]
}

export const sourceHash = (source: string): string =>
  hash([...source.matchAll(tokenPattern)].flatMap(normalize).join(" "))
