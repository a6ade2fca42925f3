/**
 * Errors that only durable runs produce. They are in a separate file so that applications with only in-memory runs do
 * not bundle them.
 */
import { Data, Schema } from "effect"
import { printAsText } from "../../core/base/formatError.ts"
import { shortenId } from "../../core/base/idLength.ts"
import { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"

/** The durable run has no step with the number `visit`. */
export class VisitNotFound extends Schema.TaggedError<VisitNotFound>()("VisitNotFound", {
  workflow: Schema.String,
  runId: Schema.String,
  visit: Schema.Number
}) {
  override get message(): string {
    return `Run '${this.runId}' of workflow '${this.workflow}' has no visit ${this.visit}`
  }
}

/**
 * The durable run's status does not allow the operation, for example because the run is still in progress or has
 * already ended.
 */
export class RunNotReady extends Schema.TaggedError<RunNotReady>()("RunNotReady", {
  workflow: Schema.String,
  runId: Schema.String,
  status: Schema.String,
  /** A human-readable description of what the rejected operation requires. */
  needs: Schema.optionalKey(Schema.String)
}) {
  override get message(): string {
    const { needs = "its status does not allow this", runId, status, workflow } = this
    return `Run '${runId}' of workflow '${workflow}' is ${status}: ${needs}`
  }
}

/**
 * The signal was not delivered, because the durable run already has 1,000 unconsumed signals with that name. Send it
 * again later. This error is a `JournalUnavailable`, and has the same `_tag`.
 */
export class InboxFull extends JournalUnavailable.extend<InboxFull>("InboxFull")({
  workflow: Schema.String,
  runId: Schema.String
}) {
  override get message(): string {
    return this.reason
  }
}

/**
 * The calling code needs a durable run, but the workflow was provided by its own `layer` instead of `Durable.layer`, so
 * its runs are only in memory. The caller dies with this error.
 */
export class NotDurable extends Data.TaggedError("NotDurable")<{ readonly workflow: string }> {
  override get message(): string {
    return `The runs of workflow '${this.workflow}' are in memory: declare it with \`Workflow.durable\`, and provide it with \`Durable.layer\` or \`Durable.client\``
  }
}

/**
 * A payload could not be encoded with its state's schema. The durable run dies with this error, and `issue` says what
 * is wrong.
 */
export class PayloadNotStorable extends Data.TaggedError("PayloadNotStorable")<{
  readonly workflow: string
  readonly runId: string
  readonly state: string
  readonly target: string
  readonly issue: string
}> {
  override get message(): string {
    const { issue, runId, state, target, workflow } = this
    return `The payload for '${target}' does not match its schema (state '${state}' of workflow '${workflow}', run ${runId}): ${issue}`
  }
}

/**
 * An encoded value has `size` bytes, which exceeds `limit`, so it was not stored. For a payload, reply, store value or
 * branch result, the run dies with this error. For a new run's input or a signal, the call that sends it dies. Store large data elsewhere
 * and pass a reference to it, or raise `payloadLimit`.
 */
export class PayloadTooLarge extends Data.TaggedError("PayloadTooLarge")<{
  readonly workflow: string
  readonly runId: string
  /** The run's current state, or the start state for a new run's input. Empty if the value is a signal's payload. */
  readonly state: string
  /** The name of the state, exit, signal, store key, branch or item that the value belongs to. */
  readonly target: string
  readonly size: number
  /** Present if Sluice stopped measuring the value, so that its real size may exceed `size`. */
  readonly isLowerBound?: true
  readonly limit: number
  /** Which kind of value is too large. Default: `payload`. */
  readonly kind?: "payload" | "input" | "signal" | "reply" | "value" | "result"
}> {
  override get message(): string {
    const { limit, runId, size, workflow } = this
    return `${this.subject} has ${this.isLowerBound ? "at least " : ""}${size} bytes, and the limit is ${limit} (run ${shortenId(runId)} of workflow '${workflow}'). Store it elsewhere, or raise \`payloadLimit\``
  }

  private get subject(): string {
    const { kind, state, target } = this
    switch (kind) {
      case "input":
        return "The input"
      case "signal":
        return `The payload of signal '${target}'`
      case "reply":
        return `The reply to signal '${target}', given in state '${state}',`
      case "result":
        return `The result of '${target}', in state '${state}',`
      case "value":
        return `The value of store key '${target}', set in state '${state}',`
      default:
        return `The payload for '${target}', given by state '${state}',`
    }
  }
}

printAsText(VisitNotFound, RunNotReady, NotDurable, PayloadNotStorable, PayloadTooLarge)
