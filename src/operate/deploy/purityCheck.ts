/**
 * Decides whether a handler can be called during a replay without causing side effects.
 *
 * Returning an Effect is safe, because an Effect does nothing until it is run. A Promise, however, starts immediately.
 * We look up every variable that the function's source code mentions. The function is harmless if each variable holds
 * plain data, a pure function from JavaScript or Effect, or another harmless function. Anything that we cannot classify
 * counts as unsafe.
 */
import { types } from "node:util"
import {
  BigDecimal,
  Cause,
  Chunk,
  Data,
  DateTime,
  Duration,
  Effect,
  Array as EffectArray,
  BigInt as EffectBigInt,
  Boolean as EffectBoolean,
  Function as EffectFunction,
  Number as EffectNumber,
  Record as EffectRecord,
  String as EffectString,
  Equal,
  Exit,
  HashMap,
  HashSet,
  Match,
  Option,
  Order,
  Predicate,
  Redacted,
  Result,
  Schedule,
  Schema,
  Struct,
  Tuple
} from "effect"
import { readCapturedVariables } from "./closures.ts"

export const isHarmless = (fn: object): boolean => isInert(fn, new Set())

/** Whether a function uses only its parameters and globals, so that its source alone decides what it does. */
export const isSelfContained = (fn: object): boolean => readReferences(fn)?.captured.size === 0

const pureGlobalNames = `Array BigInt Boolean Date Intl JSON Map Math Number Object RegExp Set String Symbol URL URLSearchParams console
  decodeURIComponent encodeURIComponent isFinite isNaN parseFloat parseInt structuredClone`

const pureEffectModules: ReadonlyArray<object> = [
  ...[EffectArray, BigDecimal, EffectBigInt, EffectBoolean, Cause, Chunk, Data, DateTime, Duration, Effect],
  ...[Equal, Exit, EffectFunction, HashMap, HashSet, Match, EffectNumber, Option, Order, Predicate],
  ...[EffectRecord, Redacted, Result, Schedule, Schema, EffectString, Struct, Tuple]
]

/** Built-ins without side effects. Effect's `run…` functions are excluded, because they execute Effects. */
const pureBuiltIns: ReadonlySet<unknown> = new Set([
  ...pureGlobalNames.split(/\s+/).map((name) => Reflect.get(globalThis, name)),
  ...pureEffectModules
    .flatMap((module) => Object.entries(module))
    .flatMap(([name, value]) => (name.startsWith("run") ? [] : [value]))
])

const plainPrototypes: ReadonlySet<unknown> = new Set([
  null,
  ...[Object, Array, Map, Set, Date, RegExp].map((type) => type.prototype)
])

/** Whether nothing reachable from `value` can cause a side effect. `seen` prevents endless recursion on cycles. */
const isInert = (value: unknown, seen: Set<unknown>): boolean => {
  if (!Predicate.isObjectKeyword(value) || pureBuiltIns.has(value) || seen.has(value)) return true
  if (types.isProxy(value)) return false
  seen.add(value)
  if ([Effect.isEffect, Schema.isSchema, Duration.isDuration, DateTime.isDateTime].some((is) => is(value))) return true
  if (typeof value === "function") {
    // Calling a synchronous generator executes none of its body. Its work happens in the Effects that it yields, which
    // we never run.
    if (types.isGeneratorFunction(value)) return !types.isAsyncFunction(value)
    if (value === Error || value.prototype instanceof Error) return true
    if (!hasInertSource(value, seen)) return false
  } else if (!plainPrototypes.has(Object.getPrototypeOf(value))) return false
  const entries = value instanceof Map || value instanceof Set ? [...value] : []
  const properties = Object.values(Object.getOwnPropertyDescriptors(value)).flatMap((descriptor) => [
    descriptor.value,
    descriptor.get,
    descriptor.set
  ])
  return [...entries, ...properties].every((child) => isInert(child, seen))
}

/**
 * Matches keywords that create or await a Promise, and constructs such as `this` or `eval` that can reach a value
 * without naming it.
 */
const unanalyzablePattern = /\b(?:async|await|then|this|super|import|eval|constructor)\b|\[native code\]|\\u/

/**
 * Matches property paths that start with a variable, such as `bank.cards.charge`. Object keys, as in `{ bank: 1 }`, are
 * stripped beforehand.
 */
const pathPattern =
  /(?<![\p{ID_Continue}$]|(?<!\.\.)\.)[\p{ID_Start}$_][\p{ID_Continue}$]*(?:\??\.[\p{ID_Continue}$]+)*/gu
const objectKeyPattern = /(?<=[{,]\s*)[\w$]+\s*:/g

/** Captures a function's parameter list, unless it contains default values. */
const parameterPattern = /^(?:function\b)?[\w$\s]*\(([\w$\s,{}]*)\)\s*(?:=>|\{)/

interface References {
  readonly referencedPaths: ReadonlyArray<ReadonlyArray<string>>
  readonly captured: ReadonlyMap<string, unknown>
}

/** Lists the variables that a function mentions, or returns `undefined` if it might reach others too. */
const readReferences = (fn: object): References | undefined => {
  const source = stripInactiveCode(Function.prototype.toString.call(fn)).replace(objectKeyPattern, "")
  if (unanalyzablePattern.test(source)) return undefined
  const parameterNames = new Set(parameterPattern.exec(source)?.[1]?.split(/[\s,{}]+/))
  const referencedPaths = Array.from(source.matchAll(pathPattern), ([path]) => path.split(/\??\./)).filter(
    ([name]) => !parameterNames.has(name!)
  )
  const captured = readCapturedVariables(fn, new Set(referencedPaths.map(([name]) => name!)))
  return captured && { referencedPaths, captured }
}

const hasInertSource = (fn: object, seen: Set<unknown>): boolean => {
  const references = readReferences(fn)
  if (references === undefined) return false
  const { captured, referencedPaths } = references
  // A name that is neither captured nor global must be a keyword or a local variable, so it resolves to a harmless
  // `undefined`.
  const resolveVariable = (name: string): unknown =>
    captured.has(name)
      ? captured.get(name)
      : Object.hasOwn(globalThis, name)
        ? Reflect.get(globalThis, name)
        : undefined
  return referencedPaths.every(([name, ...path]) => isInert(resolvePath(resolveVariable(name!), path), seen))
}

/**
 * Follows a property path through modules and plain objects. A function that only uses `utils.round` is harmless even
 * if the rest of `utils` is not.
 */
const resolvePath = (value: unknown, [key, ...rest]: ReadonlyArray<string>): unknown => {
  if (value === process && key === "env") return undefined
  if (key === undefined || !Predicate.isObject(value) || pureBuiltIns.has(value)) return value
  const isModule = Reflect.get(value, Symbol.toStringTag) === "Module" || Object.hasOwn(value, "__esModule")
  if (isModule) return resolvePath(value[key], rest)
  const property = types.isProxy(value) ? undefined : Object.getOwnPropertyDescriptor(value, key)
  return property !== undefined && "value" in property ? resolvePath(property.value, rest) : value
}

const stringOrCommentPattern = /"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|\/\/.*|\/\*[\s\S]*?\*\//g

/**
 * Matches the start of a callback that only executes when its Effect is run, as in
 * `Effect.tryPromise(() => fetch(url))`.
 */
const deferredCallbackPattern =
  /\bEffect\.(?:callback|gen|promise|suspend|sync|try|tryPromise)\((?=\s*(?:\{\s*try:\s*)?(?:async\s*)?(?:function\b|\(\w*\)\s*=>))/

/**
 * Strips code that calling the function does not execute: strings, comments, and callbacks such as that of
 * `Effect.sync`. Source with a template or regex literal is returned unchanged, because quotes and brackets in the
 * literal would confuse our patterns.
 */
const stripInactiveCode = (source: string): string => {
  const code = source.replace(stringOrCommentPattern, " ")
  return /[`/]/.test(code) ? source : withoutDeferred(code)
}

const withoutDeferred = (code: string): string => {
  const match = deferredCallbackPattern.exec(code)
  if (match === null) return code
  const start = match.index + match[0].length
  let end = start
  for (let depth = 1; depth > 0 && end < code.length; end++)
    depth += Number(code[end] === "(") - Number(code[end] === ")")
  return `${code.slice(0, start)})${withoutDeferred(code.slice(end))}`
}
