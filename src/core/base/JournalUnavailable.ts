import { Schema } from "effect"
import { printAsText } from "./formatError.ts"

/**
 * The journal of durable runs cannot be read or written now: its disk is full, its file is missing or locked, or its server cannot be
 * reached. Runs in progress wait until the journal is available. A call that starts a run or sends a signal fails with this error. Nothing
 * was started or sent then, unless `mayBeDone` is `true`: the answer of the server was lost. In this case, repeat the call with the same
 * id.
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
