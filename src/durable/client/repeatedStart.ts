/** Decides whether a start repeats the start of a stored run with the same id. */
import { Effect, Result } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import type { Codecs, TextCodec } from "../encoding/codecs.ts"
import { storedIdentityOf } from "../encoding/storedIdentity.ts"
import type { Journal, LoadedRun } from "../journal/Journal.ts"
import type { Migrations } from "../versions/Migrations.ts"

/** The client that repeats the start. Its version may be older or newer than that of the run. */
export interface Starter {
  readonly graph: Graph
  readonly journal: Journal
  readonly codecs: Codecs
  readonly migrations: Migrations
}

/** Whether a run was started with an input. `input` is its text in the version of the starter. */
export const wasStartedWith = (
  { codecs, graph, journal, migrations }: Starter,
  run: LoadedRun,
  input: string
): Effect.Effect<boolean, JournalUnavailable> => {
  if (run.input === input) return Effect.succeed(true)
  const codec = codecs.payload(graph.start)
  // A text that cannot be read or converted is another input.
  const isSame = (stored: () => string) =>
    Result.getOrElse(
      Result.try(() => areEqual(codec, stored(), input)),
      () => false
    )
  // Without a migration, the present schema may still read the input, and add its defaults.
  const converted = () =>
    migrations.versions.includes(run.version)
      ? migrations.rest({ ...run, cells: {} }).input
      : codec.encode(codec.decode(run.input))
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
