/** Options for all durable runs of a workflow. */
import type { Duration } from "effect"
import type { GreaterThan } from "type-fest"
import type { EndedStatus } from "../../core/base/status.ts"
import type { NoProblem } from "../../core/types/Problem.ts"
import type { AnyDefinition, Input, Tags, VersionOf, WorkflowName } from "../../core/types/Table.ts"
import type { AnyMigration, Migration } from "../versions/Migration.ts"

/** Options for the execution and the retention of durable runs. */
export interface DurableOptions<M = ReadonlyArray<AnyMigration>> {
  /** Migrations from older versions of the definition. Without one, runs of such a version stay as they are. */
  readonly migrations?: M | undefined
  /** Retention of ended runs, by status. Default: for ever if they failed, otherwise 30 days. */
  readonly keep?: (Retention & { readonly [S in EndedStatus]?: Duration.Input | undefined }) | undefined
  /** Number of runs that this process executes at once, at least 1. Waiting runs do not count. Default: 1,000. */
  readonly concurrency?: number | undefined
  /** Time for states to finish their work when the process stops, zero or more. Default: 30 seconds. */
  readonly shutdownTimeout?: Duration.Input | undefined
  /** @deprecated Write `shutdownTimeout`. */
  readonly stopWithin?: Duration.Input | undefined
  /**
   * Number of recoveries of a run in one state, zero or more. After them, the run is blocked, because it may be what kills the process.
   * Default: 10.
   */
  readonly maxRecoveries?: number | undefined
  /**
   * Largest size of an encoded input, payload, signal or store value, in bytes, at least 1. A list in the store may grow by this size in one
   * write, up to 16 times this size. Default: 1 MiB.
   */
  readonly payloadLimit?: number | undefined
  /**
   * Whether each state receives its payload as the journal stores it. Default: `true`.
   *
   * @deprecated Leave it out. With `false`, a state receives the object that the previous one returned, and another one after a restart.
   */
  readonly readBack?: boolean | undefined
}

/** Retention of the visits of runs that last for years. */
export interface Retention {
  /**
   * Number of latest visits that a run keeps, at least 1. Default: all.
   *
   * The run also keeps its store, its id, and visits that may have to be undone. Older visits are deleted some seconds later, a tenth of
   * this number at a time.
   *
   * The history lacks deleted visits. No run can go back to them, or be forked from them. The run also forgets the `id` of each signal from
   * that time, and the name of its sender.
   */
  readonly visits?: number | undefined
}

/** Option for the tags of runs. It is required if the definition declares tags. */
export interface TagOptions<D extends AnyDefinition> {
  /** Returns the tags of a run from its input. */
  readonly tags: (run: { readonly input: Input<D> }) => Tags<D>
}

/** Arguments of `Durable.client`: the tags of runs, if the definition declares some. */
export type ClientArguments<D extends AnyDefinition> =
  {} extends Tags<D> ? readonly [] : readonly [options: TagOptions<D>]

/** Arguments for the options of the Layer. A definition with tags requires the option `tags`. */
export type DurableArguments<D extends AnyDefinition, M extends ReadonlyArray<AnyMigration> = readonly []> =
  {} extends Tags<D>
    ? readonly [options?: DurableOptions<M & CheckedMigrations<D, M>>]
    : readonly [options: DurableOptions<M & CheckedMigrations<D, M>> & TagOptions<D>]

/** `unknown` if the migrations lead to the present version, otherwise a message. */
type CheckedMigrations<D extends AnyDefinition, M extends ReadonlyArray<AnyMigration>> = NoProblem<
  | Stranger<Exclude<M[number]["from"]["name"], WorkflowName<D>>, WorkflowName<D>>
  | Gap<Exclude<M[number]["to"]["version"], M[number]["from"]["version"] | VersionOf<D>>, VersionOf<D>>
  | Repeated<M>
>

// If the migrations are not a list, the compiler knows neither their names nor their versions.
type Stranger<Name extends string, Own extends string> = string extends Name
  ? never
  : Name extends string
    ? `a migration is for workflow '${Name}', not for '${Own}'`
    : never

type Gap<From extends number, To extends number> = number extends From
  ? never
  : From extends number
    ? GreaterThan<From, To> extends true
      ? `a migration goes to version ${From}, beyond version ${To} of the workflow: remove it`
      : `no migration from version ${From} to ${To}: add one`
    : never

type Repeated<M extends ReadonlyArray<AnyMigration>> = M extends readonly [
  infer First extends AnyMigration,
  ...infer Rest extends ReadonlyArray<AnyMigration>
]
  ? First["from"]["version"] extends Rest[number]["from"]["version"]
    ? `there are two migrations from version ${First["from"]["version"]}: remove one`
    : Repeated<Rest>
  : never

/** Services that migrations need to undo steps of removed states. */
export type ServicesOfMigrations<M extends ReadonlyArray<AnyMigration>> = M[number] extends infer One
  ? One extends Migration<string, number, number, infer R>
    ? R
    : never
  : never
