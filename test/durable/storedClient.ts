/** Creates a client that has no access to the workflow's source, like the client that the CLI uses. */
import { Effect } from "effect"
import * as Durable from "sluice/durable"
import { Client } from "../../src/durable/client/Client.ts"
import { loadStoredGraph } from "../../src/operate/cli/storedGraphs.ts"

/** Creates a client for version 1 of a workflow, from the definition that a worker has stored in the journal. */
export const storedClient = (workflow: string) =>
  Effect.gen(function* () {
    const journal = yield* Durable.Journal
    const graph = yield* loadStoredGraph(journal, workflow, 1)
    return new Client(graph!, journal, () => ({}))
  })
