/**
 * Releases up to 0.12.0 let a durable parent call a child in memory. Such a call continues with a durable child, which
 * starts from the beginning. Its id is the old child's key prefix, so its third step gets the old third step's key.
 *
 * That is only right if the third step is the same work again. Otherwise a service would ignore a shipment because it
 * has seen its key on a payment. So we compare what the parent stored about the old child with the new child's graph,
 * and block the run in any doubt.
 */
import { Array, Effect, Function } from "effect"
import { fingerprintOf } from "../../core/base/valueIdentity.ts"
import { usageName, usagesForVisit } from "../../core/engine/idempotency/keyUsage.ts"
import type { ChildCall } from "../../core/engine/model/work.ts"
import { isFirstGeneration, isSameGeneration, type WorkId } from "../../core/engine/names/idempotencyKeys.ts"
import { childFactKinds, childFactPrefix } from "../../core/engine/names/storedNames.ts"
import type { Machine } from "../../core/engine/visit/Visit.ts"
import { childWorkflowsOf } from "../../core/graph/branchSpecs.ts"
import type { ChildWorkflow } from "../../core/graph/HandlerSpec.ts"
import { type ChildStep, isDurableChildCall, readChildStep } from "../encoding/childSteps.ts"
import type { LoadedRun, Part } from "../journal/Journal.ts"
import { finalStepPrefix, metadataEntryName } from "../journal/storedNames.ts"
import { readFinalCalls } from "../records/finalCalls.ts"
import { readMetadataMap } from "../records/metadata.ts"
import { readGeneration } from "../versions/completedParts.ts"

/** A step of the old child, or of one of its descendants, that used its idempotency key. */
interface UsedStep {
  readonly origin: string
  readonly seq: number
  readonly state: string
  readonly hasUndo: boolean
}

interface Trace {
  /** The id of the new child. */
  readonly id: string
  readonly steps: ReadonlyArray<UsedStep>
  /** What forbids the call, whatever the child's graph is. */
  readonly obstacle: string | undefined
}

/** `details` depend on `kind`. A `visit` has `STATE/HASH/COUNT`, and its value is the step's number. */
interface Fact {
  readonly kind: string
  readonly origin: string
  readonly details: ReadonlyArray<unknown>
  readonly value: number
}

/** Memoized, because a forEach asks once for each of its children. */
const readStored = Function.memoize(({ cells, parts, visit }: LoadedRun) => {
  const usages = cells[metadataEntryName] === undefined ? [] : usagesForVisit(readMetadataMap(cells), visit.seq)
  return { usages, usagesByName: new Map(usages), facts: readFacts(usages), parts: parts.filter(isInMemoryRow) }
})

const readFacts = (usages: ReadonlyArray<readonly [string, number]>): ReadonlyArray<Fact> =>
  usages.flatMap(([name, value]) => {
    if (!name.startsWith(childFactPrefix)) return []
    const [kind, origin, ...details] = JSON.parse(name.slice(childFactPrefix.length))
    return { kind, origin, details, value }
  })

const isInMemoryRow = (part: Part): boolean => part.kind === "run" && !isDurableChildCall(part)

/** Whether `part` is a step that an in-memory child had begun to undo. */
export const wasUndoingInMemory = (run: LoadedRun, part: Part): boolean => {
  const work = isInMemoryRow(part) ? readChildStep(part).work : undefined
  const endsWork = ({ details: [seq, generation], kind, origin }: Fact) =>
    // The cast is sound because the details of an `ended` fact are a step number and a `WorkId`.
    kind === childFactKinds.ended &&
    origin === work?.origin &&
    seq === work.seq &&
    isSameGeneration(generation as WorkId, work.generation)
  return work !== undefined && readStored(run).facts.some(endsWork)
}

/** Returns what the parent stored about a call that began in memory, or `undefined` if it stored nothing. */
export const readInMemoryCall = (run: LoadedRun, seq: number, id: string, call: ChildCall): Trace | undefined => {
  if (seq !== run.visit.seq) return undefined
  const stored = readStored(run)
  const inputHash = stored.usagesByName.get(usageName("call", call.generation))
  const rows = stored.parts
    .filter((part) => readGeneration(part).branch?.name === call.generation.branch?.name)
    .map(readChildStep)
  if (inputHash === undefined && rows.length === 0) return undefined
  const facts = stored.facts.filter(({ origin }) => isWithin(id, origin))
  const hasFact = (kind: string) => facts.some((fact) => fact.kind === kind)
  // A step that is left to undo may have followed a grandchild's final state, which this child's graph does not show.
  // Once the durable child has its row, the record of a final call may be its own.
  const hasStepAfterFinal =
    rows.length > 0 && readFinalCalls(run).includes(id) && !run.parts.some(({ name }) => name === id)
  const hasFinalStep = stored.usages.some(([name]) => name.startsWith(`${finalStepPrefix}${id}/`))
  const obstacles: ReadonlyArray<readonly [boolean, string]> = [
    [!isFirstGeneration(call.generation) || hasFact(childFactKinds.ended), "it had failed or undone a step"],
    [rows.some(({ workKey }) => !isWithin(id, workKey)), "it had the keys of an earlier call"],
    [inputHash !== undefined && inputHash !== fingerprintOf(call.input), "it had another input"],
    [hasFact(childFactKinds.holder) || rows.some(({ work }) => work === undefined), "it had waited for a signal"],
    [hasFinalStep || hasStepAfterFinal, "it had passed a final state"],
    [rows.some(({ callee }) => callee !== undefined), "it had called a durable child"]
  ]
  const steps = [...facts.flatMap(stepOfFact), ...rows.flatMap(stepOfRow)]
  return { id, steps, obstacle: obstacles.find(([applies]) => applies)?.[1] }
}

const isWithin = (id: string, keyOrId: string): boolean => keyOrId === id || keyOrId.startsWith(`${id}/`)

const stepOfFact = ({ details: [signature], kind, origin, value }: Fact): ReadonlyArray<UsedStep> =>
  kind === childFactKinds.visit
    ? [{ origin, seq: value, state: String(signature).replace(/(\/\w+)?\/\d+$/, ""), hasUndo: false }]
    : []

const stepOfRow = ({ state, work }: ChildStep): ReadonlyArray<UsedStep> =>
  work === undefined ? [] : [{ origin: work.origin, seq: work.seq, state, hasUndo: true }]

/** Says why `child` might not repeat the stored steps under their keys. Succeeds with `undefined` if it will. */
export const findObstacle = ({ id, obstacle, steps }: Trace, child: ChildWorkflow): Effect.Effect<string | undefined> =>
  Effect.gen(function* () {
    if (obstacle !== undefined || steps.length === 0) return obstacle
    // The casts are sound because a child's `machine` is its compiled workflow, and the worker provides the child.
    const machine = yield* child.machine as Effect.Effect<Machine | undefined>
    if (machine === undefined) return `this process lacks the handlers of '${child.name}'`
    const doubtful = steps.find((step) => step.origin === id && !isCertain(machine, step))
    if (doubtful !== undefined) return `its step in state '${doubtful.state}' may not come again in the same place`
    const descendantSteps = steps.filter(({ origin }) => origin !== id)
    // The id of a child is its parent's prefix, the number of the calling step, and the name of the call.
    const childIdOf = ({ origin }: UsedStep) =>
      `${id}/${origin
        .slice(id.length + 1)
        .split("/", 2)
        .join("/")}`
    for (const [childId, childSteps] of Object.entries(Array.groupBy(descendantSteps, childIdOf))) {
      const seq = Number.parseInt(childId.slice(id.length + 1), 10)
      const state = findOnlyState(
        machine,
        seq,
        childSteps.some(({ hasUndo }) => hasUndo)
      )
      const spec = state === undefined ? undefined : machine.specs.get(state)
      const [next, ...others] = Array.dedupe(spec === undefined ? [] : childWorkflowsOf(spec.work))
      if (next === undefined || others.length > 0) return `'${child.name}' may call another child than before`
      const trace = { id: childId, steps: childSteps, obstacle: undefined }
      const found = yield* child.within(findObstacle(trace, next)) as Effect.Effect<string | undefined>
      if (found !== undefined) return found
    }
    return undefined
  })

/**
 * In a loop, the same step number may stand for another invoice. A catch shared its work's key in the old child, and would
 * now get its own.
 */
const isCertain = (machine: Machine, { hasUndo, seq, state }: UsedStep): boolean => {
  if (findOnlyState(machine, seq, hasUndo) !== state || machine.nodes.get(state)!.hasCatch) return false
  const reachable = new Set(targetsOf(machine, state))
  for (const name of reachable) for (const target of targetsOf(machine, name)) reachable.add(target)
  return !reachable.has(state)
}

/**
 * Returns the state of step `seq`, if there is only one. No final state may come first, because the new child could be
 * rolled back before it gets there again. With `mustRepeat`, no exit may come first either, because the step's undo is
 * deleted once the new child has reached an exit.
 */
const findOnlyState = (machine: Machine, seq: number, mustRepeat: boolean): string | undefined => {
  let names: ReadonlyArray<string> = [machine.graph.start]
  for (let step = 0; ; step++) {
    const states = names.filter((name) => machine.nodes.get(name)!.edges !== undefined)
    if (mustRepeat && states.length < names.length) return undefined
    if (states.some((name) => machine.nodes.get(name)!.isFinal)) return undefined
    if (step === seq) return states.length === 1 ? states[0] : undefined
    names = Array.dedupe(states.flatMap((name) => targetsOf(machine, name)))
  }
}

const targetsOf = ({ nodes }: Machine, name: string): ReadonlyArray<string> => [
  ...(nodes.get(name)?.edges?.keys() ?? [])
]

export const describeObstacle = (state: string, child: string, obstacle: string): string =>
  `an earlier release began the child '${child}' of state '${state}' in memory, and a durable child could give its idempotency keys to other work, because ${obstacle}. Check what has taken effect. Then cancel the run to undo its steps, or call \`Durable.retry\` with \`from\` set to the next state to skip the call, or to this state to repeat it with new keys`
