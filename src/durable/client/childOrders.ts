/**
 * Pauses, cancels or terminates a child run that is waiting for its parent to undo it. `client` is the child's.
 * `worker/undo/PausedChildren.ts` explains when the parent gives each order.
 */
import { Clock, Effect } from "effect"
import type { RunNotFound } from "../../core/base/Errors.ts"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { readNotes } from "../../core/engine/waits/notes.ts"
import type { ChildOrder } from "../../core/graph/Spec.ts"
import type { LoadedRun } from "../journal/Journal.ts"
import { byCaller } from "../journal/names.ts"
import { endsRun, isAboutToBegin } from "../journal/runStatus.ts"
import { readHandlers } from "../records/notes.ts"
import type { Client } from "./Client.ts"
import { waitFor } from "./childRuns.ts"

type Command = "pause" | "cancel" | "terminate"

/** Returns whether the order applied to the child. */
export const orderChild = (client: Client, id: string, order: ChildOrder): Effect.Effect<boolean> => {
  const sending: Effect.Effect<boolean, JournalUnavailable | RunNotFound> = Effect.gen(function* () {
    const at = yield* Clock.currentTimeMillis
    const kind = yield* commandFor(client, yield* client.find(id, true), order, at)
    if (kind !== undefined) yield* client.send(id, { kind, name: byCaller, payload: "null", at })
    return kind !== undefined
  })
  // A child that has not been created, or has just ended, needs no order.
  return Effect.orElseSucceed(waitFor(client, sending), () => false)
}

const commandFor = (
  { journal }: Client,
  child: LoadedRun,
  order: ChildOrder,
  now: number
): Effect.Effect<Command | undefined, JournalUnavailable> =>
  Effect.gen(function* () {
    const isPaused = child.status === "paused"
    const isActive = isAboutToBegin(child)
    if (order === "cancel") return isActive ? "cancel" : undefined
    if (order === "pause") {
      if (!isActive) return undefined
      // A pause only takes effect when the state ends, so it would not stop the state's branches or its own children.
      const kind = (yield* readHandlers(journal, child.workflow))(child.visit.place)?.kind
      return kind === "split" || kind === "forEach" || kind === "call" ? "cancel" : "pause"
    }
    if (!isPaused && !isActive) return undefined
    const inbox = yield* journal.inbox([child.key])
    if (inbox.some(endsRun)) return undefined
    if (order === "cancelIfDue") return isPaused && (inbox.length > 0 || isDue(child, now)) ? "cancel" : undefined
    return isPaused || inbox.some(({ kind }) => kind === "pause") ? "terminate" : undefined
  })

/** Whether a paused run has a step to start, or a timer that has expired. Without a checkpoint, its step has not begun. */
const isDue = ({ deadline, notes }: LoadedRun, now: number): boolean => {
  const { heard, limits } = readNotes(notes)
  const timers = Object.values(heard?.times ?? {}).map(({ at }) => at)
  return notes === undefined || [deadline, ...Object.values(limits), ...timers].some((at) => (at ?? Infinity) <= now)
}
