/** Paths through a workflow, from an entry to an exit. */
import { WorkflowDefinitionError } from "../core/base/Errors.ts"
import type { Workflow } from "../core/builder/Implementation.ts"
import { type Graph, targetsOf } from "../core/graph/Graph.ts"
import type { AnyDefinition, EntryName, ExitName, StateName } from "../core/types/Table.ts"

/** Path through a workflow: its states in order, then the exit, if the definition has any. */
export type Path<D extends AnyDefinition> = [ExitName<D>] extends [never]
  ? ReadonlyArray<StateName<D>>
  : readonly [...ReadonlyArray<StateName<D>>, ExitName<D>]

/** Options of `paths`. */
export interface PathOptions<D extends AnyDefinition> {
  /** States at which a path may begin, in this order. Default: only the start. */
  readonly entries?: ReadonlyArray<EntryName<D>> | undefined
  /** Largest number of steps in a state in one path, at least 1. Default: 1. */
  readonly visits?: number | undefined
  /**
   * Whether paths may use the transitions that `.fallback` declares. Every state has these transitions, always by the same policy.
   * Default: `false`.
   */
  readonly fallback?: boolean | undefined
}

type DefinitionOf<W> = W extends AnyDefinition ? W : W extends Workflow<infer D, infer _E, infer _R> ? D : AnyDefinition

/**
 * Returns every path through a workflow, or through its definition alone, from an entry to an exit. So each path can have a test. Without
 * exits, a path ends when each possible target has been entered `visits` times.
 *
 * Paths are generated one at a time, depth first, in the order of `entries` and of the declared targets. Their number grows exponentially
 * with `visits` and with the number of states that have several targets. The time from one path to the next grows only with its length
 * times the number of edges. The search never follows a way from which it cannot reach an exit. Throws a `WorkflowDefinitionError` if an
 * option is invalid.
 *
 * ```ts
 * import { it } from "@effect/vitest"
 * import { Effect, Schema } from "effect"
 * import { Workflow } from "sluice"
 * import * as Testing from "sluice/testing"
 *
 * class Purchase extends Workflow.define("Purchase")
 *   .state("Review", Schema.Int, ["Charge", "Declined"])
 *   .state("Charge", Schema.Int, ["Paid", "Declined"])
 *   .exit("Paid", Schema.String)
 *   .exit("Declined", Schema.Void)
 *   .start("Review") {}
 *
 * const purchase = Purchase.implement({
 *   Review: ({ payload, to }) => (payload < 1000 ? to.Charge(payload) : to.Declined()),
 *   Charge: ({ payload, to }) => (payload > 0 ? to.Paid("r-1") : to.Declined())
 * })
 *
 * const along = (path: Testing.Path<typeof Purchase>) => ({
 *   Review: ({ to }: Workflow.Context<typeof Purchase, "Review">) =>
 *     path.includes("Charge") ? to.Charge(1) : to.Declined(),
 *   Charge: ({ to }: Workflow.Context<typeof Purchase, "Charge">) =>
 *     path.includes("Paid") ? to.Paid("r-1") : to.Declined()
 * })
 *
 * for (const path of Testing.paths(Purchase)) {
 *   it.effect(path.join(" → "), () =>
 *     Effect.map(Testing.run(purchase, 1, { stubs: along(path) }), (report) => Testing.assertReport(report, { path }))
 *   )
 * }
 * ```
 */
export const paths = <W extends { readonly graph: Graph }>(
  workflow: W,
  options: PathOptions<DefinitionOf<W>> = {}
): Iterable<Path<DefinitionOf<W>>> => {
  const { graph } = workflow
  const { entries = [graph.start], fallback = false, visits = 1 } = options
  const problems = [
    ...(Number.isInteger(visits) && visits >= 1 ? [] : [`visits must be a whole number of at least 1, not ${visits}`]),
    ...entries
      .filter((entry) => !graph.entries.includes(entry))
      .map((entry) => `a path cannot begin at '${entry}', which is not an entry`)
  ]
  if (problems.length > 0) throw new WorkflowDefinitionError({ workflow: graph.name, problems })
  const walk = new Walk(targetsByName(graph, fallback), visits)
  // The names come from the graph of the definition. A path ends at an exit if the definition has one.
  return { [Symbol.iterator]: () => walk.from(entries) as Generator<never> }
}

type TargetsByName = ReadonlyMap<string, ReadonlyArray<string>>

/** Returns the targets of each state and exit. An exit has none. */
const targetsByName = (graph: Graph, withFallback: boolean): TargetsByName =>
  new Map(
    graph.places.map((place) => [place.name, targetsOf(withFallback ? graph : { ...graph, fallback: [] }, place)])
  )

class Walk {
  private readonly targets: TargetsByName
  private readonly visits: number
  private readonly hasExits: boolean

  constructor(targets: TargetsByName, visits: number) {
    this.targets = targets
    this.visits = visits
    this.hasExits = [...targets.values()].some((names) => names.length === 0)
  }

  /** Walks the tree of paths with its own stack. A path can be longer than the call stack of the engine. */
  *from(entries: ReadonlyArray<string>): Generator<ReadonlyArray<string>> {
    const path: Array<string> = []
    const visited = new Map<string, number>()
    const open = [entries.values()]
    let way: Array<string> = []
    while (open.length > 0) {
      const { done, value: name } = open.at(-1)!.next()
      if (done) {
        open.pop()
        const left = path.pop()
        if (left !== undefined) visited.set(left, visited.get(left)! - 1)
        continue
      }
      if (this.targetsOf(name).length === 0) {
        yield [...path, name]
        continue
      }
      // A way to an exit stays valid while the walk follows it, and while the walk goes back along it.
      if (this.hasExits && way.at(-1) !== name) way = this.wayOut(name, visited)
      if (this.hasExits ? way.pop() === undefined : !this.isFree(name, visited)) continue
      path.push(name)
      visited.set(name, (visited.get(name) ?? 0) + 1)
      const targets = this.targetsOf(name)
      if (!this.hasExits && !targets.some((target) => this.isFree(target, visited))) yield [...path]
      open.push(targets.values())
    }
  }

  /** Returns whether a path may visit a state again. */
  private isFree(name: string, visited: ReadonlyMap<string, number>): boolean {
    return (visited.get(name) ?? 0) < this.visits
  }

  /** Returns the shortest way from a state to an exit, in reverse order. It is empty if every way visits some state too often. */
  private wayOut(state: string, visited: ReadonlyMap<string, number>): Array<string> {
    const isFree = (name: string) => this.isFree(name, visited)
    const before = new Map<string, string | undefined>(isFree(state) ? [[state, undefined]] : [])
    for (const [name] of before) {
      const targets = this.targetsOf(name)
      if (targets.length === 0) return [...backwards(name, before)]
      for (const target of targets) if (isFree(target) && !before.has(target)) before.set(target, name)
    }
    return []
  }

  private targetsOf(name: string): ReadonlyArray<string> {
    return this.targets.get(name) ?? []
  }
}

const backwards = function* (last: string, before: ReadonlyMap<string, string | undefined>): Generator<string> {
  for (let name: string | undefined = last; name !== undefined; name = before.get(name)) yield name
}
