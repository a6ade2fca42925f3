/** Replaces a whole child workflow with a stub. */
import { Effect, Layer } from "effect"
import { assemble } from "../core/builder/Implementation.ts"
import { ServiceKey, workflowLayer } from "../core/builder/service.ts"
import type { Graph, GraphPlace } from "../core/graph/Graph.ts"
import type { HandlerSpec } from "../core/graph/HandlerSpec.ts"
import type { CheckedCallback } from "../core/types/CheckedArgument.ts"
import type { RunInfo } from "../core/types/Context.ts"
import type { CheckedCallee, OutcomeParts } from "../core/types/Stubs.ts"
import type { AnyDefinition, ExitName, Input, ServiceOf } from "../core/types/Table.ts"
import type { OnlyTo } from "../core/types/Transition.ts"
import { asFunction } from "./stubs.ts"
import { dieOfFirst, TestFailures } from "./testFailures.ts"

/** The context that `Testing.layer` passes to the function that stands in for a child workflow. */
export interface CalleeContext<D extends AnyDefinition> {
  /** The input of the run. */
  readonly input: Input<D>
  /** Information about the run. */
  readonly run: RunInfo
  /** Transitions to the exits: `to.Exit(payload)`. */
  readonly to: OnlyTo<ExitName<D>, "exits", D>
}

/**
 * Provides a stub in place of a child workflow, so that its parent can be tested without the child's handlers. The stub
 * is a function that receives the input and either goes to an exit or fails with an error declared by `.failure`. It
 * can also be an Effect that never succeeds. In events, the workflow's name ends with `(stand-in)`.
 *
 * ```ts
 * import { Effect, Schema } from "effect"
 * import { Workflow } from "sluice"
 * import * as Testing from "sluice/testing"
 *
 * class Payment extends Workflow.define("Payment")
 *   .state("Ask", Schema.Int, ["Paid", "Refused"])
 *   .exit("Paid", Schema.Struct({ receipt: Schema.String }))
 *   .exit("Refused", Schema.Void)
 *   .start("Ask") {}
 *
 * const program = Payment.run(12).pipe(
 *   Effect.provide(
 *     Testing.layer(Payment, ({ input, to }) => (input > 1000 ? to.Refused() : to.Paid({ receipt: "r-1" })))
 *   )
 * )
 * ```
 */
export const layer = <
  D extends AnyDefinition,
  S extends ((context: CalleeContext<D>) => unknown) | Effect.Effect<unknown, unknown, unknown>
>(
  definition: D & { readonly graph: Graph },
  outcome: CheckedCallback<
    S,
    ((context: CalleeContext<D>) => unknown) | Effect.Effect<unknown, unknown, unknown>,
    CheckedCallee<D, S>
  >
): Layer.Layer<ServiceOf<D>, never, Exclude<OutcomeParts<S>["services"], ServiceOf<D>>> => {
  const { entries, name, places, ...graph } = definition.graph
  const exits = places.filter(({ kind }) => kind === "exit")
  const targets = exits.map((exit) => exit.name)
  const states = places
    .filter((place) => entries.includes(place.name))
    .map((place): GraphPlace => ({ ...place, targets }))
  const spec: HandlerSpec = { work: { _tag: "task", run: asFunction(outcome) }, policies: [] }
  const workflow = assemble({
    definition: { ...graph, name: stubName(name), entries, places: [...states, ...exits], fallback: [], tags: [] },
    specs: new Map(entries.map((entry) => [entry, spec])),
    shared: { policies: [], except: [], isStub: true }
  })
  // Only the definition builder creates objects with a `graph`, and it always adds the service key.
  const { [ServiceKey]: service } = definition as unknown as HasServiceKey
  // The cast drops the services that the stub needs. This is safe, because the function's return type still requires
  // them.
  return withTestFailures(workflowLayer(service, workflow)) as Layer.Layer<ServiceOf<D>>
}

/** The stub also works outside the kit's own runs. An assertion that fails in it is then thrown when its Layer closes. */
const withTestFailures = (layer: Layer.Layer<never>): Layer.Layer<never> =>
  Layer.provide(
    layer,
    Layer.effect(
      TestFailures,
      Effect.gen(function* () {
        const outer = yield* TestFailures
        return outer ?? (yield* Effect.acquireRelease(Effect.succeed<Array<unknown>>([]), dieOfFirst))
      })
    )
  )

interface HasServiceKey {
  readonly [ServiceKey]: Parameters<typeof workflowLayer>[0]
}

const stubMark = " (stand-in)"

const stubName = (name: string): string => name + stubMark

export const isStubName = (name: string): boolean => name.endsWith(stubMark)
