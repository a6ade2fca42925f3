/** Calls the functions by which a crash test empties and reads a ledger. */
import { Effect, Equal, Predicate } from "effect"

/** Calls a plain or async function. If it returns an Effect, that is run, too. What it throws is a defect. */
export const calling = (call: () => unknown): Effect.Effect<unknown> =>
  Effect.flatMap(
    Effect.promise(async () => call()),
    // A failure or a missing service is a defect of the test.
    (result) => (Effect.isEffect(result) ? Effect.orDie(result as Effect.Effect<unknown>) : Effect.succeed(result))
  )

/** Reads the option `effects`. A function may return the ledger itself, which would always equal itself, so its result is copied. */
export const readEffects = (effects: Effect.Effect<unknown> | (() => unknown)): Effect.Effect<unknown> =>
  Effect.isEffect(effects) ? effects : Effect.map(calling(effects), (result) => copy(result, new Map()))

/** `structuredClone` refuses functions, and under Jest it returns Maps that `Equal` does not recognise. */
const copy = (value: unknown, copies: Map<object, unknown>): unknown => {
  if (!Predicate.isObjectOrArray(value) || Equal.isEqual(value)) return value
  if (copies.has(value)) return copies.get(value)
  const begin = <A>(empty: A): A => {
    copies.set(value, empty)
    return empty
  }
  if (value instanceof Map)
    return [...value].reduce((map, [key, item]) => map.set(key, copy(item, copies)), begin(new Map()))
  if (value instanceof Set) return [...value].reduce((set, item) => set.add(copy(item, copies)), begin(new Set()))
  if (!Array.isArray(value) && Object.prototype.toString.call(value) !== "[object Object]") return value
  const made = begin(Array.isArray(value) ? [] : Object.create(Object.getPrototypeOf(value)))
  for (const [key, item] of Object.entries(value)) made[key] = copy(item, copies)
  return made
}
