/** Reads from the source of a function which parts of its context it can see. In doubt, it sees all of them. */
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

/** Returns the fields that a function reads of a part of its context, as in `payload.receipt`; `undefined` if it may read any. */
export const fieldsRead = (f: AnyFunction, part: string): ReadonlyArray<string> | undefined => {
  const { sees } = reachOf(f)
  if (!sees(part)) return []
  // No source has this name, so the function passes its context on.
  if (sees("*")) return undefined
  const source = Function.prototype.toString.call(f)
  const head = byName.exec(source)?.[0] ?? ""
  const [, pattern] = new RegExp(`\\b${part}\\s*:\\s*(.*)`, "s").exec(head) ?? []
  if (pattern !== undefined) return pattern.startsWith("{") ? (pattern.match(/[\w$]+/g) ?? []) : undefined
  const uses = source.slice(head.length).matchAll(new RegExp(`\\b${part}\\b(?:\\.(\\w+)(?![\\p{L}\\w$(]))?`, "gu"))
  const fields = Array.from(uses, ([, field]) => field)
  return fields.every((field) => field !== undefined) ? [...new Set(fields)] : undefined
}
