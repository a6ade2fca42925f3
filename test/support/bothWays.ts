/** Lets one test body run a workflow both in memory and in a journal, although each needs its own builder. */
import type { Layer } from "effect"
import { Workflow } from "sluice"
import type { AnyDefinition, ServiceOf } from "sluice/types"
import { untyped } from "./loose.ts"

/** Begins a definition with `Workflow.durable` or `Workflow.define`. Both get the stricter types of the first. */
export const declare = <const Name extends string>(name: Name, isDurable: boolean) => {
  const durable = Workflow.durable(name, { timeout: Infinity })
  return isDurable ? durable : untyped<typeof durable>(Workflow.define(name))
}

/**
 * `Workflow.layer` for a workflow that has durable types. It may also be durable, if a test shares its handlers between
 * both ways, because only the types keep a durable definition from running in memory.
 */
export const inMemoryLayer = <D extends AnyDefinition, E, R>(
  workflow: Workflow.Workflow<D, E, R>
): Layer.Layer<ServiceOf<D>, never, R> => untyped(Workflow.layer(untyped<never>(workflow)))
