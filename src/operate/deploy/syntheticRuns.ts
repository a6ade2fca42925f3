/**
 * Made-up runs of a published definition. Each has one part that varies, and blank data otherwise. So a problem of one part hides no
 * problem of another.
 */
import { Record, Result, Schema } from "effect"
import { defaultPriority } from "../../core/base/status.ts"
import { type Graph, streamedEvents } from "../../core/graph/Graph.ts"
import { schemaOf } from "../../core/graph/Store.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { codecsOf } from "../../durable/encoding/codecs.ts"
import type { LoadedRun, Step, Visit } from "../../durable/journal/Journal.ts"
import { type DeployedWorkflow, DryRun, type Obstacle, supportsVersion } from "../../durable/versions/DryRun.ts"
import type { AnyMigration } from "../../durable/versions/Migration.ts"
import { Migrations } from "../../durable/versions/Migrations.ts"
import { astOf } from "./astOf.ts"
import type { CompensatedWork, Published } from "./publishedDefinitions.ts"
import { examplesOf } from "./sampleValues.ts"

/** Part of a run. */
export interface PartName {
  readonly kind: "input" | "state" | "exit" | "signal" | "event" | "cell" | "step" | "branch" | "unfinished"
  /** Name of the state, the exit, the signal, the event or the store key. */
  readonly name: string
  /** Target of a step, or name of a branch. */
  readonly part?: string
}

/** Part of a run, and its way through the present code. */
export interface StoredPiece {
  readonly at: PartName
  readonly before: PayloadSchema
  /** Present schema of the same name, if there is one. */
  readonly now: PayloadSchema | undefined
  /** Whether a function of a migration receives the part. */
  readonly isConverted: boolean
  /** Whether a rollback reads the part. */
  readonly isUndone: boolean
  /** Whether the part is a signal that a branch has taken. */
  readonly isTaken?: boolean
  /** Hands a run with this stored text to the present code. */
  readonly rehearse: (text: string) => Pick<Obstacle, "error"> | undefined
}

/** Name of a state that accepts any payload. It is added to each version. */
const blank = "\0"

export class MadeUpRuns {
  private readonly published: Published
  private readonly served: DeployedWorkflow
  private readonly withInput: DryRun
  private readonly withoutInput: DryRun

  /** If no migration leads from the published definition, an empty one is added. It fails at the parts that need a function. */
  constructor(published: Published, served: DeployedWorkflow) {
    const { graph: from } = published
    // Only authors of migrations need their types, so the cast is safe.
    const empty = { from, to: served.graph, cases: {} } as AnyMigration
    this.published = published
    this.served = supportsVersion(served, from.version)
      ? served
      : { ...served, migrations: [...served.migrations, empty] }
    this.withInput = new DryRun(withBlank(this.served, true))
    this.withoutInput = new DryRun(withBlank(this.served, false))
  }

  get pieces(): ReadonlyArray<StoredPiece> {
    const { compensated, graph, kept, undone } = this.published
    const each = <A>(
      states: Readonly<Record<string, ReadonlyArray<A>>>,
      make: (state: string, one: A) => StoredPiece
    ) => Object.entries(states).flatMap(([state, all]) => all.map((one) => make(state, one)))
    const isUndone = (state: string, name: string) =>
      Record.has(compensated, state) && compensated[state]!.some((work) => work[0] === "branch" && work[1] === name)
    const onlyKept = Record.map(kept, (branches, state) => Object.keys(branches).filter((one) => !isUndone(state, one)))
    return [
      this.input(),
      ...graph.places.map(({ kind, name }) => this.place(kind, name)),
      ...graph.signals.map(({ name, payload }) => this.signal(name, payload)),
      ...streamedEvents(graph).map(({ name, payload }) => this.event(name, payload)),
      ...Object.entries(graph.cells).map(([name, cell]) => this.cell(name, schemaOf(cell))),
      ...each(undone, (state, target) => this.step(state, target)),
      ...each(onlyKept, (state, name) => this.work(state, ["branch", name], false)),
      ...each(compensated, (state, work) => this.work(state, work, true))
    ]
  }

  private input(): StoredPiece {
    const { graph } = this.published
    return {
      at: { kind: "input", name: graph.start },
      before: payloadOf(graph, graph.start)!,
      now: payloadOf(this.served.graph, this.served.graph.start),
      isConverted: this.migrations.some(({ cases }) => cases.input !== undefined),
      isUndone: false,
      rehearse: (input) => this.withInput.findObstacle(this.run({ input }))
    }
  }

  private place(kind: "state" | "exit", name: string): StoredPiece {
    return {
      at: { kind, name },
      before: payloadOf(this.published.graph, name)!,
      now: payloadOf(this.served.graph, name),
      isConverted: this.converts("states", name),
      isUndone: false,
      rehearse: (payload) =>
        kind === "exit"
          ? this.withoutInput.findObstacleForParent(this.visit(name, payload))
          : this.withoutInput.findObstacle(this.run({ visit: this.visit(name, payload) }))
    }
  }

  private signal(name: string, before: PayloadSchema): StoredPiece {
    return {
      at: { kind: "signal", name },
      before,
      now: this.served.graph.signals.find((signal) => signal.name === name)?.payload,
      isConverted: this.converts("signals", name),
      isUndone: false,
      rehearse: (payload) =>
        this.withoutInput.findObstacle(this.run({ inbox: [{ n: 0, run: 0, kind: "signal", name, payload, at: 0 }] }))
    }
  }

  private event(name: string, before: PayloadSchema): StoredPiece {
    const { graph } = this.served
    return {
      at: { kind: "event", name },
      before,
      now: streamedEvents(graph).find((event) => event.name === name)?.payload,
      isConverted: false,
      isUndone: false,
      rehearse: (payload) => {
        const read = Result.try(() => codecsOf(graph).event(name).decode(payload))
        return Result.isFailure(read) ? { error: read.failure } : undefined
      }
    }
  }

  private cell(name: string, before: PayloadSchema): StoredPiece {
    const { cells } = this.served.graph
    return {
      at: { kind: "cell", name },
      before,
      now: Object.hasOwn(cells, name) ? schemaOf(cells[name]!) : undefined,
      isConverted: this.converts("cells", name),
      isUndone: false,
      rehearse: (text) => this.withoutInput.findObstacle(this.run({ cells: { [name]: text } }))
    }
  }

  private step(state: string, target: string): StoredPiece {
    return {
      ...this.place("state", target),
      at: { kind: "step", name: state, part: target },
      isConverted: this.converts("states", target) || this.converts("undo", state),
      isUndone: true,
      rehearse: (value) => {
        const step: Step = { seq: 0, n: 0, undo: true, state, kind: "target", name: target, value }
        return this.withoutInput.findObstacle(this.run({}), [{ step, visit: this.visit(state, "null") }])
      }
    }
  }

  /** A branch, an item or unfinished work. The run is still in its state. */
  private work(state: string, [kind, name]: CompensatedWork, isUndone: boolean): StoredPiece {
    const { before, rehearse } = this.place("state", state)
    const payload = examplesOf(before, [astOf(before)]).find((text) => rehearse(text) === undefined)
    const visit = this.visit(state, payload ?? "null")
    // Without a readable payload, the state accepts any. But a function of a migration needs one: then only the state is reported.
    const isMasked = payload === undefined && this.converts("states", state)
    const rehearsal = payload === undefined ? new DryRun(withBlank(this.served, false, state)) : this.withoutInput
    const isDone = kind === "branch" && name !== undefined
    const signal = isDone ? this.published.signalled[state]?.[name] : undefined
    const work = this.served.graph.places.find((place) => place.name === this.placeAfter(visit))?.work
    return {
      at: { kind, name: state, ...(name ? { part: name } : {}) },
      before: (isDone ? this.published.kept[state]?.[name] : undefined) ?? Schema.Void,
      now: isDone ? work?.kept?.[name] : Schema.Void,
      isConverted: this.converts("undoBranches", state),
      isUndone,
      isTaken: signal !== undefined,
      rehearse: (text) => {
        const step: Step = { seq: 0, n: 0, undo: isUndone, state, ...storedWork([kind, name], text) }
        if (isMasked) return undefined
        const taken = signal === undefined ? [] : [{ signal, part: step }]
        return rehearsal.findObstacle(this.run({ visit, parts: [step] }), isUndone ? [{ step, visit }] : [], taken)
      }
    }
  }

  private placeAfter(visit: Visit): string {
    const { graph, migrations } = this.served
    const migrated = Result.try(() => new Migrations(graph, migrations, codecsOf(graph)).migrateVisit(visit))
    return Result.getOrElse(migrated, () => visit).place
  }

  private get migrations(): ReadonlyArray<AnyMigration> {
    return this.served.migrations.filter(({ from }) => from.version >= this.published.graph.version)
  }

  private converts(section: Exclude<keyof AnyMigration["cases"], "input">, name: string): boolean {
    return this.migrations.some(({ cases }) => Object.hasOwn(cases[section] ?? {}, name))
  }

  private visit(place: string, payload: string): Visit {
    return { seq: 0, place, payload, at: 0, version: this.published.graph.version }
  }

  private run(data: Partial<LoadedRun>): LoadedRun {
    const { name: workflow, version } = this.published.graph
    return { ...blankRun, workflow, version, visit: this.visit(blank, "null"), ...data }
  }
}

const blankRun: Omit<LoadedRun, "workflow" | "version" | "visit"> = {
  key: 0,
  id: "",
  origin: "",
  input: "null",
  startedAt: 0,
  deadline: undefined,
  compensationTimeout: undefined,
  caller: undefined,
  tags: {},
  queue: undefined,
  priority: defaultPriority,
  trace: undefined,
  status: "running",
  since: 0,
  wakeAt: undefined,
  waitsFor: [],
  notes: undefined,
  reason: undefined,
  isFirst: false,
  cells: {},
  parts: [],
  inbox: [],
  recoveries: 0
}

/** Returns work as the journal stores it. An item is stored together with its index. */
const storedWork = (
  [kind, name]: readonly [CompensatedWork[0], string | undefined],
  text: string
): Pick<Step, "kind" | "name" | "value"> => {
  if (name !== "") return { kind, name: name ?? "", value: kind === "branch" ? text : JSON.stringify(name ?? null) }
  return { kind: kind === "branch" ? "item" : kind, name: "0", value: JSON.stringify({ index: 0, value: text }) }
}

const payloadOf = ({ places }: Graph, name: string): PayloadSchema | undefined =>
  places.find((place) => place.name === name)?.payload

/** Adds the blank state to all versions. Without `hasInput`, it is also their start state. The state `open` accepts any payload. */
const withBlank = (
  { graph, migrations, specs }: DeployedWorkflow,
  hasInput: boolean,
  open?: string
): DeployedWorkflow => {
  const extend = (graph: Graph): Graph => ({
    ...graph,
    start: hasInput ? graph.start : blank,
    places: [
      ...graph.places.map((place) => (place.name === open ? { ...place, payload: Schema.Unknown } : place)),
      { kind: "state", name: blank, payload: Schema.Unknown, targets: [] }
    ]
  })
  return {
    graph: extend(graph),
    specs,
    migrations: migrations.map(({ cases, from, to }) => {
      const { input: _, ...others } = cases
      return { from: extend(from), to: extend(to), cases: hasInput ? cases : others }
    })
  }
}
