/** Result of a function of `once` as a row: its transition or its `stay`, its reply, and its changes of the store. */

import { DateTime } from "effect"
import { type LimitInput, toLimit } from "../../core/base/numbersAndTimes.ts"
import { type Answered, StayResult } from "../../core/engine/contexts.ts"
import type { Targets, Transition } from "../../core/engine/model.ts"
import { instantOf } from "../../core/engine/time.ts"
import { onceEvents } from "../journal/names.ts"
import type { AcceptedValues } from "./AcceptedValues.ts"
import type { Codecs, ValueCodec, Write } from "./codecs.ts"

export type OnceResult = Transition | Answered | StayResult

export interface StoredResult {
  /** Target of the transition; empty for `stay`. */
  readonly target: string
  readonly payload: string
  /** Time at which the transition takes effect, or a time comes again, in milliseconds since the epoch; `null` if there is none. */
  readonly later: number | null
  /** Changed values of the store, as JSON: each as a text, or `null` for a removed value. The reply has an empty name, as no key has. */
  readonly cells: string
  /** Version of the definition that the result belongs to. Releases up to e4a4cf55 do not write it. */
  readonly version?: number | undefined
}

export type Changes = Readonly<Record<string, string | null>>

/** `answered` is the name of the signal, if the function gives a reply to one. */
export const writeResult = (
  result: OnceResult,
  changes: Changes,
  codecs: Codecs,
  answered: string | undefined,
  now: number,
  write: Write
): StoredResult => {
  const reply = answered !== undefined && "reply" in result ? { "": write(codecs.reply(answered), result.reply) } : {}
  const cells = JSON.stringify({ ...changes, ...reply })
  if (result instanceof StayResult) {
    // Without a reply, `stay` has the limit after which its time comes again, or nothing.
    const again = answered === undefined ? (result.reply as LimitInput | undefined) : undefined
    const later = again === undefined ? Number.NaN : instantOf(toLimit(again), now)
    return { target: "", payload: "null", later: Number.isFinite(later) ? later : null, cells }
  }
  const { _tag: target, after, payload } = result
  const later = after === undefined ? null : instantOf(after, now)
  return { target, payload: write(codecs.payload(target), payload), later, cells }
}

export const readResult = (
  { cells, later, payload, target }: StoredResult,
  to: Targets,
  codecs: Codecs,
  answered: string | undefined,
  accepted?: AcceptedValues
): { readonly result: OnceResult; readonly changes: Changes } => {
  const { "": text, [onceEvents]: _, ...changes }: Changes = JSON.parse(cells)
  const read = (codec: ValueCodec, text: string): unknown => {
    accepted?.addResult(codec, text)
    return codec.decode(text)
  }
  const reply = answered === undefined || typeof text !== "string" ? undefined : read(codecs.reply(answered), text)
  const after = later === null ? undefined : DateTime.makeUnsafe(later)
  if (target === "") return { result: new StayResult(answered === undefined ? after : reply), changes }
  const decoded = read(codecs.payload(target), payload)
  const transition = answered === undefined ? to[target]!(decoded) : { _tag: target, payload: decoded, reply }
  return { result: after === undefined ? transition : { ...transition, after }, changes }
}
