/** Reads the snapshots for the handle of a durable run. As in memory, a snapshot keeps its identity until it differs. */
import { Effect, Equal, Option, Predicate, Record, Stream } from "effect"
import type { RunNotFound } from "../../core/base/Errors.ts"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { isEnded } from "../../core/base/status.ts"
import { maxPathLength } from "../../core/engine/run/failureLocation.ts"
import type { Snapshot } from "../../core/types/Snapshot.ts"
import type { AnyDefinition } from "../../core/types/Table.ts"
import type { LoadedRun } from "../journal/Journal.ts"
import { retryWhileUnavailable } from "../journal/retryWhileUnavailable.ts"
import { eventEntryName } from "../journal/storedNames.ts"
import type { Client } from "./Client.ts"

type AnySnapshot = Snapshot<AnyDefinition>

export class RunSnapshots {
  private readonly client: Client
  private readonly id: string
  private last: { readonly snapshot: AnySnapshot; readonly content: object } | undefined

  constructor(client: Client, id: string) {
    this.client = client
    this.id = id
  }

  /** The snapshot's `path` holds only the most recent states. */
  get latest(): Effect.Effect<AnySnapshot, JournalUnavailable | RunNotFound> {
    const { client, id } = this
    return Effect.gen({ self: this }, function* () {
      const loaded = yield* client.find(id)
      const visits = yield* client.visits(id, Math.max(0, loaded.visit.seq + 1 - maxPathLength), maxPathLength)
      const [run] = yield* client.view<AnyDefinition>([loaded])
      // The cast is safe: this process started the run, so this process's definition can decode the run.
      const snapshot = { ...run, path: visits.map(({ place }) => place) } as AnySnapshot
      const content = toComparable(snapshot, loaded)
      if (this.last === undefined || !Equal.equals(this.last.content, content)) this.last = { snapshot, content }
      return this.last.snapshot
    })
  }

  /** Emits a snapshot of the run now and after each stored change, until the run ends. */
  get changes(): Stream.Stream<AnySnapshot> {
    const { client, id, latest } = this
    /** Waits out a journal outage instead of failing, as the run itself does. */
    const read = <A, R>(reading: Effect.Effect<A, JournalUnavailable | RunNotFound, R>) =>
      Effect.orDie(retryWhileUnavailable(client.journal, client.graph.name, reading))
    const snapshots = Effect.map(read(client.watch(id)), (changed) =>
      Stream.paginate(true, (isFirst) =>
        Effect.gen(function* () {
          if (!isFirst) yield* changed.await
          changed.closeUnsafe()
          const current = yield* read(latest)
          return [[current], isEnded(current.status) ? Option.none() : Option.some(false)] as const
        })
      )
    )
    return Stream.changesWith(Stream.unwrap(snapshots), Object.is)
  }
}

/**
 * Replaces the application's objects by their stored JSON, because `Equal.equals` cannot see private fields. The path is
 * left out, since it is read separately and may already show the next step.
 */
const toComparable = (
  { events, input: _input, outcome: _outcome, path: _path, store, ...rest }: AnySnapshot,
  { cells, tags, visit }: LoadedRun
): object => {
  const asStored = (value: unknown, entryName: string): unknown =>
    Predicate.isObjectKeyword(value) ? cells[entryName] : value
  return {
    ...rest,
    tags,
    payload: visit.payload,
    store: Record.map(store, asStored),
    events: Record.map(events, (payload, name) => asStored(payload, eventEntryName(name)))
  }
}
