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
