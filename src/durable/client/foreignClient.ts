/** A client for a workflow whose definition this code does not have, such as the child of a removed state, or a grandchild. */
import type { Graph } from "../../core/graph/Graph.ts"
import type { Journal } from "../journal/Journal.ts"
import { findWorker } from "../worker/Worker.ts"
import { Client } from "./Client.ts"

/** If another process executes the runs of `workflow`, the worker of `parent` does the waiting. */
export const foreignClient = (journal: Journal, workflow: string, parent: string): Client => {
  const worker = findWorker(journal, workflow)
  const graph = worker?.code.machine.graph ?? { ...unknown, name: workflow, version: 1 }
  return new Client(graph, journal, () => ({}), worker ?? findWorker(journal, parent))
}

/** Empty definition of a workflow that only another process knows. */
export const unknown = {
  ...{ start: "", entries: [], places: [], fallback: [], signals: [], events: [], tags: [], cells: {} },
  failure: undefined
} satisfies Omit<Graph, "name" | "version">
