/** Further errors of durable runs. They have their own file, so that a program with runs in memory does not bundle them. */
import { Data, Schema } from "effect"
import { printAsText } from "../../core/base/formatError.ts"
import { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"

/** A durable run has no step with this number. */
export class VisitNotFound extends Schema.TaggedError<VisitNotFound>()("VisitNotFound", {
  workflow: Schema.String,
  runId: Schema.String,
  visit: Schema.Number
}) {
  override get message(): string {
    return `Run '${this.runId}' of workflow '${this.workflow}' has no visit ${this.visit}`
  }
}

/** Status of a durable run that does not allow an operation: the run is in progress, say, or has ended. */
export class RunNotReady extends Schema.TaggedError<RunNotReady>()("RunNotReady", {
  workflow: Schema.String,
  runId: Schema.String,
  status: Schema.String,
  /** Requirement of the refused operation, as a text for people. */
  needs: Schema.optionalKey(Schema.String)
}) {
  override get message(): string {
    const { needs = "its status does not allow this", runId, status, workflow } = this
    return `Run '${runId}' of workflow '${workflow}' is ${status}: ${needs}`
  }
}

/**
 * A durable run has 1,000 signals of one name that it has not taken, and did not receive this one. Send it again later. This error is a
 * `JournalUnavailable`, with the same `_tag`.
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
 * The workflow of a definition is provided by its own `layer`, so its runs are in no journal. A call that needs a run in a journal dies
 * with this error.
 */
export class NotDurable extends Data.TaggedError("NotDurable")<{ readonly workflow: string }> {
  override get message(): string {
    return `The runs of workflow '${this.workflow}' are in memory: provide it by \`Durable.layer\` or \`Durable.client\``
  }
}

/** A payload that the schema of its state cannot write. The durable run dies with this error; `issue` says why. */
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
 * A text of a durable run is larger than its limit: it has `size` bytes, and the limit is `limit`. Nothing of it is stored. For a payload
 * or a store value, the run dies with this error. For the input of a new run, or a signal, the call dies with it. Store large data
 * elsewhere, and pass on its address; or raise `payloadLimit`.
 */
export class PayloadTooLarge extends Data.TaggedError("PayloadTooLarge")<{
  readonly workflow: string
  readonly runId: string
  /** The state that the run is in, or begins in; empty for a signal. */
  readonly state: string
  /** Name of the place whose payload it is, of the signal, or of the value in the store. */
  readonly target: string
  readonly size: number
  readonly limit: number
  /** Kind of the text. Default: `payload`. */
  readonly kind?: "payload" | "input" | "signal" | "value"
}> {
  override get message(): string {
    const { limit, runId, size, workflow } = this
    return `${this.subject} has ${size} bytes, and the limit is ${limit} (run ${runId} of workflow '${workflow}'). Store it elsewhere, or raise \`payloadLimit\``
  }

  private get subject(): string {
    const { kind, state, target } = this
    switch (kind) {
      case "input":
        return "The input"
      case "signal":
        return `The payload of signal '${target}'`
      case "value":
        return `The value of store key '${target}', set in state '${state}',`
      default:
        return `The payload for '${target}', given by state '${state}',`
    }
  }
}

/**
 * A durable run has called a workflow in memory with completed steps that may have to be undone. Such steps cannot outlast their state.
 * The run dies with this error. Provide the child workflow by `Durable.layer`, too.
 */
export class StepsNotKept extends Data.TaggedError("StepsNotKept")<{
  readonly workflow: string
  readonly callee: string
}> {
  override get message(): string {
    return `Durable workflow '${this.workflow}' calls '${this.callee}', whose steps to undo cannot outlast the state that calls it: provide '${this.callee}' by \`Durable.layer\`, too`
  }
}

printAsText(VisitNotFound, RunNotReady, NotDurable, PayloadNotStorable, PayloadTooLarge, StepsNotKept)
