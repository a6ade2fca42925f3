/**
 * Decides whether a function can be called without acting on the world. An Effect does nothing until it is run, but a Promise has already
 * started. A function can act only through what its source names. So it is harmless if each of those names is data, a function of the
 * language or of Effect that only computes, or another harmless function. In doubt, it is not.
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
import { capturedBy } from "./closures.ts"

export const isHarmless = (f: object): boolean => isInert(f, new Set())

const ofLanguage = `Array BigInt Boolean Date Intl JSON Map Math Number Object RegExp Set String Symbol URL URLSearchParams console
  decodeURIComponent encodeURIComponent isFinite isNaN parseFloat parseInt structuredClone`

const ofEffect: ReadonlyArray<object> = [
  ...[EffectArray, BigDecimal, EffectBigInt, EffectBoolean, Cause, Chunk, Data, DateTime, Duration, Effect],
  ...[Equal, Exit, EffectFunction, HashMap, HashSet, Match, EffectNumber, Option, Order, Predicate],
  ...[EffectRecord, Redacted, Result, Schedule, Schema, EffectString, Struct, Tuple]
]

/** Values that only compute, or only describe work. */
const computing: ReadonlySet<unknown> = new Set([
  ...ofLanguage.split(/\s+/).map((name) => Reflect.get(globalThis, name)),
  ...ofEffect
    .flatMap((module) => Object.entries(module))
    .flatMap(([name, value]) => (name.startsWith("run") ? [] : [value]))
])

const containers: ReadonlySet<unknown> = new Set([
  null,
  ...[Object, Array, Map, Set, Date, RegExp].map((one) => one.prototype)
])

/** Whether nothing that can be reached from a value acts. Values in `seen` are being examined. */
const isInert = (value: unknown, seen: Set<unknown>): boolean => {
  if (!Predicate.isObjectKeyword(value) || computing.has(value) || seen.has(value)) return true
  if (types.isProxy(value)) return false
  seen.add(value)
  if ([Effect.isEffect, Schema.isSchema, Duration.isDuration, DateTime.isDateTime].some((is) => is(value))) return true
  if (typeof value === "function") {
    // A generator does its work in the Effects that it yields.
    if (types.isGeneratorFunction(value)) return !types.isAsyncFunction(value)
    if (value === Error || value.prototype instanceof Error) return true
    if (!hasInertSource(value, seen)) return false
  } else if (!containers.has(Object.getPrototypeOf(value))) return false
  const entries = value instanceof Map || value instanceof Set ? [...value] : []
  const properties = Object.values(Object.getOwnPropertyDescriptors(value)).flatMap((one) => [
    one.value,
    one.get,
    one.set
  ])
  return [...entries, ...properties].every((part) => isInert(part, seen))
}

/** Matches the words that make or await a Promise, or reach something without naming it. */
const opaque = /\b(?:async|await|then|this|super|import|eval|constructor)\b|\[native code\]|\\u/

/** Matches `bank.cards.charge`, but neither a property of another expression nor the key in `{ bank: 1 }`. */
const paths = /(?<![\p{ID_Continue}$]|(?<!\.\.)\.)[\p{ID_Start}$_][\p{ID_Continue}$]*(?:\??\.[\p{ID_Continue}$]+)*/gu
const keys = /(?<=[{,]\s*)[\w$]+\s*:/g

/** Matches parameters without default values. */
const parameters = /^(?:function\b)?[\w$\s]*\(([\w$\s,{}]*)\)\s*(?:=>|\{)/

const hasInertSource = (f: object, seen: Set<unknown>): boolean => {
  const source = codeOf(Function.prototype.toString.call(f)).replace(keys, "")
  if (opaque.test(source)) return false
  const own = new Set(parameters.exec(source)?.[1]?.split(/[\s,{}]+/))
  const named = Array.from(source.matchAll(paths), ([path]) => path.split(/\??\./)).filter(([name]) => !own.has(name!))
  const captured = capturedBy(f, new Set(named.map(([name]) => name!)))
  if (captured === undefined) return false
  // Any other name is a keyword or a local variable, and reads as `undefined`.
  const variable = (name: string): unknown =>
    captured.has(name)
      ? captured.get(name)
      : Object.hasOwn(globalThis, name)
        ? Reflect.get(globalThis, name)
        : undefined
  return named.every(([name, ...path]) => isInert(partOf(variable(name!), path), seen))
}

/** Follows a path through modules and records, because a function reaches only that part of them. */
const partOf = (value: unknown, [key, ...rest]: ReadonlyArray<string>): unknown => {
  if (value === process && key === "env") return undefined
  if (key === undefined || !Predicate.isObject(value) || computing.has(value)) return value
  const isModule = Reflect.get(value, Symbol.toStringTag) === "Module" || Object.hasOwn(value, "__esModule")
  if (isModule) return partOf(value[key], rest)
  const property = types.isProxy(value) ? undefined : Object.getOwnPropertyDescriptor(value, key)
  return property !== undefined && "value" in property ? partOf(property.value, rest) : value
}

const textsAndComments = /"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|\/\/.*|\/\*[\s\S]*?\*\//g

/** Matches the start of a function that only a running Effect calls, as in `Effect.tryPromise(() => fetch(url))`. */
const deferring =
  /\bEffect\.(?:callback|gen|promise|suspend|sync|try|tryPromise)\((?=\s*(?:\{\s*try:\s*)?(?:async\s*)?(?:function\b|\(\w*\)\s*=>))/

/** Removes what a call does not execute. A template or a regular expression may contain quotes and brackets, so its source stays whole. */
const codeOf = (source: string): string => {
  const code = source.replace(textsAndComments, " ")
  return /[`/]/.test(code) ? source : withoutDeferred(code)
}

const withoutDeferred = (code: string): string => {
  const found = deferring.exec(code)
  if (found === null) return code
  const start = found.index + found[0].length
  let end = start
  for (let depth = 1; depth > 0 && end < code.length; end++)
    depth += Number(code[end] === "(") - Number(code[end] === ")")
  return `${code.slice(0, start)})${withoutDeferred(code.slice(end))}`
}
