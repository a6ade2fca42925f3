/**
 * Parts that earlier processes have left in the present visit of a run: completed branches and unfinished work. A process that restarts the
 * visit continues with the parts that it needs again. It undoes the others.
 */

import { firstGeneration, type Named, type WorkId } from "../../../core/engine/idempotency/idempotencyKeys.ts"
import type { CompletedBranch, CompletedStep } from "../../../core/engine/model.ts"
import { isFallback } from "../../encoding/storedBranches.ts"
import type { Part, PartKey } from "../../journal/Journal.ts"

export class RecoveredParts {
  /** Completed branches, by generation, until their values are needed. */
  private readonly done = new Map<string, Part>()
  /** Unfinished work, called runs, and work whose result was refused or has led to no transition. The first equal step that starts again continues each of them. */
  private readonly begun = new Set<CompletedStep>()
  /** Steps of callees that were added to `begun`, by the name of their branch. */
  private readonly called = new Map<string, ReadonlyArray<CompletedStep>>()
  /** Generations that have started again. */
  private readonly again = new Set<string>()
  /** Numbers of the steps that a callee in memory was about to undo, and of the calls of runs that have failed. */
  readonly cutOff = new Set<number>()

  addDone(branch: Part, generation: WorkId): void {
    this.done.set(nameOfGeneration(generation), branch)
  }

  addBegun(step: CompletedStep): void {
    this.begun.add(step)
    const name = step.undo.kind === "run" ? step.generation?.branch?.name : undefined
    if (name !== undefined) this.called.set(name, [...(this.called.get(name) ?? []), step])
  }

  /** Returns the unfinished work of a branch. */
  unfinishedOf({ name }: Named): ReadonlyArray<CompletedStep> {
    return [...this.begun].filter(
      ({ generation, undo }) => undo.kind === "unfinished" && generation?.branch?.name === name
    )
  }

  get isEmpty(): boolean {
    return this.done.size + this.begun.size === 0
  }

  beginGeneration(generation: WorkId | undefined): void {
    // Most visits have no recovered parts, and it takes time to build the name of an item.
    if (!this.isEmpty) this.again.add(nameOfGeneration(generation))
  }

  /** Removes and returns the completed part of a branch's generation. A later attempt of the branch executes it again. */
  takeDone(generation: WorkId | undefined, of: "work" | "catch"): Part | undefined {
    if (this.done.size === 0) return undefined
    const name = nameOfGeneration(generation)
    const part = this.done.get(name)
    if (part === undefined || isFallback(part) !== (of === "catch")) return undefined
    this.done.delete(name)
    return part
  }

  hasDone(generation: WorkId | undefined): boolean {
    return this.done.size > 0 && this.done.has(nameOfGeneration(generation))
  }

  /** Removes and returns the completed parts that have a compensation: those of one branch, or of all. */
  takeToUndo(branch: Named | undefined): ReadonlyArray<Part> {
    const parts = [...this.done].filter(([, { name, undo }]) => undo && (branch === undefined || name === branch.name))
    for (const [generation] of parts) this.done.delete(generation)
    return parts.map(([, part]) => part)
  }

  /** Removes and returns the unfinished step that is equal to a step about to start. */
  takeBegun(step: CompletedStep): CompletedStep | undefined {
    return this.takeNamed(workOf(step))
  }

  /** Removes and returns the step of a branch whose value was refused, or of a target that has led to no transition. */
  takeResult(kind: "branch" | "target", generation: WorkId | undefined): CompletedStep | undefined {
    return this.begun.size === 0 ? undefined : this.takeNamed(`${kind} ${nameOfGeneration(generation)}`)
  }

  named(name: string): CompletedStep | undefined {
    for (const step of this.begun) if (workOf(step) === name) return step
    return undefined
  }

  takeNamed(name: string): CompletedStep | undefined {
    const step = this.named(name)
    if (step !== undefined) this.begun.delete(step)
    return step
  }

  /** Removes and returns the steps of a branch's callee: the call of a durable run, or the steps of a callee in memory. */
  takeCalled({ name }: Named, isWanted: (step: CompletedStep) => boolean = () => true): ReadonlyArray<CompletedStep> {
    return this.called.get(name)?.filter((step) => isWanted(step) && this.begun.delete(step)) ?? []
  }

  /** Forgets a step that was undone. */
  forget(step: CompletedStep): void {
    for (const begun of this.begun) if (begun === step) this.begun.delete(begun)
    if (step.undo.kind === "run") this.cutOff.delete(step.storedAs!.n)
  }

  /** Id of the run that a branch, or the state itself, had called. */
  calleeOf(branch: Named | undefined): string | undefined {
    const called = [...this.begun].find(
      ({ generation, undo }) => undo.callee !== undefined && generation?.branch?.name === branch?.name
    )
    return called && nameOf(called)
  }

  /** Generation of the state in which a branch had begun. */
  stateOf({ name }: Named): number | undefined {
    for (const step of this.begun)
      if (step.generation?.branch?.name === name && !isOfCallee(step)) return step.generation.state
    return undefined
  }

  get doneBranches(): ReadonlyArray<string> {
    return Array.from(this.done.values(), ({ name }) => name)
  }

  get branches(): ReadonlyArray<string> {
    const begun = [...this.begun].flatMap(({ generation }) => generation?.branch?.name ?? [])
    return [...this.doneBranches, ...begun]
  }

  /** Unfinished steps that no new step has continued. */
  get abandoned(): ReadonlyArray<CompletedStep> {
    return [...this.begun].filter(
      ({ generation, undo }) => undo.kind !== "unfinished" || !this.again.has(nameOfGeneration(generation))
    )
  }

  /** Completed branches that have a compensation and have not started again. */
  get unasked(): ReadonlyArray<PartKey> {
    return [...this.done].flatMap(([generation, part]) => (part.undo && !this.again.has(generation) ? part : []))
  }
}

/** Whether a step is one of a callee in memory. */
export const isOfCallee = ({ undo }: CompletedStep): boolean => undo.kind === "run" && undo.callee === undefined

const nameOf = ({ produced }: CompletedStep): string | undefined => (produced as CompletedBranch).named?.name

export const nameOfGeneration = ({ branch, call, number }: WorkId = firstGeneration): string =>
  JSON.stringify([branch?.name, call, number])

/** Returns a name that distinguishes steps: the id of a called run, or the kind and the generation of other work. */
export const workOf = (step: CompletedStep): string =>
  step.undo.kind === "run" ? nameOf(step)! : `${step.undo.kind} ${nameOfGeneration(step.generation)}`
