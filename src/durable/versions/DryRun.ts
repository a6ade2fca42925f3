/**
 * Tests whether new code could continue and roll back a stored run, by decoding the run as a worker would but executing
 * nothing. Pre-deploy checks use this.
 */

import { Effect } from "effect"
import { detectFormat } from "../../core/engine/idempotency/RunFormat.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import type { HandlerSpec } from "../../core/graph/HandlerSpec.ts"
import { type Codecs, codecsOf } from "../encoding/codecs.ts"
import type { Journal, LoadedRun, Part, Step, Visit } from "../journal/Journal.ts"
import type { JournalEffect } from "../records/declareRecord.ts"
import { CompatibilityCheck, readExit } from "./CompatibilityCheck.ts"
import { type ChildControl, CompletedParts } from "./completedParts.ts"
import type { AnyMigration } from "./Migration.ts"
import { Migrations } from "./Migrations.ts"

/** A workflow definition to check runs against, with its migrations from older versions. */
export interface DeployedWorkflow {
  readonly graph: Graph
  readonly migrations: ReadonlyArray<AnyMigration>
  /** Describes each state's handler. Absent if only the definition is available. */
  readonly specs?: ReadonlyMap<string, HandlerSpec> | undefined
}

export interface StepInVisit {
  readonly step: Step
  readonly visit: Visit | undefined
}

/**
 * A signal that a branch of the current state has consumed. The journal stores the signal only as that branch's result.
 */
export interface TakenSignal {
  readonly signal: string
  readonly part: Part
}

/** Reported if the new code removes a branch that has already consumed a signal, which would lose the signal. */
export class LostSignal extends Error {
  constructor({ part: { kind, name, state }, signal }: TakenSignal) {
    const branch = kind === "item" ? "An item" : `Branch '${name}'`
    super(
      `${branch} of state '${state}' has consumed the signal '${signal}', which would be lost: keep the branch until its runs have left the state`
    )
  }
}

/**
 * Something that a run could not do under the new code: continue, roll back, or decode a signal that it has received.
 */
export interface Obstacle {
  readonly to: "continue" | "rollback" | "signal"
  readonly error: unknown
}

/** Returns the workflow that would execute runs of this version, or failing that, any workflow with this name. */
export const findWorkflowFor = <A extends DeployedWorkflow>(
  workflows: ReadonlyArray<A>,
  name: string,
  version: number
): A | undefined => {
  const candidates = workflows.filter(({ graph }) => graph.name === name)
  return candidates.find((candidate) => supportsVersion(candidate, version)) ?? candidates[0]
}

export const supportsVersion = ({ graph, migrations }: DeployedWorkflow, version: number): boolean =>
  graph.version === version || migrations.some(({ from }) => from.version === version)

export class DryRun {
  private readonly graph: Graph
  private readonly codecs: Codecs
  private readonly migrations: Migrations
  private readonly reader: CompatibilityCheck
  private readonly parts: CompletedParts | undefined

  constructor({ graph, migrations: migrationList, specs }: DeployedWorkflow) {
    this.graph = graph
    this.codecs = codecsOf(graph)
    const migrations = new Migrations(graph, migrationList, this.codecs, specs)
    this.migrations = migrations
    this.reader = new CompatibilityCheck(graph, this.codecs, migrations)
    this.parts = specs && new CompletedParts(specs, this.codecs, migrations, () => noEnding)
  }

  /** Makes this check see the fields that were renamed within a version, as a starting worker would. */
  loadRenames(journal: Journal): JournalEffect<unknown> {
    return this.migrations.renames.load(journal, this.graph)
  }

  /**
   * Returns the most serious problem that the run would have under the new code. Completed steps and consumed signals
   * are only checked if the workflow's handlers are available.
   */
  findObstacle(
    loaded: LoadedRun,
    steps: ReadonlyArray<StepInVisit> = [],
    taken: ReadonlyArray<TakenSignal> = []
  ): Obstacle | undefined {
    let to: Obstacle["to"] = "continue"
    try {
      const { inbox, visit: currentVisit } = this.reader.decode(loaded).run
      to = "rollback"
      for (const { step, visit } of steps) this.parts?.check(step, visit, detectFormat(loaded.origin))
      to = "signal"
      for (const message of inbox) if (message.kind === "signal") this.migrations.decodeSignal(message)
      const lost = this.parts && taken.find((candidate) => this.wouldLoseSignal(candidate, currentVisit, loaded))
      return lost && { to, error: new LostSignal(lost) }
    } catch (error) {
      return { to, error }
    }
  }

  /**
   * Whether a signal that a branch has consumed would be lost, because no branch in the new code reads it. Returns
   * false if the new definition no longer declares the signal.
   */
  private wouldLoseSignal({ part, signal }: TakenSignal, { place }: Visit, run: LoadedRun): boolean {
    const { places, signals } = this.graph
    const { kept = {} } = places.find(({ name }) => name === place)?.work ?? {}
    return signals.some(({ name }) => name === signal) && !Object.hasOwn(kept, branchSchemaKey(part, run))
  }

  /** Returns the problem that a parent would have in reading the outcome of a child that has ended. */
  findObstacleForParent(child: Pick<LoadedRun, "id" | "visit">): Obstacle | undefined {
    try {
      if (readExit(this.graph, this.codecs, this.migrations, child) !== undefined) return undefined
      return { to: "continue", error: new Error(`The exit '${child.visit.place}' no longer exists`) }
    } catch (error) {
      return { to: "continue", error }
    }
  }
}

/**
 * Returns the key of a branch's schema in `GraphWork.kept`. The key for a `forEach` item is the empty string. Older
 * runs store items as branches with numeric names, so those get the empty string too.
 */
export const branchSchemaKey = ({ kind, name }: Part, { origin }: LoadedRun): string =>
  kind === "item" || (!detectFormat(origin).storesItems && /^\d+$/.test(name)) ? "" : name

const noEnding: ChildControl = {
  undo: () => Effect.void,
  cancel: () => Effect.succeed(false),
  terminate: () => Effect.void
}
