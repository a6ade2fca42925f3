/**
 * Builds fake stored runs of a published definition, to test whether new code can load them. Each fake run holds sample
 * data in just one element, such as a payload or a signal, and is otherwise blank, so that one problem cannot mask
 * another.
 */
import { Record, Result, Schema, Struct } from "effect"
import { defaultPriority } from "../../core/base/status.ts"
import { type Graph, streamedEvents } from "../../core/graph/Graph.ts"
import { schemaOf } from "../../core/graph/Store.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { codecsOf } from "../../durable/encoding/codecs.ts"
import type { LoadedRun, Message, Step, Visit } from "../../durable/journal/Journal.ts"
import type { Entries } from "../../durable/journal/runEntries.ts"
import { targetsUndoneByKey } from "../../durable/versions/completedParts.ts"
import { type DeployedWorkflow, DryRun, type Obstacle, supportsVersion } from "../../durable/versions/DryRun.ts"
import type { AnyMigration } from "../../durable/versions/Migration.ts"
import { Migrations } from "../../durable/versions/Migrations.ts"
import { findConvertedKeys, sampleStores } from "./convertedStoreKeys.ts"
import { type CompensatedWork, type OmittedDetails, omittedDetails, type Published } from "./publishedDefinitions.ts"
import { samplesOf } from "./ruledSamples.ts"

/**
 * Identifies one element of a stored run, such as the payload of a state. The kind `cell` is a store key, and `step` is
 * a completed step that can be undone.
 */
export interface ElementId {
  readonly kind: "input" | "state" | "exit" | "signal" | "event" | "cell" | "step" | "branch" | "unfinished"
  readonly name: string
  /** The state that a completed step led to, or the name of a branch. */
  readonly part?: string
}

/**
 * One kind of data that a run stores, such as a state's payload, with its old schema (`before`) and a way to test it
 * against the new code.
 */
export interface StoredElement extends OmittedDetails {
  readonly at: ElementId
  readonly before: PayloadSchema
  /** The new code's schema for this data, or `undefined` if the new code no longer declares the data. */
  readonly now: PayloadSchema | undefined
  /** Whether a migration has a function that converts this data. */
  readonly isConverted: boolean
  /**
   * Whether this data belongs to a step or branch that has a compensation. If so, a rollback must be able to read the
   * data.
   */
  readonly isCompensated: boolean
  /** Whether this data is the payload of a signal that a waiting branch has already consumed. */
  readonly isConsumedSignal?: boolean
  /** Whether this is unfinished work of a removed state, whose completed work a migration undoes. */
  readonly isRetired?: boolean
  /**
   * Tests whether the new code can load a fake run in which this data is the JSON `text`. Returns the error, or
   * `undefined` if the run could continue.
   */
  readonly tryLoad: (text: string) => Pick<Obstacle, "error"> | undefined
  /** Returns everything that the migrations make of the JSON `text`, and throws if they fail. */
  readonly migrate?: ((text: string) => unknown) | undefined
}

/**
 * The name of a dummy state that accepts any payload. A fake run is put in this state when the test is about other
 * data, such as a signal.
 */
const dummyState = "\0"

type WholeRunCase = "input" | "store"

const noDetails: OmittedDetails = { rules: undefined, decodedTypes: {} }

export class SyntheticRuns {
  private readonly published: Published
  private readonly deployed: DeployedWorkflow
  private readonly chain: Migrations
  private readonly withInput: DryRun
  private readonly withoutInput: DryRun
  private readonly withStore: DryRun
  /** A sample of each old store value that a migration's `store` function reads or replaces. */
  private readonly convertedStore: Entries
  /** The store keys, old and new, that such a function reads or returns. */
  readonly convertedKeys: ReadonlySet<string>

  /**
   * Adds an empty migration from the published version if the application has no such migration. An empty migration
   * converts nothing, so loading a run fails for exactly the data that needs converting.
   */
  constructor(published: Published, deployed: DeployedWorkflow) {
    const { graph: from } = published
    // The cast is safe because a migration's type parameters are only used to type-check the user's code.
    const emptyMigration = { from, to: deployed.graph, cases: {} } as AnyMigration
    this.published = published
    this.deployed = supportsVersion(deployed, from.version)
      ? deployed
      : { ...deployed, migrations: [...deployed.migrations, emptyMigration] }
    this.chain = new Migrations(deployed.graph, this.deployed.migrations, codecsOf(deployed.graph))
    // A `store` function is tested with the store's keys. If there are none, it is tested with the input.
    const hasStore = !Record.isEmptyReadonlyRecord(from.cells)
    this.withInput = new DryRun(withDummyState(this.deployed, hasStore ? ["input"] : ["input", "store"]))
    this.withoutInput = new DryRun(withDummyState(this.deployed, []))
    this.withStore = new DryRun(withDummyState(this.deployed, ["store"]))
    const stores = this.chain.convertsStore(from.version) ? sampleStores(published) : []
    const { keys, store } = findConvertedKeys(this.chain, from, stores)
    this.convertedKeys = keys
    this.convertedStore = Record.filter(store, (_, key) => keys.has(key))
  }

  get elements(): ReadonlyArray<StoredElement> {
    const { compensated, graph, kept, undone } = this.published
    const flatMapByState = <A>(
      states: Readonly<Record<string, ReadonlyArray<A>>>,
      make: (state: string, entry: A) => StoredElement
    ) => Object.entries(states).flatMap(([state, entries]) => entries.map((entry) => make(state, entry)))
    const isCompensated = (state: string, name: string) =>
      Record.has(compensated, state) && compensated[state]!.some((work) => work[0] === "branch" && work[1] === name)
    const uncompensatedBranches = Record.map(kept, (branches, state) =>
      Object.keys(branches).filter((branch) => !isCompensated(state, branch))
    )
    return [
      this.inputElement(),
      ...graph.places.map(({ kind, name }) => this.placeElement(kind, name)),
      ...graph.signals.map(({ name, payload }) => this.signalElement(name, payload)),
      ...streamedEvents(graph).map(({ name, payload }) => this.eventElement(name, payload)),
      ...Object.entries(graph.cells).map(([name, declaration]) => this.storeElement(name, schemaOf(declaration))),
      ...flatMapByState(undone, (state, target) => this.stepElement(state, target)),
      ...flatMapByState(uncompensatedBranches, (state, name) => this.workElement(state, ["branch", name], false)),
      ...flatMapByState(compensated, (state, work) => this.workElement(state, work, true))
    ]
  }

  private inputElement(): StoredElement {
    const { graph } = this.published
    return {
      at: { kind: "input", name: graph.start },
      before: payloadOf(graph, graph.start)!,
      ...omittedDetails(this.published, "payload", graph.start),
      now: payloadOf(this.deployed.graph, this.deployed.graph.start),
      isConverted: this.migrations.some(({ cases }) => cases.input !== undefined),
      isCompensated: false,
      tryLoad: (input) => this.withInput.findObstacle(this.makeRun({ input })),
      migrate: (input) => this.chain.migrateInput({ version: graph.version, input, cells: {} })
    }
  }

  private placeElement(kind: "state" | "exit", name: string): StoredElement {
    return {
      at: { kind, name },
      before: payloadOf(this.published.graph, name)!,
      ...omittedDetails(this.published, "payload", name),
      now: payloadOf(this.deployed.graph, name),
      isConverted: this.converts("states", name),
      isCompensated: false,
      tryLoad: (payload) =>
        kind === "exit"
          ? this.withoutInput.findObstacleForParent({ id: "", visit: this.makeVisit(name, payload) })
          : this.withoutInput.findObstacle(this.makeRun({ visit: this.makeVisit(name, payload) })),
      migrate: (payload) => this.chain.migrateVisit(this.makeVisit(name, payload))
    }
  }

  private signalElement(name: string, before: PayloadSchema): StoredElement {
    const toMessage = (payload: string): Message => ({ n: 0, run: 0, kind: "signal", name, payload, at: 0 })
    return {
      at: { kind: "signal", name },
      before,
      ...omittedDetails(this.published, "signal", name),
      now: this.deployed.graph.signals.find((signal) => signal.name === name)?.payload,
      isConverted: this.converts("signals", name),
      isCompensated: false,
      tryLoad: (payload) => this.withoutInput.findObstacle(this.makeRun({ inbox: [toMessage(payload)] })),
      migrate: (payload) => this.chain.migrateMessage(toMessage(payload))
    }
  }

  private eventElement(name: string, before: PayloadSchema): StoredElement {
    const { graph } = this.deployed
    return {
      at: { kind: "event", name },
      before,
      ...omittedDetails(this.published, "event", name),
      now: streamedEvents(graph).find((event) => event.name === name)?.payload,
      isConverted: false,
      isCompensated: false,
      tryLoad: (payload) => {
        const decoded = Result.try(() => codecsOf(graph).event(name).decode(payload))
        return Result.isFailure(decoded) ? { error: decoded.failure } : undefined
      }
    }
  }

  private storeElement(name: string, before: PayloadSchema): StoredElement {
    const { cells } = this.deployed.graph
    const isConverted = this.convertedKeys.has(name)
    const storeWith = (text: string) => ({ ...(isConverted && this.convertedStore), [name]: text })
    const dryRun = isConverted ? this.withStore : this.withoutInput
    return {
      at: { kind: "cell", name },
      before,
      ...omittedDetails(this.published, "store", name),
      now: Object.hasOwn(cells, name) ? schemaOf(cells[name]!) : undefined,
      isConverted,
      isCompensated: false,
      tryLoad: (text) => dryRun.findObstacle(this.makeRun({ cells: storeWith(text) })),
      migrate: (text) => this.chain.migrateStore({ version: this.published.graph.version, cells: storeWith(text) })
    }
  }

  private stepElement(state: string, target: string): StoredElement {
    const ignoresPayload = targetsUndoneByKey(state, this.deployed.specs).length > 0 && !this.converts("undo", state)
    return {
      ...this.placeElement("state", target),
      ...(ignoresPayload && { before: Schema.Void, now: Schema.Void, ...noDetails }),
      migrate: undefined,
      at: { kind: "step", name: state, part: target },
      isConverted: this.converts("states", target) || this.converts("undo", state),
      isCompensated: true,
      tryLoad: (value) => {
        const step: Step = { seq: 0, n: 0, undo: true, state, kind: "target", name: target, value }
        return this.withoutInput.findObstacle(this.makeRun({}), [{ step, visit: this.makeVisit(state, "null") }])
      }
    }
  }

  /**
   * Builds a test with a fake run in `state`. The run holds one journal record: a branch result, a `forEach` item, or a
   * note that a branch or handler started but produced no result.
   */
  private workElement(state: string, [kind, name]: CompensatedWork, isCompensated: boolean): StoredElement {
    const { before, now, rules, tryLoad } = this.placeElement("state", state)
    const payload = samplesOf(before, rules).find((text) => tryLoad(text) === undefined)
    const visit = this.makeVisit(state, payload ?? "null")
    // The new code may reject every sample of the state's payload. To test the branches anyway, we make the state
    // accept any payload. However, a migration that converts the payload would still fail, so in that case we skip the
    // test.
    const isMasked = payload === undefined && this.converts("states", state)
    const dryRun = payload === undefined ? new DryRun(withDummyState(this.deployed, [], state)) : this.withoutInput
    const isDone = kind === "branch" && name !== undefined
    const signal = isDone ? this.published.signalled[state]?.[name] : undefined
    const work = this.deployed.graph.places.find((place) => place.name === this.migratedStateName(visit))?.work
    return {
      at: { kind, name: state, ...(name ? { part: name } : {}) },
      before: (isDone ? this.published.kept[state]?.[name] : undefined) ?? Schema.Void,
      ...(isDone ? omittedDetails(this.published, "branch", state, name) : noDetails),
      now: isDone ? work?.kept?.[name] : Schema.Void,
      isConverted: this.converts("undoBranches", state),
      isCompensated,
      isConsumedSignal: signal !== undefined,
      isRetired:
        kind === "unfinished" &&
        now === undefined &&
        this.converts(name === undefined ? "undo" : "undoBranches", state),
      tryLoad: (text) => {
        const step: Step = { seq: 0, n: 0, undo: isCompensated, state, ...storedWork([kind, name], text) }
        if (isMasked) return undefined
        const consumedSignals = signal === undefined ? [] : [{ signal, part: step }]
        return dryRun.findObstacle(
          this.makeRun({ visit, parts: [step] }),
          isCompensated ? [{ step, visit }] : [],
          consumedSignals
        )
      }
    }
  }

  private migratedStateName(visit: Visit): string {
    const migrated = Result.try(() => this.chain.migrateVisit(visit))
    return Result.getOrElse(migrated, () => visit).place
  }

  private get migrations(): ReadonlyArray<AnyMigration> {
    return this.deployed.migrations.filter(({ from }) => from.version >= this.published.graph.version)
  }

  private converts(section: Exclude<keyof AnyMigration["cases"], WholeRunCase>, name: string): boolean {
    return this.migrations.some(({ cases }) => Object.hasOwn(cases[section] ?? {}, name))
  }

  private makeVisit(place: string, payload: string): Visit {
    return { seq: 0, place, payload, at: 0, version: this.published.graph.version }
  }

  private makeRun(data: Partial<LoadedRun>): LoadedRun {
    const { name: workflow, version } = this.published.graph
    return { ...blankRun, workflow, version, visit: this.makeVisit(dummyState, "null"), ...data }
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

/** Builds the journal record for a branch result, a `forEach` item, or a branch or handler that never finished. */
const storedWork = (
  [kind, name]: readonly [CompensatedWork[0], string | undefined],
  text: string
): Pick<Step, "kind" | "name" | "value"> => {
  if (name !== "") return { kind, name: name ?? "", value: kind === "branch" ? text : JSON.stringify(name ?? null) }
  return { kind: kind === "branch" ? "item" : kind, name: "0", value: JSON.stringify({ index: 0, value: text }) }
}

const payloadOf = ({ places }: Graph, name: string): PayloadSchema | undefined =>
  places.find((place) => place.name === name)?.payload

/**
 * Adds a dummy state, which accepts any payload, to the workflow and all its migrations. The migrations keep only the
 * `tested` ones of the functions that every run needs. Unless the input is tested, the dummy state becomes the start
 * state, so any input is accepted. `relaxedState` names a real state that should also accept any payload.
 */
const withDummyState = (
  { graph, migrations, specs }: DeployedWorkflow,
  tested: ReadonlyArray<WholeRunCase>,
  relaxedState?: string
): DeployedWorkflow => {
  const extend = (graph: Graph): Graph => ({
    ...graph,
    start: tested.includes("input") ? graph.start : dummyState,
    places: [
      ...graph.places.map((place) => (place.name === relaxedState ? { ...place, payload: Schema.Unknown } : place)),
      { kind: "state", name: dummyState, payload: Schema.Unknown, targets: [] }
    ]
  })
  return {
    graph: extend(graph),
    specs,
    migrations: migrations.map(({ cases, from, to }) => ({
      from: extend(from),
      to: extend(to),
      cases: { ...Struct.omit(cases, ["input", "store"]), ...Struct.pick(cases, tested) }
    }))
  }
}
