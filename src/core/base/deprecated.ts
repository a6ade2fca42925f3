/** Errors raised by deprecated join strategies. */
import { Duration, Schema } from "effect"
import { printAsText } from "./formatError.ts"

/**
 * `Join.partialTimeout` fails with this error if no branch has succeeded or failed when the time runs out, or if there
 * are no branches.
 *
 * @deprecated Use `Join.allSettled({ within })`, which reports this case in its `results` instead of failing.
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
