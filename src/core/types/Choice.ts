/**
 * Lets a check see both sides of `flag ? a : b`. A check that passes is `unknown`, which absorbs the message of one that
 * fails. So if the compiler checked each side alone, a right side would excuse a wrong one.
 */
import type { IsEqual, IsUnion } from "type-fest"

/** Every value that the key `K` has in `All`, which is a choice between objects such as `One`. */
export type ChoicesAt<All, One, K extends keyof One> = [All] extends [One] ? One[K] : One[K] | All[K & keyof All]

/**
 * Whether several keys of `Entries` have the union `Value`. That is not a choice: a function such as `Record.map` gives
 * every key the union of all values.
 */
export type IsSharedUnion<Entries, Value> = true extends IsUnion<Value> & IsUnion<KeysOfType<Entries, Value>>
  ? true
  : false

type KeysOfType<Entries, Value> = {
  [K in keyof Entries]-?: IsEqual<Entries[K], Value> extends true ? K : never
}[keyof Entries]
