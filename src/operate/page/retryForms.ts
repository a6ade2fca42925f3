/**
 * The forms that continue a blocked run: as it is, with another payload, or in another state. Each first asks the check
 * that its command will make, so it is offered only if it would be accepted, and can say what it would repeat.
 */
import { Array, Effect } from "effect"
import { count } from "../../core/base/displayText.ts"
import type { GraphPlace } from "../../core/graph/Graph.ts"
import type { AnyDefinition } from "../../core/types/Table.ts"
import { mayAwaitChild } from "../../durable/client/blockedRuns.ts"
import type { Run } from "../../durable/client/DurableRun.ts"
import { findRunsToRetry, type Retried } from "../../durable/client/operations.ts"
import { checkMove } from "../../durable/client/repeatChecks.ts"
import { withClient } from "../../durable/client/service.ts"
import type { LoadedRun } from "../../durable/journal/Journal.ts"
import { pendingDecisionOf } from "../../durable/journal/runStatus.ts"
import type { ServedDefinition } from "../http/readRuns.ts"
import { drawConfirmButton } from "./dialog.ts"
import { type Content, type Html, html, verbatim } from "./html.ts"
import { InvalidAction } from "./InvalidAction.ts"
import {
  type CurrentPayload,
  drawFields,
  type FilledForm,
  hasFields,
  prefillForm,
  toCurrentPayload
} from "./payloadFields.ts"
import { placeNameOf } from "./runLabels.ts"
import { childName } from "./runNames.ts"
import { drawStatusStamp } from "./runStamps.ts"
import type { JournalEffect } from "./Site.ts"
import { drawFormId } from "./submitOnce.ts"

/** Says what an action would repeat. If the action must repeat it, the browser insists that the operator agrees. */
const drawRepeatConsent = (what: Content, isRequired = true): Html =>
  html`<p class="warning"><b>${what}, under new idempotency keys.</b> External services treat it as new work, so a payment is made a second time.</p>
<p><label><input type="checkbox" name="repeat" value="true"${isRequired && html` required`}> Repeat this work</label></p>`

export const drawRepeatedStates = (states: ReadonlyArray<string>): Html | false =>
  states.length > 0 && drawRepeatConsent(html`The completed work of ${states.join(", ")} is done again`)

/** Draws the button for a run that is blocked, or that waits for a blocked descendant. */
export const drawRetry = (workflow: ServedDefinition, run: LoadedRun): JournalEffect<Html | false> => {
  if (run.whyIncomplete !== undefined || (run.status !== "blocked" && !mayAwaitChild(run))) return Effect.succeed(false)
  return withClient(workflow, (client) => findRunsToRetry(client, run.id, { repeat: true })).pipe(
    Effect.map((retried) => drawConfirmButton("retry", "Retry", [drawStatusStamp(run), explainRetry(run, retried)])),
    Effect.catchTag("RunNotReady", () => Effect.succeed(false as const))
  )
}

const maxNamedChildren = 20

const explainRetry = (run: LoadedRun, retried: ReadonlyArray<Retried>): Html => {
  const isBlocked = run.status === "blocked"
  const descendantCount = retried.length - Number(isBlocked)
  const replacing = retried.filter(({ replaced }) => replaced.length > 0)
  const replaced = replacing.flatMap(({ replaced }) => replaced)
  const states = Array.dedupe(replacing.map(({ state }) => state)).join(", ")
  const isRequired = replacing.some(({ mustReplace }) => mustReplace)
  const names = replaced.slice(0, maxNamedChildren).map((child) => childName(child, true))
  return html`${isBlocked && html`<p>The run continues in its current state, under the same idempotency keys.</p>`}${
    descendantCount > 0 &&
    html`<p>This retries ${count(descendantCount, "blocked child run")}, under the same idempotency keys.</p>`
  }${
    pendingDecisionOf(run)?.key !== undefined &&
    html`<p class="warning"><b>A retry declares that this step's transaction has not committed.</b> Check that first.</p>`
  }${
    replaced.length > 0 &&
    html`<p>Ended without an outcome: ${names.join(", ")}${replaced.length > names.length && ` and ${replaced.length - names.length} more`}.</p>
<input type="hidden" name="replaces" value="${replaced.length}">${drawRepeatConsent(
      html`${!isRequired && "If you agree, "}${states} replaces ${count(replaced.length, "child run")} that ended, and all that work is done again`,
      isRequired
    )}`
  }`
}

export const findCurrentState = ({ graph }: ServedDefinition, run: Run<AnyDefinition>): GraphPlace | undefined =>
  // The run may belong to another workflow version that cannot be migrated. In that case, a state with the same name in
  // this version may mean something else.
  run.state === undefined && run.version !== graph.version
    ? undefined
    : graph.places.find(({ kind, name }) => kind === "state" && name === placeNameOf(run))

export const readCurrentPayload = (state: GraphPlace, run: Run<AnyDefinition>): CurrentPayload | undefined =>
  run.state === undefined ? undefined : toCurrentPayload(state, run.payload)

/** A graph that `runs serve` has rebuilt from the journal has no `durable`. It lacks the rules that a move must obey. */
const knowsRules = ({ graph }: ServedDefinition): boolean => graph.durable !== undefined

export const findMoveTarget = (workflow: ServedDefinition, name: string): Effect.Effect<GraphPlace, InvalidAction> => {
  const { places } = workflow.graph
  const target = places.find((place) => place.name === name)
  if (target !== undefined && knowsRules(workflow)) return Effect.succeed(target)
  const message =
    target === undefined
      ? `There is no state or exit '${name}' (only ${places.map(({ name }) => name).join(", ")})`
      : "Only `runs serve MODULE` can move a run to another state, because the journal lacks the workflow's rules"
  return Effect.fail(new InvalidAction({ status: 400, message }))
}

/** Draws the forms that take a payload. `filled` is a submission to show again, or the choice of a state to move to. */
export const drawPayloadRetries = (
  workflow: ServedDefinition,
  run: Run<AnyDefinition>,
  loaded: LoadedRun,
  filled: FilledForm | undefined
): JournalEffect<Content> =>
  Effect.gen(function* () {
    const state = findCurrentState(workflow, run)
    if (run.status !== "blocked" || state === undefined || loaded.whyIncomplete !== undefined) return false
    const filledFor = (action: string) => (filled?.form.get("do") === action ? filled : undefined)
    const values = filledFor("retry") ?? prefillForm(state, readCurrentPayload(state, run))
    return [
      hasFields(state) && (yield* drawRetryWith(workflow, loaded, state, values)),
      knowsRules(workflow) && (yield* drawMove(workflow, loaded, state, filledFor("move")))
    ]
  })

/** Draws the form that restarts the current state with another payload, or else says why that would be rejected. */
const drawRetryWith = (
  workflow: ServedDefinition,
  run: LoadedRun,
  state: GraphPlace,
  filled: FilledForm
): JournalEffect<Html> =>
  withClient(workflow, (client) => checkMove(client, run, state.name)).pipe(
    Effect.map(
      (repeated) =>
        html`<details id="retry-with"${filled.issues.size > 0 && html` open`}><summary>Retry with another payload</summary>
<form method="post">${drawTarget(run, state, filled)}
<p class="soft">Hidden values stay as they are unless you enter others.</p>
<p class="warning"><b>This state starts over under new idempotency keys.</b> Check that its failed attempts had no effect.</p>
${drawRepeatedStates(repeated)}
<button class="primary" name="do" value="retry">Retry with this</button></form></details>`
    ),
    Effect.catchTag("RunNotReady", ({ needs }) =>
      Effect.succeed(
        html`<details id="retry-with"><summary>The payload cannot be changed</summary><p>${needs}.</p></details>`
      )
    )
  )

/** The operator first chooses the target, because each has its own fields, and checking them all would be slow. */
const drawMove = (
  workflow: ServedDefinition,
  run: LoadedRun,
  current: GraphPlace,
  filled: FilledForm | undefined
): JournalEffect<Html> =>
  Effect.gen(function* () {
    const targets = workflow.graph.places.filter((place) => place !== current)
    const target = targets.find(({ name }) => name === filled?.form.get("state"))
    const form =
      target &&
      (yield* withClient(workflow, (client) => checkMove(client, run, target.name)).pipe(
        Effect.map(
          (repeated) => html`<form method="post">${drawTarget(run, target, filled)}
<p class="warning"><b>The run leaves ${current.name} without finishing or undoing its work.</b> Check what that work has done so far.</p>
${drawRepeatedStates(repeated)}
<button class="primary" name="do" value="move">${target.kind === "exit" ? "End at" : "Continue in"} ${target.name}</button></form>`
        ),
        Effect.catchTag("RunNotReady", ({ needs }) => Effect.succeed(html`<p class="warning">${needs}.</p>`))
      ))
    return html`<details id="move"${target !== undefined && html` open`}><summary>Move to another state</summary>
<form><label for="move-to">State or exit</label><select id="move-to" name="move">${targets.map(
      (place) =>
        html`<option value="${verbatim(place.name)}"${place === target && html` selected`}>${place.name}</option>`
    )}</select><p><button>Choose</button></p></form>${form}</details>`
  })

const drawTarget = (run: LoadedRun, target: GraphPlace, filled: FilledForm | undefined): Html =>
  html`<input type="hidden" name="state" value="${verbatim(target.name)}">${drawFormId()}${drawStatusStamp(run)}
${drawFields(target, filled)}`
