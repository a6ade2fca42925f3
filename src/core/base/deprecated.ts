/** Errors of join strategies that have been replaced. */
import { Duration, Schema } from "effect"
import { printAsText } from "./formatError.ts"

/**
 * Failure of `Join.partialTimeout`. At the end of the time, no branch had succeeded or failed, or there was no branch at all.
 *
 * @deprecated Write `Join.allSettled({ within })`, which does not fail: its `results` say that no branch has ended.
 */
export class NoBranchCompleted extends Schema.TaggedError<NoBranchCompleted>()("NoBranchCompleted", {
  state: Schema.String,
  duration: Schema.Duration
}) {
  override get message(): string {
    return `No branch of state '${this.state}' completed within ${Duration.format(this.duration)}`
  }
}

printAsText(NoBranchCompleted)
