/** Reads a whole run with the code that continues and undoes runs, and executes nothing. Both checks before a deploy use it. */
import { Effect } from "effect"
import type { Graph } from "../../core/graph/Graph.ts"
import type { Spec } from "../../core/graph/Spec.ts"
import { type Codecs, codecsOf } from "../encoding/codecs.ts"
import type { LoadedRun, Step, Visit } from "../journal/Journal.ts"
import { type Ending, Parts } from "./completedParts.ts"
import type { AnyMigration } from "./Migration.ts"
import { Migrations } from "./Migrations.ts"
import { Reader, readExit } from "./Reader.ts"

/** A definition that has to continue runs, with its migrations from older versions. A Layer has the same data. */
export interface Served {
  readonly graph: Graph
  readonly migrations: ReadonlyArray<AnyMigration>
  /** Handlers as data, by state; absent for a definition alone. */
  readonly specs?: ReadonlyMap<string, Spec> | undefined
}

/** Step that a rollback would undo, with the visit that it belongs to. */
export interface StepInVisit {
  readonly step: Step
  readonly visit: Visit | undefined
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
    const migrations = new Migrations(graph, given, this.codecs)
    this.reader = new Reader(graph, this.codecs, migrations)
    this.parts = specs && new Parts(specs, this.codecs, migrations, () => noEnding)
  }

  /** Returns the gravest obstacle of a run. Without handlers, its steps are not read. */
  obstacleOf(loaded: LoadedRun, steps: ReadonlyArray<StepInVisit> = []): Obstacle | undefined {
    let to: Obstacle["to"] = "continue"
    try {
      const { inbox } = this.reader.decode(loaded).run
      to = "rollback"
      for (const { step, visit } of steps) this.parts?.check(step, visit)
      to = "signal"
      for (const { kind, name, payload } of inbox) if (kind === "signal") this.codecs.signal(name).decode(payload)
      return undefined
    } catch (error) {
      return { to, error }
    }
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

const noEnding: Ending = { undo: () => Effect.void, terminate: () => Effect.void }
