/**
 * Builds a split from activities. It calls only the public `split`, `journal`, `policy` and `undo`, so a run has the
 * same idempotency keys and stored data as with that chain written by hand.
 */
import { type Effect, Record as EffectRecord, Predicate } from "effect"
import { type CompensationFailed, WorkflowDefinitionError } from "../base/Errors.ts"
import type { Graph } from "../graph/Graph.ts"
import type { BranchEffects } from "../types/Branches.ts"
import type { CheckedEach } from "../types/CheckedArgument.ts"
import type { BranchContext } from "../types/Context.ts"
import type { Inherited } from "../types/Name.ts"
import type { AnyKey, Problem, Unchecked } from "../types/Problem.ts"
import type { AnyDefinition, StateName } from "../types/Table.ts"
import { type ActivityBranch, findActivity } from "./Activity.ts"
import type { Split } from "./Handler.ts"
import type { BranchRecord, CheckedBranches, ConcurrencyOf, ConcurrencyOptions } from "./makeHandlers.ts"

/** An activity that lacks its `.with`. `PerformedBranches` accepts it, so that `CheckedActivities` can give advice. */
type WithoutInput = { readonly with: unknown; readonly undo: unknown }

type WithInput<Work = unknown, Own = unknown> = {
  readonly "~sluice/Activity": { readonly work: Work; readonly own: Own }
}

type PerformedBranches<D extends AnyDefinition, N extends StateName<D>> = {
  readonly [K in keyof Object | AnyKey]: BranchRecord<D, N, undefined>[string] | Inherited<K> | WithoutInput
}

type CheckedActivities<Branches> = {
  readonly [K in keyof Branches]: Branches[K] extends WithInput
    ? unknown
    : Branches[K] extends WithoutInput
      ? Problem<`branch '${K & string}' has no input: add .with(({ payload }) => ...)`>
      : CheckedBranches<Branches>[K]
}

/** Gives advice for a single activity in place of the branches, and gives its `.with` function a context. */
type BranchNeedingName<Context> = {
  (context: Context): "a branch needs a name: write { name: activity.with(...) }"
  // Otherwise a branch with one of these names would be taken for a method of `Function`, and get no context.
  readonly apply?: object
  readonly bind?: object
  readonly call?: object
}

type PerformedEffects<Branches> = { readonly [K in keyof Branches]: EffectOf<Branches[K]> }

type EffectOf<Branch> =
  Branch extends WithInput<infer Work>
    ? Work
    : Branch extends WithoutInput
      ? Effect.Effect<Unchecked>
      : BranchEffects<{ branch: Branch }>["branch"]

/** The names of the branches that have an undo. */
type Undoable<Branches> = { [K in keyof Branches]: IfUndoable<Branches[K], K> }[keyof Branches]

type IfUndoable<Branch, Then> =
  Branch extends WithInput<unknown, never> ? never : Branch extends WithInput ? Then : never

/**
 * Like the definition's `split`, but a branch can also be an activity, which brings its policies and its compensation.
 * The branch's name is part of its idempotency key, so even a single activity needs a name, and a `.join`.
 *
 * ```ts
 * import { Schema } from "effect"
 * import { Join, Workflow } from "sluice"
 *
 * declare const hold: (item: string, key: string, signal: AbortSignal) => Promise<string>
 * declare const release: (key: string) => Promise<void>
 *
 * const reserve = Workflow.activity(
 *   (item: string, { abortSignal, run }) => hold(item, run.idempotencyKey, abortSignal),
 *   Schema.String
 * )
 *   .policy((work) => work.timeout("10 seconds").retry({ times: 3, delay: "1 second" })) // the delay doubles
 *   .undo(({ run }) => release(run.workKey))
 *
 * class Order extends Workflow.durable("Order", { timeout: "7 days" })
 *   .state("Reserve", Schema.String, ["Reserved"])
 *   .exit("Reserved", Schema.String)
 *   .start("Reserve") {}
 *
 * const Reserve = Workflow.perform(Order, "Reserve", { id: reserve.with(({ payload }) => payload) })
 *   .join(Join.all, ({ results, to }) => to.Reserved(results.id))
 * ```
 */
export const perform = <
  D extends AnyDefinition,
  const N extends StateName<D>,
  Branches extends PerformedBranches<D, N>,
  const C extends ConcurrencyOf<D, N> = ConcurrencyOf<D, N>
>(
  definition: D,
  state: N,
  branches: CheckedEach<Branches, CheckedActivities<Branches>> | BranchNeedingName<BranchContext<D, N>>,
  options?: ConcurrencyOptions<C>
): Split<
  D,
  N,
  PerformedEffects<Branches>,
  never,
  IfUndoable<Branches[keyof Branches], CompensationFailed>,
  Undoable<Branches>
> =>
  // The casts only remove and add type parameters, which have no run-time form.
  buildSplit(definition as never, state, branches as never, options) as never

type UntypedBranches = Readonly<Record<string, unknown>>

type UntypedSplit = Record<"journal" | "policy" | "undo", (cases: object, options?: object) => UntypedSplit>

interface UntypedDefinition {
  readonly graph: Graph
  split(state: string, branches: UntypedBranches, options?: object): UntypedSplit
}

const buildSplit = (
  definition: UntypedDefinition,
  state: string,
  branches: UntypedBranches,
  options?: object
): UntypedSplit => {
  const problems = branchProblems(branches).map((problem) => `state '${state}': ${problem}`)
  if (problems.length > 0) throw new WorkflowDefinitionError({ workflow: definition.graph.name, problems })
  const works = EffectRecord.map(branches, (branch) => findActivity(branch)?.work ?? branch)
  let split = definition.split(state, works, options)
  for (const [name, branch] of Object.entries(branches)) {
    const activity = findActivity(branch)
    if (activity !== undefined) split = addDeclarations(split, name, activity)
  }
  return split
}

const addDeclarations = (
  split: UntypedSplit,
  name: string,
  { policies, result, undo, undoOptions }: ActivityBranch
): UntypedSplit => {
  let declared = split.journal({ [name]: result })
  for (const policy of policies) declared = declared.policy({ [name]: policy })
  return undo === undefined ? declared : declared.undo({ [name]: undo }, undoOptions)
}

/** Repeats the compile-time checks that are specific to activities. `implement` checks the rest of the split. */
const branchProblems = (branches: UntypedBranches): ReadonlyArray<string> =>
  !Predicate.isObject(branches) || lacksInput(branches)
    ? ["a branch needs a name: write `{ name: activity.with(...) }`"]
    : Object.keys(branches)
        .filter((name) => lacksInput(branches[name]))
        .map((name) => `branch '${name}' has no input: add \`.with(({ payload }) => ...)\``)

const lacksInput = (value: unknown): boolean =>
  ["policy", "undo", "with"].every((method) => Predicate.hasProperty(value, method))
