/** Lets one test body run a workflow both in memory and in a journal, although each needs its own builder. */
import type { Layer } from "effect"
import { Workflow } from "sluice"
import type { AnyDefinition, ServiceOf } from "sluice/types"
import { type AnyWorkflow, assemble, PartsKey } from "../../src/core/builder/Implementation.ts"
import { serviceOf, workflowLayer } from "../../src/core/builder/service.ts"
import { untyped } from "./loose.ts"

/** Begins a definition with `Workflow.durable` or `Workflow.define`. Both get the stricter types of the first. */
export const declare = <const Name extends string>(name: Name, isDurable: boolean) => {
  const durable = Workflow.durable(name, { timeout: Infinity })
  return isDurable ? durable : untyped<typeof durable>(Workflow.define(name))
}

/** Returns the workflow that the same states and handlers would make with `Workflow.define`. */
const asInMemory = <D extends AnyDefinition, E, R>(workflow: Workflow.Workflow<D, E, R>) => {
  const parts = untyped<AnyWorkflow>(workflow)[PartsKey]
  const { durable, ...definition } = parts.definition
  return durable === undefined ? untyped<AnyWorkflow>(workflow) : assemble({ ...parts, definition })
}

/** Provides a workflow's service in memory, even if its definition is durable. */
export const inMemoryLayer = <D extends AnyDefinition, E, R>(
  workflow: Workflow.Workflow<D, E, R>
): Layer.Layer<ServiceOf<D>, never, R> =>
  untyped(workflowLayer(serviceOf(untyped<AnyWorkflow>(workflow)[PartsKey].definition), asInMemory(workflow)))
