/** Encodes the values of a start or a signal. A rule refuses them only if the journal does not have that start or signal already. */
import { Effect } from "effect"
import type { AcceptedValues } from "../encoding/AcceptedValues.ts"
import type { Write } from "../encoding/codecs.ts"

export class Door {
  /** Values that the sender has accepted, if it is a run. */
  private readonly accepted: AcceptedValues | undefined
  private refusal: { readonly error: unknown } | undefined

  constructor(accepted?: AcceptedValues) {
    this.accepted = accepted
  }

  /** Throws if the structure of a value is wrong. The refusal of a rule waits for `pass`. */
  readonly write: Write = (codec, value) => {
    try {
      return this.accepted?.encode(codec, value) ?? codec.encode(value)
    } catch (error) {
      this.refusal ??= { error }
      return codec.rewrite(value)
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
