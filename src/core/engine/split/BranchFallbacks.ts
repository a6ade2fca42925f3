/** Values that a catch gives to a stored branch. The catch may have paid in another way, so a restart must not execute the work again. */
import { Effect, Exit, Option } from "effect"
import type { AnyEffect } from "../../graph/HandlerSpec.ts"
import { isUsable, tapEffect } from "../handlerResult.ts"
import type { JournalWaits, PartJournal, Visit } from "../model.ts"
import type { EffectfulWork } from "../policies.ts"
import { withinPolicies } from "./branchPolicies.ts"
import type { Branch } from "./branchSources.ts"
import type { UnfinishedAttempts } from "./UnfinishedAttempts.ts"

export class Fallbacks {
  private readonly parts: PartJournal
  private readonly waits: JournalWaits
  /** Whether a catch has done work whose value is not stored, so that a restart would repeat it. */
  hasUnstored = false

  constructor(parts: PartJournal, waits: JournalWaits) {
    this.parts = parts
    this.waits = waits
  }

  /** Returns the value that a catch has given to a branch before the restart; `undefined` if there is none. */
  stored({ kind, named }: Branch, { frame, runtime: run }: Visit): AnyEffect | undefined {
    if (!kind.isStored) return undefined
    try {
      const known = this.parts.fallbackOf(named, frame)
      if (Option.isNone(known)) return undefined
      run.stream?.reuse(frame, named, known.value.key)
      this.waits.notes.resetForBranchRetry(named.name, kind.policies.length + 1)
      return Exit.succeed(known.value.value)
    } catch (defect) {
      return Exit.die(defect)
    }
  }

  private readonly noteUnstored = (): void => {
    this.hasUnstored = true
  }

  /** Executes the work of a branch within its policies. If they end with the value of a catch, it is written before it counts. */
  storing(branch: Branch, visit: Visit, work: EffectfulWork, unfinished: UnfinishedAttempts | undefined): AnyEffect {
    const { kind, named, original: label = branch.label } = branch
    const { frame, node, payload, runtime: run } = visit
    if (!kind.policies.some(({ _tag }) => _tag.startsWith("catch")))
      return withinPolicies(branch, visit, work, unfinished)
    if (!kind.isStored)
      return withinPolicies(branch, visit, work, unfinished, kind.calls ? this.noteUnstored : undefined)
    // A policy around the catch may discard its value, and start the work again.
    const caught = new Set<unknown>()
    const own: EffectfulWork = (visit) => tapEffect(work(visit), (value) => void caught.delete(value))
    const result = withinPolicies(branch, visit, own, unfinished, (value) => caught.add(value))
    return Effect.uninterruptibleMask((restore) =>
      Effect.tap(restore(result), (value) =>
        caught.has(value) && isUsable(value)
          ? this.parts.writeFallback(
              node.name,
              { named, value, payload, label },
              run.keys.currentGeneration(named, frame)
            )
          : Effect.void
      )
    )
  }
}
