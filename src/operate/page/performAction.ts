/** Performs the action of a form on a run's page, such as signal, retry or cancel. */
import { Effect, Result } from "effect"
import type { NotWaiting, RunIdInUse } from "../../core/base/Errors.ts"
import * as operations from "../../durable/client/operations.ts"
import { withClient } from "../../durable/client/service.ts"
import { maskedWriter } from "../../durable/encoding/redaction.ts"
import * as Durable from "../../durable/index.ts"
import { distinguishEndedRun, type ServedDefinition } from "../http/readRuns.ts"
import { InvalidAction } from "./InvalidAction.ts"
import { type FilledForm, parsePayloadForm } from "./payloadFields.ts"
import { findCurrentState, findMoveTarget, readCurrentPayload } from "./retryForms.ts"
import { rejectIfChanged } from "./runStamps.ts"
import type { JournalEffect } from "./Site.ts"
import { identifySubmission, submitOnce } from "./submitOnce.ts"

type ActionError = InvalidAction | Durable.RunNotReady | Durable.VisitNotFound | NotWaiting | RunIdInUse

/** The id of the run to show after an action, and the signal's reply if there is one. */
interface ActionResult {
  readonly id: string
  readonly reply?: string
}

/** A payload that its schema has rejected. It is a failure, so that the form leaves no receipt. */
class InvalidPayload {
  readonly _tag = "InvalidPayload"
  readonly filled: FilledForm

  constructor(filled: FilledForm) {
    this.filled = filled
  }
}

/** Performs a submitted action. If the payload is invalid, returns the form with its errors instead. */
export const performAction = (
  workflow: ServedDefinition,
  id: string,
  form: URLSearchParams
): JournalEffect<Result.Result<ActionResult, FilledForm>, ActionError> =>
  Effect.gen(function* () {
    // A signal needs no receipt, because the journal remembers its id and its reply.
    if (form.get("do") === "signal") return yield* sendSignal(workflow, id, form)
    const client = yield* withClient(workflow, Effect.succeed)
    const checkAndChange = Effect.gen(function* () {
      yield* rejectIfChanged(yield* client.find(id, true), form)
      yield* changeRun(workflow, id, form)
    })
    const resultId = form.get("do") === "fork" ? forkIdOf(form) : id
    if (resultId === undefined) return { id: yield* fork(workflow, id, form) }
    yield* submitOnce(client.journal, form, checkAndChange)
    return { id: resultId }
  }).pipe(
    Effect.map(Result.succeed),
    Effect.catchTag("InvalidPayload", ({ filled }) => Effect.succeed(Result.fail(filled)))
  )

const changeRun = (
  workflow: ServedDefinition,
  id: string,
  form: URLSearchParams
): JournalEffect<unknown, ActionError | InvalidPayload> => {
  switch (form.get("do")) {
    case "cancel":
      return distinguishEndedRun(workflow, id, Durable.cancel(workflow, id))
    case "terminate":
      return distinguishEndedRun(workflow, id, Durable.cancel(workflow, id, { compensate: false }))
    case "pause":
      return withClient(workflow, (client) =>
        Effect.flatMap(client.find(id, true), (run) => operations.pause(client, run))
      )
    case "resume":
      return Durable.resume(workflow, id)
    case "retry":
      return form.has("state") ? retryWithPayload(workflow, id, form) : retry(workflow, id, form)
    case "move":
      return move(workflow, id, form)
    case "now":
      return Durable.retry(workflow, id, { now: true })
    case "skip":
      return Durable.retry(workflow, id, { skipSignal: true })
    case "undo":
      return Durable.undoAgain(workflow, id)
    case "resolve":
      return readText(form, "why") === ""
        ? reject("The field 'why' is empty, but must say how the steps were undone")
        : Durable.resolve(workflow, id, readText(form, "why"))
    case "fork":
      return fork(workflow, id, form)
    default:
      return reject("The dashboard has no such action")
  }
}

const reject = (message: string): Effect.Effect<never, InvalidAction> =>
  Effect.fail(new InvalidAction({ status: 400, message }))

const readText = (form: URLSearchParams, name: string): string => form.get(name)?.trim() ?? ""

const allowsRepeat = (form: URLSearchParams): boolean => form.get("repeat") === "true"

const readPayload = (...args: Parameters<typeof parsePayloadForm>): Effect.Effect<unknown, InvalidPayload> =>
  Effect.fromResult(Result.mapError(parsePayloadForm(...args), (filled) => new InvalidPayload(filled)))

const forkIdOf = (form: URLSearchParams): string | undefined =>
  readText(form, "id") || readText(form, "once") || undefined

const fork = (workflow: ServedDefinition, id: string, form: URLSearchParams): JournalEffect<string, ActionError> => {
  const from = readText(form, "from")
  if (!/^\d{1,9}$/.test(from)) return reject(`The field 'from' must be the number of a step, not '${from}'`)
  return Durable.fork(workflow, id, { from: Number(from), id: forkIdOf(form), repeat: allowsRepeat(form) }).pipe(
    // Only this form can have used its own id.
    Effect.catchTag("RunIdInUse", (error) => (readText(form, "id") ? Effect.fail(error) : Effect.succeed(error.runId)))
  )
}

const sendSignal = (
  workflow: ServedDefinition,
  id: string,
  form: URLSearchParams
): JournalEffect<ActionResult, ActionError | InvalidPayload> =>
  Effect.gen(function* () {
    const signal = workflow.graph.signals.find(({ name }) => name === form.get("signal"))
    if (signal === undefined) return yield* reject("The workflow has no such signal")
    const message = { signal: signal.name, payload: yield* readPayload(signal, form), id: identifySubmission(form) }
    const reply = yield* distinguishEndedRun(workflow, id, Durable.signal(workflow, id, message))
    // A reply without a payload only confirms receipt, so there is nothing to show.
    return signal.reply === undefined || reply === undefined ? { id } : { id, reply: maskedWriter(signal.reply)(reply) }
  })

const retry = (workflow: ServedDefinition, id: string, form: URLSearchParams): JournalEffect<void, ActionError> =>
  Effect.gen(function* () {
    const repeat = allowsRepeat(form)
    if (repeat && form.has("replaces")) {
      const runs = yield* withClient(workflow, (client) => operations.findRunsToRetry(client, id, { repeat }))
      if (runs.flatMap(({ replaced }) => replaced).length !== Number(form.get("replaces")))
        return yield* new InvalidAction({
          status: 409,
          message: "The retry would now repeat other work than you agreed to"
        })
    }
    yield* Durable.retry(workflow, id, { repeat })
  })

const retryWithPayload = (
  workflow: ServedDefinition,
  id: string,
  form: URLSearchParams
): JournalEffect<void, ActionError | InvalidPayload> =>
  Effect.gen(function* () {
    const run = yield* Durable.get(workflow, id)
    const state = findCurrentState(workflow, run)
    if (state === undefined || state.name !== form.get("state"))
      return yield* new InvalidAction({
        status: 409,
        message: "The run is no longer in the state that this form is for"
      })
    const payload = yield* readPayload(state, form, readCurrentPayload(state, run))
    yield* Durable.retry(workflow, id, { from: { [state.name]: payload }, repeat: allowsRepeat(form) })
  })

const move = (
  workflow: ServedDefinition,
  id: string,
  form: URLSearchParams
): JournalEffect<void, ActionError | InvalidPayload> =>
  Effect.gen(function* () {
    const target = yield* findMoveTarget(workflow, form.get("state") ?? "")
    const payload = yield* readPayload(target, form)
    yield* Durable.retry(workflow, id, { from: { [target.name]: payload }, repeat: allowsRepeat(form) })
  })
