/**
 * Reads a function's source text to find out which context properties it uses. If the source is hidden or unusual, we
 * assume that it uses all of them.
 *
 * Compilers and wrappers change the source, so this must only decide which context properties are built, and never a
 * result.
 */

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

/** Like `ContextUsage.onlyDestructures`, for a guard, which takes its work first. False if it may use the store. */
export const onlyDestructuresSecondParameter = (guard: object): boolean => {
  const source = Function.prototype.toString.call(guard)
  return guardHead.test(source) && !hiddenUse.test(source) && !/\bstore\b/.test(source)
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
    !/\bstore\b(?!\.(?:keys\b|\w+\())/.test(source.slice(head.length))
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
