/** Encodes the values of a start or a signal. A rule refuses them only if the journal does not have that start or signal already. */
import { Effect } from "effect"
import { InvalidOptions } from "../../core/base/Errors.ts"
import type { EncodeMode } from "../encoding/codecs.ts"
import type { ValidatedValues } from "../encoding/ValidatedValues.ts"

export class Door {
  /** Values that the sender has accepted, if it is a run. */
  private readonly accepted: ValidatedValues | undefined
  private refusal: { readonly error: unknown } | undefined

  constructor(accepted?: ValidatedValues) {
    this.accepted = accepted
  }

  /** Throws if the structure of a value is wrong. The refusal of a rule waits for `pass`. */
  readonly write: EncodeMode = (codec, value) => {
    try {
      return this.accepted?.encode(codec, value) ?? codec.encode(value)
    } catch (error) {
      this.refusal ??= { error }
      return codec.encodeLenient(value)
    }
  }

  /** Throws if no journal can store an id. The refusal of an empty id, which may mean no id, waits for `pass`. */
  checkId(id: string): void {
    const invalid = (problem: string): InvalidOptions => new InvalidOptions({ of: "a run", problems: [problem] })
    // No database stores such a text unchanged, so two runs could get the same id.
    if (/\p{Surrogate}/u.test(id)) throw invalid("`id` has half of an emoji: cut texts between characters")
    if (id === "")
      this.refusal ??= {
        error: invalid("`id` is empty, and cannot be part of a URL: leave it out, or give it a prefix")
      }
  }

  /** Continues with `next`, or dies with the first refusal. */
  pass<A, E, E2>(
    isRepeated: () => Effect.Effect<boolean, E2>,
    next: () => Effect.Effect<A, E>
  ): Effect.Effect<A, E | E2> {
    const { refusal } = this
    if (refusal === undefined) return next()
    return Effect.flatMap(isRepeated(), (isKnown) => (isKnown ? next() : Effect.die(refusal.error)))
  }
}
