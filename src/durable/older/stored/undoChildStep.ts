/**
 * Undoes a step of an in-memory child workflow, which a release up to 0.12.0 stored with the child's durable parent.
 */
import { type Cause, Effect } from "effect"
import type { Undo } from "../../../core/engine/model/frame.ts"
import { StoreLog } from "../../../core/engine/model/store/StoreLog.ts"
import { type Named, parseCallingVisit, possibleParentIds } from "../../../core/engine/names/idempotencyKeys.ts"
import { Run } from "../../../core/engine/run/Run.ts"
import { findUndo } from "../../../core/engine/undo/compensations.ts"
import { makeCompensationRetry, runCompensation, undoKeyOf } from "../../../core/engine/undo/runCompensation.ts"
import { findRun } from "../../../core/engine/userCode/findRun.ts"
import { makeUndoRunInfo } from "../../../core/engine/userCode/runInfo.ts"
import type { Machine, RetryWrapper } from "../../../core/engine/visit/Visit.ts"
import { childWorkflowsOf } from "../../../core/graph/branchSpecs.ts"
import type { Graph } from "../../../core/graph/Graph.ts"
import type { AnyEffect, ChildWorkflow, HandlerSpec } from "../../../core/graph/HandlerSpec.ts"
import { schemaOf } from "../../../core/graph/Store.ts"
import type { Values } from "../../../core/graph/storeValues.ts"
import { type ChildStep, childStepSchemas, decodeChildStepValue } from "../../encoding/childSteps.ts"
import type { Journal } from "../../journal/Journal.ts"
import { retryWhileUnavailable } from "../../journal/retryWhileUnavailable.ts"
import type { JournalEffect } from "../../records/declareRecord.ts"
import { readLastFinalVisit } from "../../records/entries.ts"
import { describeUnsettled } from "../../records/parts.ts"

type Specs = ReadonlyMap<string, HandlerSpec>

interface UndoContext {
  readonly run: { readonly idempotencyKey: string }
  readonly cause: Cause.Cause<unknown>
  readonly store: object
  readonly retrying: RetryWrapper
}

/** Builds the compensation with which the parent's `state` undoes a child's step. `specs` are the parent's handlers. */
export const undoChildStep = (state: string, step: ChildStep, specs: Specs, branch: Named | undefined): Undo => {
  const undo = (context: Omit<UndoContext, "retrying">): AnyEffect => {
    const run = findRun(context)
    const retrying = makeCompensationRetry(run, step.state, context.run.idempotencyKey, branch)
    const undoing = undoWithin(specs, step.path, step, { ...context, retrying })
    // The cast is safe because a durable run's address has its journal.
    const journal = run.journal!.address.journal as Journal
    return Effect.flatMap(
      retryWhileUnavailable(journal, run.workflow, isFinalInDurableChild(journal, step)),
      (isFinal) => (isFinal ? Effect.void : undoing)
    )
  }
  const compensation = { undo, retry: undefined, timeout: undefined }
  return { kind: "run", state, target: undefined, compensation }
}

/** Whether the durable child that repeats the call, or one of its descendants, has made the same step permanent. */
const isFinalInDurableChild = (journal: Journal, { path, work }: ChildStep): JournalEffect<boolean> =>
  Effect.gen(function* () {
    if (work === undefined) return false
    let { origin: id, seq } = work
    for (const workflow of path.toReversed()) {
      const run = yield* journal.find(workflow, id, true)
      if (run !== undefined && readLastFinalVisit(run) > seq) return true
      seq = parseCallingVisit(id)
      id = possibleParentIds(id)[0] ?? id
    }
    return false
  })

/**
 * Descends through the nested child workflows to the one that completed the step. Each level provides the services for
 * the next.
 */
const undoWithin = (
  specs: Specs,
  [name, ...rest]: ReadonlyArray<string>,
  step: ChildStep,
  context: UndoContext
): AnyEffect =>
  Effect.suspend(() => {
    if (step.unsettled !== undefined) throw new Error(describeUnsettled(step.state, step.unsettled))
    const child = findChild(specs, name, step)
    return Effect.flatMap(child.machine, (compiled) => {
      if (compiled === undefined) throw cannotUndoError(step, `this process lacks the code of '${name}'`)
      // The cast is safe because a child's `machine` is always its compiled workflow.
      const machine = compiled as Machine
      return child.within(
        rest.length > 0
          ? undoWithin(machine.specs, rest, step, context)
          : Effect.suspend(() => runChildCompensation(machine, step, context))
      )
    })
  })

const findChild = (specs: Specs, workflowName: string | undefined, step: ChildStep): ChildWorkflow => {
  const child = [...specs.values()]
    .flatMap(({ work }) => childWorkflowsOf(work))
    .find(({ name }) => name === workflowName)
  if (child === undefined) throw cannotUndoError(step, `the code does not call '${workflowName}' any more`)
  return child
}

const runChildCompensation = (machine: Machine, step: ChildStep, { cause, retrying, run }: UndoContext): AnyEffect => {
  const { graph, specs } = machine
  const { id, kind, label, name, state, target, texts, workKey } = step
  const childUndoOptions = { cause, mayBeMissing: true, address: undefined }
  if (kind === "run") return findChild(specs, step.callee, step).undo(name!, childUndoOptions)
  const spec = specs.get(state)
  const found = spec && findUndo(state, spec, kind, target ?? name)
  if (found === undefined) throw cannotUndoError(step, "the code has no compensation for it any more")
  const schemas = childStepSchemas(graph, spec?.work, step)
  const key = run.idempotencyKey
  // The child's run is gone, but `Durable.once` looks for a run behind the store.
  const standIn = new Run(machine, machine.nodes.get(state)!, undefined, { id })
  const contextOf = (): object => {
    const context = {
      run: makeUndoRunInfo(id, undoKeyOf(found, workKey, key), workKey),
      cause,
      store: standIn.createStore(new StoreLog(valuesOf(graph, step), false).beginShared()),
      ...label
    }
    const expose = (owner: object, name: string, field: keyof ChildStep["texts"], text = texts[field]): object => {
      const get = () => read(step, `\`${field}\``, schemas[field], text)
      return Object.defineProperty(owner, name, { get, configurable: true, enumerable: text !== null })
    }
    expose(context, "input", "input")
    // A step with a target stores only the payload of its transition.
    expose(context, "payload", "payload", target === undefined ? texts.payload : null)
    if (target === undefined) expose(context, "result", "value")
    else Object.assign(context, { result: expose({ _tag: target }, "payload", "payload") })
    if (label.index !== undefined) expose(context, "item", "item")
    return context
  }
  const undone = { ...(target === undefined ? {} : { target }), ...(name === undefined ? {} : { branch: name }) }
  return runCompensation(found, undone, contextOf, { id, machine, workflow: graph.name }, retrying)
}

/** Returns the child's store as it was after the step. Values are decoded lazily. */
const valuesOf = ({ cells }: Graph, step: ChildStep): Values => {
  const unread = new Map(Object.entries(step.store))
  const values = new Map<string, unknown>()
  return {
    has: (key) => unread.has(key) || values.has(key),
    get: (key) =>
      unread.has(key) ? read(step, `store key '${key}'`, schemaOf(cells[key]!), unread.get(key)!) : values.get(key),
    set: (key, value) => [unread.delete(key), values.set(key, value)],
    delete: (key) => [unread.delete(key), values.delete(key)]
  }
}

const read = (step: ChildStep, what: string, schema: unknown, text: string | null): unknown => {
  if (text !== null) return decodeChildStepValue(schema, text)
  throw cannotUndoError(step, `its compensation reads ${what}, which was too large to store, or had no matching schema`)
}

const cannotUndoError = ({ path, state, workKey }: ChildStep, why: string): Error =>
  new Error(
    `Undo the work '${workKey}' of '${path.at(-1)}' by hand, then call \`Durable.resolve\`. State '${state}' did that work in memory in an earlier process, and it cannot be undone automatically because ${why}`
  )
