/**
 * Encodes and validates a run's input or a signal's payload, without breaking idempotent retries.
 *
 * A schema refinement such as "the date is in the future" can accept a request today and reject the same request
 * tomorrow. A client that repeats the request must still succeed. So validation errors are held back, and only raised
 * if the journal does not already have the request.
 */
import { Effect } from "effect"
import { InvalidOptions } from "../../core/base/Errors.ts"
import type { EncodeMode } from "../encoding/codecs.ts"
import type { ValidatedValues } from "../encoding/ValidatedValues.ts"
import { type IndexedStrings, lengthProblems } from "../journal/keyLengths.ts"

export class InputEncoder {
  /** Values that the parent run has already validated, if the input comes from a parent. */
  private readonly accepted: ValidatedValues | undefined
  private rejection: { readonly error: unknown } | undefined

  constructor(accepted?: ValidatedValues) {
    this.accepted = accepted
  }

  /**
   * Encodes a value. Throws immediately if the value has the wrong structure. If it only fails a schema refinement, the
   * error is saved for `continueIfValid` to report.
   */
  readonly write: EncodeMode = (codec, value) => {
    try {
      return this.accepted?.encode(codec, value) ?? codec.encode(value)
    } catch (error) {
      this.rejection ??= { error }
      return codec.encodeLenient(value)
    }
  }

  /**
   * Throws if the run id contains characters that a database cannot store. An empty id is invalid too, but
   * `continueIfValid` reports that error later.
   */
  checkId(id: string): void {
    const invalid = (problem: string): InvalidOptions => new InvalidOptions({ of: "a run", problems: [problem] })
    // No database stores a lone surrogate unchanged, so two different ids could collide.
    if (/\p{Surrogate}/u.test(id))
      throw invalid("`id` has half of an emoji: truncate strings only between whole characters")
    if (id === "")
      this.rejection ??= {
        error: invalid("`id` is empty, and cannot be part of a URL: leave it out, or give it a prefix")
      }
  }

  /** Too long a string is reported by `continueIfValid`, because the journal may have it from an earlier release. */
  checkLengths(of: "a run" | "a signal", strings: IndexedStrings, queue?: string): void {
    const problems = lengthProblems(strings, queue)
    if (problems.length > 0) this.rejection ??= { error: new InvalidOptions({ of, problems }) }
  }

  continueIfValid<A, E, E2>(
    checkDuplicate: () => Effect.Effect<boolean, E2>,
    next: () => Effect.Effect<A, E>
  ): Effect.Effect<A, E | E2> {
    const { rejection } = this
    if (rejection === undefined) return next()
    return Effect.flatMap(checkDuplicate(), (isDuplicate) => (isDuplicate ? next() : Effect.die(rejection.error)))
  }
}
