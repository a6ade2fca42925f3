/**
 * Implements the `unlessBlocked` option. A blocked run does not end until an operator steps in, and neither does a
 * parent that waits for it, so callers can ask to get an error instead of waiting indefinitely.
 */
import { Effect } from "effect"
import type { RunNotFound } from "../../core/base/Errors.ts"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { RunNotReady } from "../journal/durableErrors.ts"
import { failsCall } from "../records/timedOutChildren.ts"
import { findWorker } from "../worker/Worker.ts"
import { findBlocked, mayAwaitChild } from "./blockedRuns.ts"
import type { Client } from "./Client.ts"
import { findFirstVisit } from "./reachedStates.ts"

/** Children have to be polled, because a child becoming blocked writes nothing to its parent. */
const childPollMillis = 2000

/**
 * Waits until a run or one of its descendants is blocked, and returns the error to report. Reports nothing once the run
 * has reached the state named by `until`.
 */
export const whenBlocked = (
  client: Client,
  id: string,
  until: string | undefined
): Effect.Effect<RunNotReady, JournalUnavailable | RunNotFound> => {
  const { graph, journal } = client
  const find = client.sameRun(id, true)
  const watching = Effect.gen(function* () {
    // Reading a run includes its stored results, so a read after each item of a batch would take quadratic time.
    const changed = yield* client.watch(id, undefined, find, ({ next, standing }) => (next ?? standing) !== undefined)
    while (true) {
      changed.closeUnsafe()
      const run = yield* find
      const blocked = yield* findBlocked(journal, run)
      if (blocked !== undefined && (until === undefined || !(yield* findFirstVisit(client, id, until, find)))) {
        const { id: runId, reason: needs = "retry or cancel it", status, workflow } = blocked
        return new RunNotReady({ workflow, runId, status, needs })
      }
      const mayHaveChildren = run.status === "running" || failsCall(run) || mayAwaitChild(run)
      yield* mayHaveChildren ? Effect.timeoutOption(changed.await, childPollMillis) : changed.await
    }
  }).pipe(Effect.scoped)
  return findWorker(journal, graph.name)?.waitFor(watching) ?? watching
}
