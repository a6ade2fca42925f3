/** Lets one test run the same states and handlers both in memory and with a journal. */
import type { Layer } from "effect"
import { Workflow } from "sluice"
import type { ServiceOf } from "../../src/core/types/Table.ts"
import { untyped } from "./loose.ts"

/** Begins a definition. It has the durable type either way, because that type accepts only what works in both kinds. */
export const defineEither = <const Name extends string>(name: Name, isDurable: boolean) => {
  const builder = Workflow.durable(name, { timeout: Infinity })
  return isDurable ? builder : untyped<typeof builder>(Workflow.define(name))
}

/** `Workflow.layer` for a workflow that `defineEither` has defined as not durable. */
export const inMemoryLayer = <D extends Workflow.AnyDefinition, E, R>(workflow: Workflow.Workflow<D, E, R>) =>
  untyped<Layer.Layer<ServiceOf<D>, never, R>>(Workflow.layer(untyped<never>(workflow)))
