/**
 * Migrations: how the runs of one version of a definition continue in a later one, as data.
 */
import type { Effect } from "effect"
import type { Graph, HasGraph } from "../../core/graph/Graph.ts"
import type { MigrationArguments, MigrationCases, MigrationServices, Successor } from "../../core/types/Migration.ts"
import type { AnyDefinition, VersionOf, WorkflowName } from "../../core/types/Table.ts"

/** Migration of runs from version `From` to version `To`. The compensations of their old steps need `R`. */
export interface Migration<out Name extends string, out From extends number, out To extends number, out R> {
  readonly from: Graph & { readonly name: Name; readonly version: From }
  readonly to: Graph & { readonly name: Name; readonly version: To }
  readonly cases: Conversions<R>
}

/** Functions that convert parts of a run, by name. Parts without one stay as they are. */
interface Conversions<R> {
  readonly states?: Converters
  readonly input?: Convert
  readonly cells?: Converters
  readonly signals?: Converters
  readonly undo?: Undos<R>
  readonly undoBranches?: Undos<R>
}

type Undos<R> = Readonly<Record<string, (context: never) => Effect.Effect<unknown, unknown, R>>>

/** Function that converts a value. Its context contains that value. */
type Convert = (context: never) => unknown

type Converters = Readonly<Record<string, Convert>>

export type AnyMigration = Migration<string, number, number, unknown>

/**
 * Defines how runs in flight continue in a later version of their definition, for the option `migrations` of `Durable.layer`. The old
 * definition stays in the code, without handlers.
 *
 * Data that still fits needs no function. `states` needs a function for each state that was removed, or that has another payload. The
 * same applies to the `input`, to `cells` of the store, and to `signals` that were sent and not taken yet. The compiler reports missing
 * functions.
 *
 * `undo` has the compensations for steps of removed states, and `undoBranches` those for their branches and items. If the state of a run
 * has become an exit, or its function leads to one, the run ends as soon as a process takes it.
 *
 * ```ts
 * import { Schema } from "effect"
 * import { Workflow } from "sluice"
 * import * as Durable from "sluice/durable"
 *
 * class OrderV1 extends Workflow.define("Order")
 *   .state("Charge", Schema.Struct({ sum: Schema.Finite }), ["Done"])
 *   .exit("Done", Schema.Void)
 *   .start("Charge") {}
 *
 * class Order extends Workflow.define("Order", { version: 2 })
 *   .state("Pay", Schema.Struct({ sum: Schema.Finite, currency: Schema.String }), ["Done"])
 *   .exit("Done", Schema.Void)
 *   .start("Pay") {}
 *
 * const fromV1 = Durable.migrate(OrderV1, Order, {
 *   input: ({ input }) => ({ ...input, currency: "EUR" }),
 *   states: { Charge: ({ payload, to }) => to.Pay({ ...payload, currency: "EUR" }) }
 * })
 * ```
 */
export const migrate = <
  Old extends AnyDefinition,
  New extends AnyDefinition,
  const Given extends MigrationCases<Old, New>
>(
  from: Old & HasGraph,
  to: New & HasGraph & Successor<Old, New>,
  ...[cases]: MigrationArguments<Old, New, Given>
): Migration<WorkflowName<Old>, VersionOf<Old>, VersionOf<New>, MigrationServices<Given>> => {
  // The types of the definitions have the names and versions. The types of the cases have the services that the functions need.
  return { from: from.graph, to: to.graph, cases: cases ?? {} } as unknown as Migration<
    WorkflowName<Old>,
    VersionOf<Old>,
    VersionOf<New>,
    MigrationServices<Given>
  >
}
