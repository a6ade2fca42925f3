/**
 * Reads a function's source text to find out which context properties it uses. If the source is hidden or unusual, we
 * assume that it uses all of them.
 *
 * Compilers and wrappers change the source, so this must only decide which context properties are built, and never a
 * result.
 */
import type { AnyFunction } from "../../types/Result.ts"

export interface ContextUsage {
  /**
   * Whether the function takes no parameter or only destructures it. If so, it reads each context property once, on
   * entry.
   */
  readonly onlyDestructures: boolean
  /** Whether the function is a generator, and so never returns a Promise. */
  readonly isGenerator: boolean
  readonly mayRead: (property: string) => boolean
  /** Whether the function destructures `store` without renaming it, and only ever calls its methods. */
  readonly onlyCallsStoreMethods: boolean
}

/** Matches `({ payload: { id }, to }) =>` and `*Charge() {`. */
const destructuringHead = /^(?:async\s+)?(?:function\b\s*)?\*?\s*[\w$]*\s*\(\s*(?:\{[\w$\s,:{}]*\})?\s*\)\s*(?:=>|\{)/

/** Matches `(context) =>`, `context =>` and `*Charge(context) {`. */
const singleParameterHead = /^(?:async\s+)?(?:(?:function\b\s*)?\*?\s*[\w$]*\s*\(\s*(\w+)\s*\)\s*(?:=>|\{)|(\w+)\s*=>)/

/** Matches `work =>`, `(work, { item }) =>` and `function hedge(work) {`. */
const guardHead = /^(?:(?:function\b\s*)?[\w$]*\s*\(\s*[\w$]+\s*(?:,\s*\{[\w$\s,:{}]*\}\s*)?\)\s*(?:=>|\{)|[\w$]+\s*=>)/

const hiddenUse = /\b(?:arguments|eval)\b|\[native code\]/

/** Like `ContextUsage.onlyDestructures`, for a guard, which takes its work first. */
export const onlyDestructuresSecondParameter = (guard: object): boolean => {
  const source = Function.prototype.toString.call(guard)
  return guardHead.test(source) && !hiddenUse.test(source)
}

/** The function behind each of the test kit's proxies. A Proxy has no source, so a test would differ from production. */
export const originalFunctions: WeakMap<object, object> = /* @__PURE__ */ new WeakMap()

const sourceOf = (f: object): string => Function.prototype.toString.call(originalFunctions.get(f) ?? f)

export const analyzeContextUsage = (f: object): ContextUsage => {
  const source = sourceOf(f)
  const isGenerator = Object.prototype.toString.call(f) === "[object GeneratorFunction]"
  const isHidden = hiddenUse.test(source)
  const head = isHidden ? undefined : destructuringHead.exec(source)?.[0]
  const properties = isHidden ? undefined : (head?.split(/\W+/) ?? propertiesRead(source))
  const onlyCallsStoreMethods =
    head !== undefined &&
    /[{,]\s*store\s*[,}]/.test(head) &&
    !/\bstore\s*:/.test(head) &&
    !/\bstore\b(?!\.(?:keys\b|clear\b|\w+\())/.test(source.slice(head.length))
  return {
    onlyDestructures: head !== undefined,
    isGenerator,
    onlyCallsStoreMethods,
    mayRead: (property) => properties?.includes(property) ?? true
  }
}

/**
 * Returns the properties that a function reads from its parameter, or `undefined` if it uses the parameter in any other
 * way.
 */
const propertiesRead = (source: string): ReadonlyArray<string> | undefined => {
  const [head, inParentheses, name = inParentheses] = singleParameterHead.exec(source) ?? []
  if (head === undefined) return undefined
  const properties = Array.from(
    source.slice(head.length).matchAll(new RegExp(`\\b${name}\\b(?:\\.(\\w+))?`, "g")),
    ([, property]) => property
  )
  return properties.every((property) => property !== undefined) ? properties : undefined
}

/** Returns a pattern that matches a variable, as in `e` and `...e`, but not the property in `t.e` or the parameter in `e => 1`. */
const variablePattern = (name: string): string => `(?<![\\w$]|[^.]\\.)${name.split("$").join("\\$")}(?![\\w$]|\\s*=>)`

/**
 * Returns the fields that a function reads from one context property, such as `receipt` in `payload.receipt`. Returns
 * `undefined` if it may read any field.
 */
export const fieldsRead = (f: AnyFunction, property: string): ReadonlyArray<string> | undefined => {
  const { mayRead } = analyzeContextUsage(f)
  if (!mayRead(property)) return []
  // No property is called `*`, so this is true only if the function may read anything, for example by passing its
  // context on.
  if (mayRead("*")) return undefined
  const source = sourceOf(f)
  const head = destructuringHead.exec(source)?.[0] ?? ""
  const [, pattern] = new RegExp(`\\b${property}\\s*:\\s*(.*)`, "s").exec(head) ?? []
  if (pattern?.startsWith("{")) return pattern.match(/[\w$]+/g) ?? []
  // Minifiers turn `{ payload }` into `{ payload: e }`.
  const alias = pattern?.match(/^[\w$]+/)?.[0]
  const name = alias === undefined ? `\\b${property}\\b` : variablePattern(alias)
  const uses = source.slice(head.length).matchAll(new RegExp(`${name}(?:\\.(\\w+)(?![\\p{L}\\w$(]))?`, "gu"))
  const fields = Array.from(uses, ([, field]) => field)
  return fields.every((field) => field !== undefined) ? [...new Set(fields)] : undefined
}
