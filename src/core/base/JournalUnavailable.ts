import { Schema } from "effect"
import { printAsText } from "./formatError.ts"

/**
 * The journal cannot be read or written at the moment, because its disk is full, its file is missing or locked, or its
 * server is unreachable. Runs in progress wait for it to come back, but a call that starts a run or sends a signal
 * fails with this error.
 *
 * The call had no effect, unless `mayBeDone` is `true`, which means that the server's response was lost. In that case,
 * repeat the call with the same id.
 */
export class JournalUnavailable extends Schema.TaggedError<JournalUnavailable>()("JournalUnavailable", {
  reason: Schema.String,
  mayBeDone: Schema.optionalKey(Schema.Boolean)
}) {
  override get message(): string {
    return `The journal is not available: ${this.reason}`
  }
}

printAsText(JournalUnavailable)
