/** A client without the definition of its workflow, as the command has one. */
import { Effect } from "effect"
import * as Durable from "sluice/durable"
import { Client } from "../../src/durable/client/Client.ts"
import { loadStoredGraph } from "../../src/operate/cli/storedGraphs.ts"

/** Makes a client for version 1 of a workflow, with the definition that a service has left in the journal. */
export const storedClient = (workflow: string) =>
  Effect.gen(function* () {
    const journal = yield* Durable.Journal
    const graph = yield* loadStoredGraph(journal, workflow, 1)
    return new Client(graph!, journal, () => ({}))
  })
