/**
 * A minimal replacement for `@effect/vitest`, so that the journal contract tests can run in workerd, where vitest
 * cannot.
 */
import { Effect, Predicate, type Scope } from "effect"
import * as TestClock from "effect/testing/TestClock"

type Body = Effect.Effect<unknown, unknown, Scope.Scope>

export const cases: Array<{ readonly name: string; readonly run: () => Promise<unknown> }> = []

const groups: Array<string> = []

export const describe = (name: string, declare: () => void): void => {
  groups.push(name)
  declare()
  groups.pop()
}

const effect = (name: string, body: () => Body): void => {
  const clock = TestClock.layer({ warningDelay: "1 hour" })
  const run = () => Effect.runPromise(Effect.provide(Effect.scoped(body()), clock))
  cases.push({ name: [...groups, name].join(" > "), run })
}

const each =
  <A>(rows: ReadonlyArray<A>) =>
  (name: string, body: (row: A) => Body): void => {
    for (const row of rows) effect(name.replace("%s", String([row].flat()[0])), () => body(row))
  }

export const it = { effect: Object.assign(effect, { each }) }

const isCollection = (value: unknown) => value instanceof Map || value instanceof Set
const tagOf = (value: unknown) => Object.prototype.toString.call(value)

/** Compares like `toEqual`, or like `toMatchObject` if `isPartial` is true. */
const matches = (got: unknown, wanted: unknown, isPartial: boolean): boolean => {
  if (!Predicate.isObjectOrArray(got) || !Predicate.isObjectOrArray(wanted)) return Object.is(got, wanted)
  if (tagOf(got) !== tagOf(wanted)) return false
  if (isCollection(got) && isCollection(wanted))
    return got.size === wanted.size && [...wanted].every((one) => [...got].some((its) => matches(its, one, isPartial)))
  if (Array.isArray(wanted) && Reflect.get(got, "length") !== wanted.length) return false
  return Object.keys(isPartial ? wanted : { ...got, ...wanted }).every(
    (key) => (!isPartial || key in got) && matches(Reflect.get(got, key), Reflect.get(wanted, key), isPartial)
  )
}

const show = (value: unknown) => JSON.stringify(value, (_, part) => (isCollection(part) ? [...part] : part))

const matchers = (got: unknown, should: boolean) => {
  const must = (holds: boolean, wanted: unknown) => {
    if (holds !== should) throw new Error(`Expected ${should ? "" : "not "}${show(wanted)}, got ${show(got)}`)
  }
  // The contract tests call `toContain` and `toHaveLength` only on collections. Any other value throws.
  const items = () => [...(got as Iterable<unknown>)]
  return {
    toBe: (wanted: unknown) => must(Object.is(got, wanted), wanted),
    toBeUndefined: () => must(got === undefined, undefined),
    toContain: (item: unknown) => must(items().includes(item), item),
    toHaveLength: (length: number) => must(items().length === length, { length }),
    toEqual: (wanted: unknown) => must(matches(got, wanted, false), wanted),
    toMatchObject: (wanted: unknown) => must(matches(got, wanted, true), wanted)
  }
}

export const expect = (got: unknown) => ({ ...matchers(got, true), not: matchers(got, false) })
