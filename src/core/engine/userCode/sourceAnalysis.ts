/**
 * Reads a function's source text to find out which context properties it uses. If the source is hidden or unusual, the function is
 * assumed to use all of them. docs/architecture.md lists where this affects more than speed. Do not add to that list.
 */
import type { AnyFunction } from "../../types/Result.ts"

export interface Reach {
  /** Whether its only parameter is a list of names, or it has none. It then reads its parts once, when it is called. */
  readonly isByName: boolean
  /** Whether it is a generator function, and so never returns a Promise. */
  readonly isGenerator: boolean
  readonly sees: (part: string) => boolean
  /** Whether it takes `store` by that name, and only calls its methods. */
  readonly callsStore: boolean
}

/** Matches `({ payload: { id }, to }) =>` and `*Charge() {`. */
const byName = /^(?:async\s+)?(?:function\b\s*)?\*?\s*[\w$]*\s*\(\s*(?:\{[\w$\s,:{}]*\})?\s*\)\s*(?:=>|\{)/

/** Matches `(context) =>`, `context =>` and `*Charge(context) {`. */
const byOneName = /^(?:async\s+)?(?:(?:function\b\s*)?\*?\s*[\w$]*\s*\(\s*(\w+)\s*\)\s*(?:=>|\{)|(\w+)\s*=>)/

export const reachOf = (f: AnyFunction): Reach => {
  const source = Function.prototype.toString.call(f)
  const isGenerator = Object.prototype.toString.call(f) === "[object GeneratorFunction]"
  const isHidden = /\b(?:arguments|eval)\b|\[native code\]/.test(source)
  const head = isHidden ? undefined : byName.exec(source)?.[0]
  const parts = isHidden ? undefined : (head?.split(/\W+/) ?? partsRead(source))
  const callsStore =
    head !== undefined &&
    /[{,]\s*store\s*[,}]/.test(head) &&
    !/\bstore\s*:/.test(head) &&
    !/\bstore\b(?!\.(?:keys\b|clear\b|\w+\())/.test(source.slice(head.length))
  return { isByName: head !== undefined, isGenerator, callsStore, sees: (part) => parts?.includes(part) ?? true }
}

/** Returns the properties that a function reads from its parameter; `undefined` if it uses the parameter in any other way. */
const partsRead = (source: string): ReadonlyArray<string> | undefined => {
  const [head, inParentheses, name = inParentheses] = byOneName.exec(source) ?? []
  if (head === undefined) return undefined
  const parts = Array.from(
    source.slice(head.length).matchAll(new RegExp(`\\b${name}\\b(?:\\.(\\w+))?`, "g")),
    ([, part]) => part
  )
  return parts.every((part) => part !== undefined) ? parts : undefined
}

/** Returns a pattern that matches a variable, as in `e` and `...e`, but not the property in `t.e` or the parameter in `e => 1`. */
const usesOfVariable = (name: string): string => `(?<![\\w$]|[^.]\\.)${name.split("$").join("\\$")}(?![\\w$]|\\s*=>)`

/** Returns the fields that a function reads of a part of its context, as in `payload.receipt`; `undefined` if it may read any. */
export const fieldsRead = (f: AnyFunction, part: string): ReadonlyArray<string> | undefined => {
  const { sees } = reachOf(f)
  if (!sees(part)) return []
  // No source has this name, so the function passes its context on.
  if (sees("*")) return undefined
  const source = Function.prototype.toString.call(f)
  const head = byName.exec(source)?.[0] ?? ""
  const [, pattern] = new RegExp(`\\b${part}\\s*:\\s*(.*)`, "s").exec(head) ?? []
  if (pattern?.startsWith("{")) return pattern.match(/[\w$]+/g) ?? []
  // Minifiers turn `{ payload }` into `{ payload: e }`.
  const alias = pattern?.match(/^[\w$]+/)?.[0]
  const name = alias === undefined ? `\\b${part}\\b` : usesOfVariable(alias)
  const uses = source.slice(head.length).matchAll(new RegExp(`${name}(?:\\.(\\w+)(?![\\p{L}\\w$(]))?`, "gu"))
  const fields = Array.from(uses, ([, field]) => field)
  return fields.every((field) => field !== undefined) ? [...new Set(fields)] : undefined
}
