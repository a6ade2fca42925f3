/** Declares migrations, which say how runs of one definition version continue in a later version. */
import { type Effect, Predicate } from "effect"
import { InvalidOptions } from "../../core/base/Errors.ts"
import { asyncProblems } from "../../core/base/synchronous.ts"
import { type OptionNames, unknownOptionProblems } from "../../core/base/unknownOptions.ts"
import type { Graph, HasGraph } from "../../core/graph/Graph.ts"
import type { CheckedArgument } from "../../core/types/CheckedArgument.ts"
import type { MigrationArguments, MigrationCases, MigrationServices, Successor } from "../../core/types/Migration.ts"
import type { AnyDefinition, VersionOf, WorkflowName } from "../../core/types/Table.ts"

/** A migration of runs from version `From` to version `To`. `R` lists the services that its compensations need. */
export interface Migration<out Name extends string, out From extends number, out To extends number, out R> {
  /** The old definition, as plain data. */
  readonly from: Graph & { readonly name: Name; readonly version: From }
  /** The new definition, as plain data. */
  readonly to: Graph & { readonly name: Name; readonly version: To }
  /** The functions that convert an old run's data. */
  readonly cases: Conversions<R>
}

/** The conversion functions, some by state or signal name. Anything without a function is left as it is. */
interface Conversions<R> {
  readonly states?: Converters
  readonly input?: Convert
  readonly store?: Convert
  readonly signals?: Converters
  readonly undo?: Undos<R>
  readonly undoBranches?: Undos<R>
}

type Undos<R> = Readonly<Record<string, (context: never) => Effect.Effect<unknown, unknown, R>>>

type Convert = (context: never) => unknown

type Converters = Readonly<Record<string, Convert>>

const caseNames: OptionNames<Conversions<unknown>> = {
  states: true,
  input: true,
  store: true,
  signals: true,
  undo: true,
  undoBranches: true
}

const storeExample = "`store: ({ store }) => ({ cents: store.euros * 100 })`"

const caseProblems = (cases: unknown): ReadonlyArray<string> => {
  const { input, signals, states, store }: Conversions<unknown> = cases ?? {}
  if (Predicate.hasProperty(cases, "cells") && cases.cells !== undefined)
    return [`\`cells\` has been replaced by one function for the whole store: write ${storeExample}`]
  const converters = [
    ...Object.entries({ input, store }),
    ...[states, signals].flatMap((all) => Object.entries(all ?? {}))
  ]
  return [
    ...unknownOptionProblems(cases, caseNames),
    ...(store === undefined || typeof store === "function"
      ? []
      : [`\`store\` must be a function, as in ${storeExample}`]),
    ...converters.flatMap(([name, convert]) => asyncProblems(`the conversion of '${name}'`, convert))
  ]
}

export type AnyMigration = Migration<string, number, number, unknown>

/**
 * Defines how runs in flight continue in a later version of their definition. Pass the result in the `migrations`
 * option of `Durable.layer`. Keep the old definition in your code, without its handlers.
 *
 * Data that still fits its schema needs no function. `states` needs a function for each state that was removed or whose
 * payload changed. The same goes for the `input`, the `store`, and `signals` that have been sent but not handled yet. The
 * compiler reports missing functions.
 *
 * `store` gets the whole old store, and returns the values that change, as in `({ store }) => ({ sum: store.total })`. A
 * key that it omits keeps its value, if the new version still has that key. A key without a value is `undefined`.
 *
 * `undo` supplies the compensations for completed steps of removed states, and `undoBranches` does so for their
 * branches and items. If a run's state has become an exit, or its function leads to an exit, the run ends as soon as a
 * process picks it up.
 *
 * ```ts
 * import { Schema } from "effect"
 * import { Workflow } from "sluice"
 * import * as Durable from "sluice/durable"
 *
 * class OrderV1 extends Workflow.durable("Order", { timeout: "1 day" })
 *   .state("Charge", Schema.Struct({ sum: Schema.Finite }), ["Done"])
 *   .exit("Done", Schema.Void)
 *   .start("Charge") {}
 *
 * class Order extends Workflow.durable("Order", { version: 2, timeout: "1 day" })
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
  to: CheckedArgument<New & HasGraph, Successor<Old, New>>,
  ...[cases]: MigrationArguments<Old, New, Given>
): Migration<WorkflowName<Old>, VersionOf<Old>, VersionOf<New>, MigrationServices<Given>> => {
  const problems = caseProblems(cases)
  if (problems.length > 0) throw new InvalidOptions({ of: `a migration of workflow '${to.graph.name}'`, problems })
  // The cast restores what `Graph` erases: the names and versions come from the definitions' types, and the required
  // services from the type of `cases`.
  return { from: from.graph, to: to.graph, cases: cases ?? {} } as unknown as Migration<
    WorkflowName<Old>,
    VersionOf<Old>,
    VersionOf<New>,
    MigrationServices<Given>
  >
}
