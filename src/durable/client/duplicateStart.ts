/**
 * Decides whether starting a run with an existing id is a harmless repeat of the same request, or a conflict. Comparing
 * the inputs as strings is not enough, because schema defaults and migrations can make the same request look different.
 */

import { Effect, Predicate } from "effect"
import { hash } from "../../core/base/hash.ts"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { tryOr } from "../../core/base/tryOr.ts"
import { identityOf } from "../../core/base/valueIdentity.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import { getRawRequest } from "../../core/graph/rawRequests.ts"
import type { Codecs, TextCodec } from "../encoding/codecs.ts"
import { storedIdentityOf } from "../encoding/storedIdentity.ts"
import type { Journal, LoadedRun, NewRun } from "../journal/Journal.ts"
import { runEntries } from "../journal/runEntries.ts"
import type { Migrations } from "../versions/Migrations.ts"

/** The `Client` properties needed to read stored runs, which may be from an older or newer workflow version. */
export interface RunReader {
  readonly graph: Graph
  readonly journal: Journal
  readonly codecs: Codecs
  readonly migrations: Migrations
}

/**
 * Returns a store entry with a hash of the input as the caller wrote it, before schema defaults were applied. Returns
 * `undefined` if no defaults were applied. The hash lets us recognize a repeated start even if a default, such as the
 * current time, differs each time. `inputJson` is the stored form of the input.
 */
export const makeRequestEntry = (input: unknown, inputJson: string): NewRun["cells"] => {
  const request = getRawRequest(input)
  if (request === undefined) return undefined
  const stored: unknown = JSON.parse(inputJson)
  const explicitInput = withoutDefaults(stored, request)
  if (JSON.stringify(explicitInput) === JSON.stringify(stored)) return undefined
  // Hash the encoded input as well as the raw request, because converting the raw request to JSON loses the contents of
  // a Map or `Redacted` value.
  return { [runEntries.startRequest.name]: JSON.stringify(hash(identityOf([request, explicitInput]))) }
}

/** Removes from a stored input every property that the original request did not contain. */
const withoutDefaults = (stored: unknown, request: unknown): unknown => {
  if (request === null) return null
  if (Array.isArray(stored) && Array.isArray(request))
    return request.map((item, index) => withoutDefaults(stored[index] ?? null, item))
  if (!Predicate.isObject(stored) || !Predicate.isObject(request)) return stored
  const explicitEntries = Object.entries(stored).filter(([key]) => Object.hasOwn(request, key))
  return Object.fromEntries(explicitEntries.map(([key, value]) => [key, withoutDefaults(value, request[key])]))
}

/**
 * Whether `run` was started with the same input as a new start request. The inputs may match with or without schema
 * defaults. The new input is JSON, encoded with the client's version of the definition.
 */
export const wasStartedWith = (
  { codecs, graph, journal, migrations }: RunReader,
  run: LoadedRun,
  { cells, input }: Pick<NewRun, "cells" | "input">
): Effect.Effect<boolean, JournalUnavailable> => {
  const request = cells?.[runEntries.startRequest.name]
  if (run.input === input || (request !== undefined && request === run.cells[runEntries.startRequest.name]))
    return Effect.succeed(true)
  const codec = codecs.payload(graph.start)
  // A stored input that cannot be decoded or migrated counts as different.
  const isSame = (stored: () => string) => tryOr(() => areEqual(codec, stored(), input), false)
  // Even without a migration, the current schema may be able to decode the old input and add its own defaults.
  const convertStoredInput = () =>
    migrations.versions.includes(run.version)
      ? migrations.migrateInput({ ...run, cells: {} })
      : codec.encodeLenient(codec.decode(run.input))
  if (isSame(() => run.input) || isSame(convertStoredInput)) return Effect.succeed(true)
  // A migration overwrites the run's input, so also check the original input in the run's first step.
  return Effect.map(
    journal.visits(run.key, 0, 1),
    ([first]) =>
      first?.seq === 0 && first.version !== run.version && first.place === graph.start && isSame(() => first.payload)
  )
}

const areEqual = (codec: TextCodec, a: string, b: string): boolean =>
  storedIdentityOf(codec, a) === storedIdentityOf(codec, b)
