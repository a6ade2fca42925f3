/** Messages of a durable run while this process executes it: those that have arrived, and those that the run has taken. */
import { Effect, Option, Result } from "effect"
import type { Node, Reply } from "../../core/engine/model.ts"
import type { Run } from "../../core/engine/run/Run.ts"
import { cellOfMessage } from "../encoding/actions.ts"
import type { StoreBuffer } from "../encoding/runStore.ts"
import type { Change, Message, Part } from "../journal/Journal.ts"
import type { Host } from "./Host.ts"
import { joined } from "./joined.ts"
import type { Stop } from "./Stop.ts"
import type { VisitParts } from "./VisitParts.ts"

/** The execution that receives the messages. */
interface Recipient {
  readonly key: number
  readonly run: Run
  readonly cells: StoreBuffer
  readonly parts: VisitParts
  readonly stop: Stop
  readonly isLeft: boolean
}

export class Inbox {
  private readonly host: Host
  private readonly owner: Recipient
  /** Numbers of the messages that have arrived and are not signals. */
  readonly commands: Array<number> = []
  /** Numbers of the messages that have arrived. The same message may arrive twice: with the inbox, and by a delivery. */
  private received: Set<number> | undefined
  /** Whether the journal may have signals that the run has not received here. New signals are behind them, and wait in the journal. */
  hasMoreSignals = false
  /** Number of the messages that were loaded with the run. */
  private readonly loaded: number

  constructor(host: Host, owner: Recipient, messages: ReadonlyArray<Message>, hasMoreSignals: boolean) {
    this.host = host
    this.owner = owner
    this.loaded = messages.length
    for (const message of messages) this.receive(message)
    this.hasMoreSignals = hasMoreSignals
  }

  /** Whether the run may have messages that were not loaded with it. */
  get hasNews(): boolean {
    return this.hasMoreSignals || (this.received?.size ?? 0) > this.loaded
  }

  /** Receives a message. Returns false for a signal that the present state does not answer. */
  receive(message: Message): boolean {
    const { kind, n } = message
    this.received ??= new Set()
    if (this.received.has(n) || (kind === "signal" && this.hasMoreSignals)) return true
    this.received.add(n)
    if (kind === "signal" || kind === "ask") return this.receiveSignal(message)
    const { cells, isLeft, stop } = this.owner
    this.commands.push(n)
    cells.addAction(cellOfMessage(message))
    // The process that continues the run gets this message, too.
    if (kind !== "ended" && !isLeft) stop.obey(kind)
    return true
  }

  private receiveSignal({ kind, n, name, payload }: Message): boolean {
    const { hooks, signals } = this.owner.run
    const read = Result.try(() => this.host.code.codecs.signal(name).decode(payload))
    // Other code has sent a signal that this code cannot read. The run is blocked for that reason when it is taken next. A sender that
    // waits for a reply gets none.
    if (kind === "signal" && Result.isFailure(read)) return true
    const signal = { name, payload: Result.getOrUndefined(read), number: n }
    const isWanted = Result.isSuccess(read) && (kind === "signal" || signals.keeps(name))
    if (isWanted) {
      signals.mailbox.putBack(signal)
      hooks?.signalled(name, signal.payload)
    } else signals.drop(signal)
    return isWanted
  }

  /** Whether the journal may have signals that a state needs, and that the run has not received here. */
  mayMiss({ needsSignals }: Node): boolean {
    return this.hasMoreSignals && needsSignals
  }

  /** Loads all signals of the run. */
  get readSignals(): Effect.Effect<void> {
    return Effect.suspend(() => {
      // Signals that arrive meanwhile may be missing in the inbox, so `receive` has to accept them.
      this.hasMoreSignals = false
      return this.readInbox
    })
  }

  get readInbox(): Effect.Effect<void> {
    return Effect.map(this.host.inboxOf(this.owner.key), (inbox) => {
      for (const message of inbox) this.receive(message)
    })
  }

  /** Returns the changes for the taken signals, with their replies. Replies are written with the next change of the run, or never. */
  withSignals(
    parts: ReadonlyArray<Part> | undefined,
    commands: ReadonlyArray<number>
  ): Pick<Change, "taken" | "parts"> {
    const takenSignals = this.owner.run.signalsIfAny?.allTaken ?? []
    if (takenSignals.length === 0) return { taken: commands, parts }
    const replies = takenSignals.flatMap((taken) => this.writeReply(taken))
    return { taken: [...takenSignals.map(({ signal }) => signal.number), ...commands], parts: joined(parts, replies) }
  }

  writeReply({ reply, signal }: Reply): ReadonlyArray<Part> {
    if (Option.isNone(reply)) return []
    const value = this.host.code.codecs.reply(signal.name).encode(reply.value)
    const name = String(signal.number)
    return [{ ...this.owner.parts.newKey(), state: this.owner.run.state, kind: "reply", name, value, undo: false }]
  }
}
