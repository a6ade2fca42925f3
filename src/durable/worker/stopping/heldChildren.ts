/**
 * Keeps a child that may not start work in the journal. Its parent's next command wakes it. It also checks again from
 * time to time, because the parent may end without undoing it, for example if the `rollback` option says so.
 */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import type { Journal, LoadedRun } from "../../journal/Journal.ts"
import { endsRun, hasToQueue, isAboutToWork } from "../../journal/runStatus.ts"
import type { WorkerHost } from "../host/WorkerHost.ts"
import { isPauseByParent } from "./stopRule.ts"

/** Between these limits, a child is held for as long as it has been due, so the interval doubles with each check. */
const [minHoldMillis, maxHoldMillis] = [1000, 60_000]

/**
 * Calls `begin` for a claimed run, unless an ancestor forbids it to start work. Returns `undefined` if it has called
 * `begin` already.
 */
export const beginUnlessHeld = (
  host: Pick<WorkerHost, "ancestors" | "fork" | "journal" | "now" | "waitFor" | "wake">,
  run: LoadedRun,
  begin: () => void
): Effect.Effect<void> | undefined => {
  const now = host.now()
  const mustStop =
    run.status === "running" && isAboutToWork(run, now) && !hasToQueue(run, now) && host.ancestors.mustStop(run, host)
  if (mustStop === false) return void begin()
  return Effect.gen(function* () {
    if (mustStop !== true && !(yield* host.waitFor(mustStop))) return begin()
    const holdMillis = Math.min(Math.max(now - run.since, minHoldMillis), maxHoldMillis)
    // Unlike a write, `putOff` keeps the crash count, which tells the rollback to wait for a request in flight.
    yield* host.waitFor(host.journal.putOff([run.key], Math.min(host.now() + holdMillis, run.deadline ?? Infinity)))
    yield* host.waitFor(repeatMissedCommand(host.journal, run))
    host.wake()
  })
}

/** A command that arrived while this process owned the run has not woken it, so it is sent again. */
const repeatMissedCommand = (
  journal: Journal,
  { id, key, workflow }: LoadedRun
): Effect.Effect<unknown, JournalUnavailable> =>
  Effect.flatMap(journal.inbox([key]), (inbox) => {
    const command = inbox.find((message) => endsRun(message) || isPauseByParent(message))
    if (command === undefined) return Effect.void
    const { at, kind, name, payload } = command
    return journal.send({ workflow, id }, { kind, name, payload, at })
  })
