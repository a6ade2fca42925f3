/**
 * The stored results that every later attempt of the state reuses, so that `.retry` after `.join` repeats only the branches
 * that have none. Their store changes are already written, and would otherwise count twice.
 */
import type { Named } from "../../../core/engine/names/idempotencyKeys.ts"
import type { Node } from "../../../core/engine/visit/Visit.ts"
import { branchSpec } from "../../../core/graph/branchSpecs.ts"
import type { HandlerSpec } from "../../../core/graph/HandlerSpec.ts"
import { isFallback } from "../../encoding/storedBranches.ts"
import type { Part } from "../../journal/Journal.ts"

export class ReusableResults {
  /** By branch name, in the order of completion. */
  private readonly parts = new Map<string, Part>()

  /** A failed attempt undoes a result that has an undo. Signals and children keep their results in their own ways. */
  static accepts({ name, undo }: Part, spec: HandlerSpec | undefined, node: Node | undefined): boolean {
    if (undo || !node?.mayRepeat) return false
    const branch = branchSpec(spec?.work, name)
    return branch?.journal !== undefined && typeof branch.each === "function"
  }

  add(part: Part): void {
    this.parts.set(part.name, part)
  }

  has({ name }: Named): boolean {
    return this.parts.has(name)
  }

  find(branch: Named | undefined, source: "work" | "catch"): Part | undefined {
    const part = branch && this.parts.get(branch.name)
    return part !== undefined && isFallback(part) === (source === "catch") ? part : undefined
  }

  get branches(): Iterable<string> {
    return this.parts.keys()
  }
}
