/**
 * A worker records its settings and its definition once it owns runs, which happens in the background. In SQLite it may
 * first have to wait for another process. But other processes rely on these records as soon as `open` has returned.
 *
 * Failures are ignored here, because the worker or its successor writes the same records when it becomes an owner.
 */
import { Clock, Effect } from "effect"
import { recordCodec } from "../../records/codecSample.ts"
import { fingerprint, fingerprintNote } from "../../versions/fingerprint.ts"
import type { WorkerHost } from "../host/WorkerHost.ts"
import { recordPeriods } from "./retention.ts"

/** Uses real time, so that a journal that hangs cannot hold up a start or a shutdown under a test's clock either. */
const tryBriefly = (write: Effect.Effect<unknown, unknown>): Effect.Effect<void> =>
  Effect.ignoreCause(Effect.provideService(Effect.timeout(write, "2 seconds"), Clock.Clock, Clock.Clock.defaultValue()))

/** Records the settings that protect data from other processes: a codec, and the retention periods. */
export const recordProtections = Effect.fnUntraced(function* ({ code: { graph }, journal, options }: WorkerHost) {
  if (journal.codec !== undefined) yield* tryBriefly(recordCodec(journal, graph.name))
  if (Object.keys(options.keep.periods).length > 0) yield* tryBriefly(recordPeriods(journal, graph, options.keep))
})

/**
 * For a worker that closes without ever having owned runs. The CLI would otherwise reject its states and tags. A stored
 * definition is left alone, because the next owner must still compare itself with it.
 */
export const recordNewDefinition = ({ code: { graph }, journal }: WorkerHost): Effect.Effect<void> =>
  tryBriefly(
    Effect.suspend(() => fingerprintNote(journal, graph.name, graph.version).replace(undefined, fingerprint(graph)))
  )
