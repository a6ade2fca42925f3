/** Errors of a scheduler. */
import { Data, Option, Schema } from "effect"
import { count } from "../core/base/displayText.ts"
import { printAsText } from "../core/base/formatError.ts"
import { withReasons } from "../core/base/formatErrorLine.ts"

/**
 * Thrown by `Scheduler.define` and `layer` if the definition or the options are invalid. It lists every problem, not
 * just the first.
 */
export class SchedulerDefinitionError extends Data.TaggedError("SchedulerDefinitionError")<{
  readonly scheduler: string
  readonly problems: ReadonlyArray<string>
}> {
  override get message(): string {
    return withReasons(`Scheduler '${this.scheduler}' has these problems:`, this.problems)
  }
}

/**
 * A call of `trigger` was rejected because the job's `overlap` policy has no room for another run. `running` is the id
 * of the run in progress, and is absent if runs are only queued.
 */
export class EntryBusy extends Schema.TaggedError<EntryBusy>()("EntryBusy", {
  scheduler: Schema.String,
  entry: Schema.String,
  running: Schema.Option(Schema.String)
}) {
  override get message(): string {
    const reason = Option.match(this.running, { onNone: () => "a run is queued", onSome: (id) => `'${id}' is running` })
    return `Job '${this.entry}' of scheduler '${this.scheduler}' accepts no further run: ${reason}`
  }
}

/**
 * A call of `trigger` was rejected because the job has stopped after too many consecutive failures. Call `reset` first.
 */
export class EntryTripped extends Schema.TaggedError<EntryTripped>()("EntryTripped", {
  scheduler: Schema.String,
  entry: Schema.String,
  failures: Schema.Int
}) {
  override get message(): string {
    const failures = count(this.failures, "failure")
    return `Job '${this.entry}' of scheduler '${this.scheduler}' has stopped after ${failures} in a row: call \`reset\` first`
  }
}

/** A call of `trigger` was rejected because the scheduler has been stopped. */
export class SchedulerStopped extends Schema.TaggedError<SchedulerStopped>()("SchedulerStopped", {
  scheduler: Schema.String
}) {
  override get message(): string {
    return `Scheduler '${this.scheduler}' has been stopped`
  }
}

printAsText(SchedulerDefinitionError, EntryBusy, EntryTripped, SchedulerStopped)
