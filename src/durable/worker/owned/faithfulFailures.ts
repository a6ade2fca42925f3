/** Encodes the failures of work records, and decides whether one would look the same after it has been read back. */

import { Cause, Equal, Function, Predicate } from "effect"
import { localPrototypeOf } from "../../../core/base/realms.ts"
import type { CauseCodec } from "../../encoding/causeCodec.ts"
import type { WorkerHost } from "../host/WorkerHost.ts"

/** Remembers each answer, because a record is serialized again whenever one of its entries changes. */
export class StoredFailures {
  private readonly codec: CauseCodec
  private readonly maxLength: number
  private readonly known = new WeakMap<Cause.Cause<unknown>, { readonly json: string; survives?: boolean }>()

  constructor({ code, options }: WorkerHost) {
    this.codec = code.codecs.cause
    this.maxLength = options.payloadLimit / 2
  }

  /** Decoding may lose something, so the failure is later written again as it was. */
  decode(json: string): Cause.Cause<unknown> {
    const cause = this.codec.decodeWhole(json)
    this.known.set(cause, { json, survives: true })
    return cause
  }

  encode(cause: Cause.Cause<unknown>): string {
    if (!this.known.has(cause)) {
      const json = this.codec.encodeWhole(cause)
      // A truncated error is better than repeated work.
      this.known.set(
        cause,
        json.length > this.maxLength ? { json: this.codec.encode(cause), survives: false } : { json }
      )
    }
    return this.known.get(cause)!.json
  }

  survives(cause: Cause.Cause<unknown>): boolean {
    const json = this.encode(cause)
    const known = this.known.get(cause)!
    known.survives ??= isStoredFaithfully(this.codec, cause, json)
    return known.survives
  }
}

export const storedFailuresOf: (host: WorkerHost) => StoredFailures = Function.memoize(
  (host: WorkerHost) => new StoredFailures(host)
)

/**
 * `json` is the encoded `cause`. A `Rejected` must keep the class of what was thrown, because a catch may test for it.
 *
 */
const isStoredFaithfully = (codec: CauseCodec, cause: Cause.Cause<unknown>, json: string): boolean => {
  const replayed = codec.decodeWhole(json)
  return isSameCause(cause, replayed) && thrownClassOf(cause) === thrownClassOf(replayed)
}

/** Stricter than `isStoredFaithfully`: everything inside the errors must keep its class and its value too. */
export const isStoredExactly = (codec: CauseCodec, cause: Cause.Cause<unknown>, json: string): boolean =>
  isSameInside(errorsOf(cause), errorsOf(codec.decodeWhole(json)))

const errorsOf = ({ reasons }: Cause.Cause<unknown>): ReadonlyArray<unknown> =>
  reasons.filter(Cause.isFailReason).map(({ error }) => error)

/** A cycle in `value` ends the recursion too, because `read` comes from JSON and has none. */
const isSameInside = (value: unknown, read: unknown): boolean => {
  if (Object.is(value, read)) return true
  if (!Predicate.isObjectKeyword(value) || !Predicate.isObjectKeyword(read) || classOf(value) !== classOf(read))
    return false
  // Values such as a `DateTime` have caches among their properties.
  if (!(value instanceof Error) && Equal.isEqual(value)) return Equal.equals(value, read)
  return Object.entries(Object.getOwnPropertyDescriptors(value)).every(
    ([name, property]) => name === "stack" || isSameInside(property.value, Reflect.get(read, name))
  )
}

const thrownClassOf = (cause: Cause.Cause<unknown>): unknown => classOf(Object(Cause.squash(cause)).cause)

const isSameCause = (a: Cause.Cause<unknown>, b: Cause.Cause<unknown>): boolean =>
  a.reasons.every((reason, index) => {
    const read = b.reasons[index]
    if (!Cause.isFailReason(reason)) return Cause.isInterruptReason(reason)
    if (read === undefined || !Cause.isFailReason(read)) return false
    return classOf(reason.error) === classOf(read.error) && Equal.equals(reason.error, read.error)
  })

const classOf = (error: unknown): unknown => Object(localPrototypeOf(Object(error))).constructor
