/**
 * Creates a client for a workflow whose definition this process may not have. Examples are a child workflow's own
 * child, or a workflow that was called from a state which a deploy has since removed.
 */
import type { Graph } from "../../core/graph/Graph.ts"
import type { Journal } from "../journal/Journal.ts"
import { findWorker } from "../worker/Worker.ts"
import { Client } from "./Client.ts"

/**
 * Creates a client for `workflow`. The client needs a worker to wait for runs. If this process has no worker for
 * `workflow`, the client uses the worker for `parent`.
 */
export const foreignClient = (journal: Journal, workflow: string, parent: string): Client => {
  const worker = findWorker(journal, workflow)
  const graph = worker?.code.machine.graph ?? { ...placeholderGraph, name: workflow, version: 1 }
  return new Client(graph, journal, () => ({}), worker ?? findWorker(journal, parent))
}

/** An empty stand-in for a definition that only another process has. */
export const placeholderGraph = {
  ...{ start: "", entries: [], places: [], fallback: [], signals: [], events: [], tags: [], cells: {} },
  failure: undefined
} satisfies Omit<Graph, "name" | "version">
