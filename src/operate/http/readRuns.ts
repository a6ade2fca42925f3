/** Functions that read runs of any definition, for responses. */
import { Effect, Struct } from "effect"
import { RunNotFound } from "../../core/base/Errors.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import type { AnyDefinition } from "../../core/types/Table.ts"
import type { Client } from "../../durable/client/Client.ts"
import type { RunFilter, Visit } from "../../durable/client/DurableRun.ts"
import { using } from "../../durable/client/service.ts"
import { longestListed, payloadWriter } from "../../durable/encoding/redaction.ts"
import * as Durable from "../../durable/index.ts"
import { RunNotReady } from "../../durable/journal/durableErrors.ts"
import type { LoadedRun } from "../../durable/journal/Journal.ts"
import { reasonOf } from "./failureReasons.ts"
import type { ListedVisit } from "./HttpData.ts"

/** Definition whose runs are served. */
export type Served = AnyDefinition & { readonly graph: Graph }

/** Returns a visit for a list, without its payload if that is long. */
export const listed = ({ graph }: Served, visit: Visit<AnyDefinition>): ListedVisit<AnyDefinition> =>
  visit.state === undefined || payloadWriter(graph)(visit.state, visit.payload).length <= longestListed
    ? visit
    : Struct.omit(visit, ["payload"])

/** Reads a run in the form that clients may see. */
export const getRun = (definition: Served, id: string) =>
  using(definition, (client) =>
    Effect.map(
      Effect.flatMap(client.find(id), (run) => viewOf(definition, client, [run])),
      ([run]) => run!
    )
  )

/** Lists runs in the form that clients may see. */
export const listRuns = (definition: Served, filter: RunFilter<AnyDefinition>) =>
  using(definition, (client) => Effect.flatMap(client.list(filter), (runs) => viewOf(definition, client, runs)))

const viewOf = ({ graph }: Served, client: Client, runs: ReadonlyArray<LoadedRun>) =>
  Effect.map(client.view<AnyDefinition>(runs, reasonOf(graph)), (views) =>
    // The reason of a blocked run may contain values of its payload, so clients get a general text.
    views.map((run) => (run.status === "blocked" ? { ...run, reason: "the program cannot continue the run" } : run))
  )

/** Replaces `RunNotFound` by `RunNotReady` if the run exists but has ended. */
export const unlessEnded = <A, E, R>(definition: Served, id: string, effect: Effect.Effect<A, E | RunNotFound, R>) =>
  Effect.catchIf(
    effect,
    (error) => error instanceof RunNotFound,
    () =>
      Effect.flatMap(Durable.get(definition, id), ({ status }) =>
        Effect.fail(
          new RunNotReady({
            workflow: definition.graph.name,
            runId: id,
            status,
            needs: "this needs a run that has not ended"
          })
        )
      )
  )
