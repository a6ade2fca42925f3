/** Reads a whole run with the code that continues and undoes runs, and executes nothing. Both checks before a deploy use it. */

import { Effect } from "effect"
import { detectFormat } from "../../core/engine/idempotency/RunFormat.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import type { HandlerSpec } from "../../core/graph/HandlerSpec.ts"
import { readSignal } from "../encoding/acceptedSignals.ts"
import { type Codecs, codecsOf } from "../encoding/codecs.ts"
import type { LoadedRun, Part, Step, Visit } from "../journal/Journal.ts"
import { Reader, readExit } from "./CompatibilityCheck.ts"
import { type Ending, Parts } from "./completedParts.ts"
import type { AnyMigration } from "./Migration.ts"
import { Migrations } from "./Migrations.ts"

/** A definition that has to continue runs, with its migrations from older versions. A Layer has the same data. */
export interface Served {
  readonly graph: Graph
  readonly migrations: ReadonlyArray<AnyMigration>
  /** Handlers as data, by state; absent for a definition alone. */
  readonly specs?: ReadonlyMap<string, HandlerSpec> | undefined
}

/** Step that a rollback would undo, with the visit that it belongs to. */
export interface StepInVisit {
  readonly step: Step
  readonly visit: Visit | undefined
}

/** Signal that a branch of the present visit has taken. The journal has it only as the value of that branch. */
export interface TakenSignal {
  readonly signal: string
  readonly part: Part
}

/** Error of a run whose branch has taken a signal, if the present code lacks that branch. */
export class LostSignal extends Error {
  constructor({ part: { kind, name, state }, signal }: TakenSignal) {
    const branch = kind === "item" ? "An item" : `Branch '${name}'`
    super(
      `${branch} of state '${state}' has taken the signal '${signal}', which would be lost: keep the branch until its runs have left the state`
    )
  }
}

/** What a run could not do: continue, roll back, or take a signal that it has received. */
export interface Obstacle {
  readonly to: "continue" | "rollback" | "signal"
  readonly error: unknown
}

/** Returns the workflow that would take the runs of a version. If there is none, it returns another one of this name. */
export const servingOf = <A extends Served>(served: ReadonlyArray<A>, name: string, version: number): A | undefined => {
  const own = served.filter(({ graph }) => graph.name === name)
  return own.find((one) => serves(one, version)) ?? own[0]
}

/** Returns whether a workflow has a version, or a migration from it. */
export const serves = ({ graph, migrations }: Served, version: number): boolean =>
  graph.version === version || migrations.some(({ from }) => from.version === version)

export class Rehearsal {
  private readonly graph: Graph
  private readonly codecs: Codecs
  private readonly reader: Reader
  private readonly parts: Parts | undefined

  constructor({ graph, migrations: given, specs }: Served) {
    this.graph = graph
    this.codecs = codecsOf(graph)
    const migrations = new Migrations(graph, given, this.codecs, specs)
    this.reader = new Reader(graph, this.codecs, migrations)
    this.parts = specs && new Parts(specs, this.codecs, migrations, () => noEnding)
  }

  /** Returns the gravest obstacle of a run. Without handlers, its steps and taken signals are not read. */
  obstacleOf(
    loaded: LoadedRun,
    steps: ReadonlyArray<StepInVisit> = [],
    taken: ReadonlyArray<TakenSignal> = []
  ): Obstacle | undefined {
    let to: Obstacle["to"] = "continue"
    try {
      const { inbox, visit: present } = this.reader.decode(loaded).run
      to = "rollback"
      for (const { step, visit } of steps) this.parts?.check(step, visit, detectFormat(loaded.origin))
      to = "signal"
      for (const { kind, name, payload } of inbox) if (kind === "signal") readSignal(this.codecs.signal(name), payload)
      const lost = this.parts && taken.find((one) => this.loses(one, present, loaded))
      return lost && { to, error: new LostSignal(lost) }
    } catch (error) {
      return { to, error }
    }
  }

  /** Whether no branch would read a taken signal. A signal that no longer exists is not missed. */
  private loses({ part, signal }: TakenSignal, { place }: Visit, run: LoadedRun): boolean {
    const { places, signals } = this.graph
    const { kept = {} } = places.find(({ name }) => name === place)?.work ?? {}
    return signals.some(({ name }) => name === signal) && !Object.hasOwn(kept, keptNameOf(part, run))
  }

  /** Returns the obstacle of a caller that awaits a run with this last visit. */
  obstacleOfCaller(visit: Visit): Obstacle | undefined {
    try {
      if (readExit(this.graph, this.codecs, visit) !== undefined) return undefined
      return { to: "continue", error: new Error(`The exit '${visit.place}' no longer exists`) }
    } catch (error) {
      return { to: "continue", error }
    }
  }
}

/** Returns the name under which a state has the schema of a branch. In runs that store no items, an item is a branch named by its index. */
export const keptNameOf = ({ kind, name }: Part, { origin }: LoadedRun): string =>
  kind === "item" || (!detectFormat(origin).storesItems && /^\d+$/.test(name)) ? "" : name

const noEnding: Ending = { undo: () => Effect.void, order: () => Effect.succeed(false), terminate: () => Effect.void }
