/** Runs that an address selects, by workflow, status, state, tag or the beginning of their ids. */
import { Array, Option, Schema } from "effect"
import type { RunFilter } from "../durable/client/DurableRun.ts"
import { runStatuses } from "../durable/contract/Journal.ts"
import type { Served } from "../http/readRuns.ts"
import type { AnyDefinition } from "../types/Table.ts"
import type { Site } from "./Site.ts"

/** Returns the selected workflow, or all workflows if the address names none. An unknown name selects no workflow. */
export const workflowsOf = ({ workflows }: Site, query: URLSearchParams): ReadonlyArray<Served> => {
  const name = query.get("workflow") ?? ""
  return name === "" ? [...workflows.values()] : Array.fromNullishOr(workflows.get(name))
}

/** Returns the filter for the runs of a workflow; none if the workflow cannot have such runs. */
export const filterOf = ({ graph }: Served, query: URLSearchParams): Option.Option<RunFilter<AnyDefinition>> => {
  const status = runStatuses.filter((status) => status === query.get("status"))
  const state = query.get("state") || undefined
  if (state !== undefined && !graph.places.some(({ name }) => name === state)) return Option.none()
  const filter = { state, ...(status.length === 0 ? {} : { status }) }
  const search = query.get("search")?.trim() ?? ""
  const [, name, text] = /^([^:]+):(.*)$/s.exec(search) ?? []
  const tag = graph.tags.find((tag) => tag.name === name)
  if (tag === undefined) return Option.some(search === "" ? filter : { ...filter, idPrefix: search })
  // The definition has ensured that its tags can be written as texts.
  const codec = Schema.toCodecStringTree(tag.schema as Schema.Codec<unknown>)
  // `AnyDefinition` does not know the tags of this definition, so the filter needs a cast.
  return Option.map(Schema.decodeUnknownOption(codec)(text), (value) => ({
    ...filter,
    tags: { [tag.name]: value } as never
  }))
}
