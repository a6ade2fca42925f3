/**
 * Makes a cancellation wait for final work. Suppose one final state refunds a buyer, and the next debits the seller. A
 * cancellation between them could undo nothing, and would only lose the debit.
 *
 * The message cannot wait in the inbox, because it would wake the run from every retry delay, and the journal would reject
 * the run's next final state. So it is moved into an entry of the run. A message that arrives later is thus a new
 * cancellation, with which an operator can still stop a run that has been blocked meanwhile.
 */
import { Effect } from "effect"
import { isEnded } from "../../../core/base/status.ts"
import { actionEntryForMessage } from "../../encoding/operatorActions.ts"
import type { Change, Committed, LoadedRun, Message } from "../../journal/Journal.ts"
import { runEntries } from "../../journal/runEntries.ts"
import { isExecuting, isIrrevocable, rollbackOf } from "../../journal/runStatus.ts"
import { sentByParent } from "../../journal/storedNames.ts"
import type { WorkerHost } from "../host/WorkerHost.ts"
import type { Commit } from "../host/Write.ts"
import type { CurrentVisit } from "./CurrentVisit.ts"
import type { StopController } from "./StopController.ts"

interface Owner {
  readonly host: Pick<WorkerHost, "code" | "now">
  readonly loaded: LoadedRun
  readonly visit: CurrentVisit
  readonly stop: StopController
  readonly status: LoadedRun["status"]
  readonly isReleased: boolean
}

type Outcome = "waits" | "takesEffect" | "tooLate"

export class DeferredCancellation {
  private readonly owned: Owner
  /** When the first cancellation was sent, or `undefined` if none was deferred. */
  private sentAt: number | undefined
  private hasTakenEffect: boolean
  /** The deferred messages that are still in the inbox. */
  private messages: ReadonlyArray<Message> = []
  private isLoading = true

  constructor(owned: Owner) {
    this.owned = owned
    const [sentAt, hasTakenEffect = false] = runEntries.cancellation.read(owned.loaded)
    this.sentAt = sentAt
    if (sentAt !== undefined) owned.stop.recordCancellation(sentAt)
    this.hasTakenEffect = hasTakenEffect
  }

  get isDeferred(): boolean {
    return this.sentAt !== undefined
  }

  get isWaiting(): boolean {
    return this.isDeferred && !this.hasTakenEffect && !this.owned.stop.isCancelledOrTerminated
  }

  /** Returns false if the command must take effect immediately. */
  defer(message: Message): boolean {
    const { loaded, status, stop, visit } = this.owned
    const { kind, name } = message
    if (kind !== "cancel" || this.hasTakenEffect || stop.isCancelledOrTerminated) return false
    if (!(this.isLoading ? visit.hasFinalWork : visit.isInFinalWork)) return false
    if (status === "undoing" || rollbackOf(loaded) !== undefined) return false
    // Whoever cancels a blocked or paused run can see that its work has not finished. A parent cannot.
    if ((status === "blocked" || status === "paused") && name !== sentByParent) return false
    this.sentAt ??= message.at
    this.messages = [...this.messages, message]
    return true
  }

  /**
   * Decides whether a cancellation that was loaded with the run waits. `recognizeEntry` first finds out whether the run
   * has entered its state. Returns `undefined` if there is nothing left to decide.
   */
  decideAfterLoad(recognizeEntry: () => Effect.Effect<void>): Effect.Effect<void> | undefined {
    this.isLoading &&= this.sentAt !== undefined
    if (!this.isLoading) return undefined
    const { host, status, stop, visit } = this.owned
    // Only an operator or a migration can have moved the run to this exit.
    const isAtExit = host.code.machine.nodes.get(visit.transition.place)!.edges === undefined
    return Effect.map(this.isWaiting ? recognizeEntry() : Effect.void, () => {
      this.isLoading = false
      if (isAtExit && !this.hasTakenEffect) return this.conclude("tooLate")
      if (!this.hasTakenEffect && status !== "undoing" && visit.isInFinalWork) return
      this.conclude("takesEffect")
      stop.cancelBeforeStart()
    })
  }

  /** Call this when a transition has been written, before the run begins its next visit. */
  onTransition(change: Pick<Change, "next" | "standing">): void {
    if (this.isWaiting) this.apply(this.outcomeOf(change))
  }

  /** Call this when the state's `forEach` turns out to read a Stream, which may never end. */
  onStream(): void {
    if (this.isWaiting) this.apply("takesEffect")
  }

  /** Whether `change` must be sent through `commit`. That is rare, and it keeps the change from sharing a write. */
  concerns(change: Change): boolean {
    if (this.messages.length > 0 || (this.owned.visit.isInFinalWork && isIrrevocable(change))) return true
    return this.sentAt !== undefined && (change.next ?? change.standing) !== undefined
  }

  /**
   * Sends a change, after moving the deferred messages out of the inbox. If the journal rejects the change because of a
   * cancellation that this process had not seen, `readInbox` receives that one, and the change is sent again.
   */
  commit(change: Change, send: Commit, readInbox: () => Effect.Effect<void>): Effect.Effect<Committed> {
    return Effect.gen({ self: this }, function* () {
      while (true) {
        const moved = yield* this.moveMessages(change, send)
        if (moved === "Lost") return moved
        const adapted = this.adapt(change)
        const committed = yield* send(adapted)
        if (committed !== "Told")
          return committed === "Written" && adapted.standing !== change.standing ? "Due" : committed
        yield* readInbox()
        if (this.messages.length === 0 || !this.isWaiting) return committed
      }
    })
  }

  private moveMessages({ run, seq }: Change, send: Commit): Effect.Effect<Committed | undefined> {
    const { messages, sentAt } = this
    if (messages.length === 0) return Effect.undefined
    this.messages = []
    const actions = Object.fromEntries(messages.flatMap((message) => Object.entries(actionEntryForMessage(message))))
    const cells = { ...actions, ...runEntries.cancellation.write(run, sentAt!, false) }
    return send({ run, seq, cells, taken: messages.map(({ n }) => n) })
  }

  /** Stores the outcome with the change that decides it, so that no crash can come between them. */
  private adapt(change: Change): Change {
    const { cells, run, standing } = change
    const outcome = this.sentAt === undefined ? "waits" : this.outcomeOf(change)
    if (outcome === "waits") return change
    if (outcome === "tooLate") return { ...change, cells: { ...cells, [runEntries.cancellation.name]: null } }
    return {
      ...change,
      cells: { ...cells, ...runEntries.cancellation.write(run, this.sentAt!, true) },
      standing: standing && !isExecuting(standing) ? { ...standing, wakeAt: this.owned.host.now() } : standing
    }
  }

  private outcomeOf({ next, standing }: Pick<Change, "next" | "standing">): Outcome {
    const { host, visit } = this.owned
    if (next === undefined) return standing !== undefined && isEnded(standing.status) ? "tooLate" : "waits"
    // Only a delayed transition has a checkpoint.
    if (this.hasTakenEffect || standing?.notes !== undefined) return "takesEffect"
    const { edges, hasFinalWork } = host.code.machine.nodes.get(next.place)!
    if (edges === undefined) return "tooLate"
    return hasFinalWork && next.place !== visit.transition.place ? "waits" : "takesEffect"
  }

  private apply(outcome: Outcome): void {
    this.conclude(outcome)
    if (outcome === "takesEffect" && !this.owned.isReleased) this.owned.stop.handleCommand("cancel")
  }

  /** From here on, a message that is still in the inbox is treated like any other cancellation. */
  private conclude(outcome: Outcome): void {
    if (outcome === "waits") return
    this.messages = []
    this.hasTakenEffect = outcome === "takesEffect"
    if (outcome === "tooLate") this.sentAt = undefined
  }
}
