/** Decides whether a start repeats the start of a stored run with the same id. */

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
import { startRequestEntryName } from "../journal/storedNames.ts"
import type { Migrations } from "../versions/Migrations.ts"

/** The client that repeats the start. Its version may be older or newer than that of the run. */
export interface Starter {
  readonly graph: Graph
  readonly journal: Journal
  readonly codecs: Codecs
  readonly migrations: Migrations
}

/**
 * Returns the entry by which a run recognises its request, if the schema has added defaults to that request. They may be computed, and
 * then differ at each start. `text` is the stored form of the input.
 */
export const requestEntry = (input: unknown, text: string): NewRun["cells"] => {
  const request = getRawRequest(input)
  if (request === undefined) return undefined
  const stored: unknown = JSON.parse(text)
  const given = withoutDefaults(stored, request)
  if (JSON.stringify(given) === JSON.stringify(stored)) return undefined
  // The JSON of a request lacks the contents of a Map or a `Redacted` value. The stored form has them.
  return { [startRequestEntryName]: JSON.stringify(hash(identityOf([request, given]))) }
}

/** Returns the parts of a stored input that its request has, too. */
const withoutDefaults = (stored: unknown, request: unknown): unknown => {
  if (request === null) return null
  if (Array.isArray(stored) && Array.isArray(request))
    return request.map((item, index) => withoutDefaults(stored[index] ?? null, item))
  if (!Predicate.isObject(stored) || !Predicate.isObject(request)) return stored
  const given = Object.entries(stored).filter(([key]) => Object.hasOwn(request, key))
  return Object.fromEntries(given.map(([key, part]) => [key, withoutDefaults(part, request[key])]))
}

/** Whether a run was started with the input or the request of a new one. That input is a text in the version of the starter. */
export const wasStartedWith = (
  { codecs, graph, journal, migrations }: Starter,
  run: LoadedRun,
  { cells, input }: Pick<NewRun, "cells" | "input">
): Effect.Effect<boolean, JournalUnavailable> => {
  const request = cells?.[startRequestEntryName]
  if (run.input === input || (request !== undefined && request === run.cells[startRequestEntryName]))
    return Effect.succeed(true)
  const codec = codecs.payload(graph.start)
  // A text that cannot be read or converted is another input.
  const isSame = (stored: () => string) => tryOr(() => areEqual(codec, stored(), input), false)
  // Without a migration, the present schema may still read the input, and add its defaults.
  const converted = () =>
    migrations.versions.includes(run.version)
      ? migrations.migrateInputAndStore({ ...run, cells: {} }).input
      : codec.encodeLenient(codec.decode(run.input))
  if (isSame(() => run.input) || isSame(converted)) return Effect.succeed(true)
  // A migration replaces the input of a run. The first visit still has the original one.
  return Effect.map(
    journal.visits(run.key, 0, 1),
    ([first]) =>
      first?.seq === 0 && first.version !== run.version && first.place === graph.start && isSame(() => first.payload)
  )
}

const areEqual = (codec: TextCodec, one: string, other: string): boolean =>
  storedIdentityOf(codec, one) === storedIdentityOf(codec, other)
