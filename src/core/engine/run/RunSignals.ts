/** Signals and times of a run: which signals it keeps, and which of them its present visit has taken. */
import { Option } from "effect"
import type { Keys, Machine, Node, Reply, RunJournal, Signals } from "../model.ts"
import type { WaitNotes } from "./checkpoint.ts"
import { type Frame, isDiscarded } from "./frame.ts"
import { Mailbox, type Received } from "./mailbox.ts"

/** A run, as far as its signals need it. */
interface Receiver {
  readonly machine: Machine
  readonly node: Node
  readonly seq: number
  readonly keys: Keys
  readonly journal: RunJournal | undefined
}

/** A signal that a visit has taken. */
export interface Taken extends Reply {
  readonly frame: Frame | undefined
}

export class RunSignals implements Signals {
  private readonly run: Receiver
  readonly mailbox: Mailbox = new Mailbox()
  beginsAt: number | undefined = undefined
  /** Target of a delayed transition, until the run enters it. */
  private next: Node | undefined = undefined
  /** Whether the run has ended, and takes no signals. */
  private isDeaf = false
  /** Signals that the present visit has taken, and may have to put back. */
  private taken: ReadonlyArray<Taken> | undefined = undefined
  private ownDeadlines: Map<string, number> | undefined = undefined
  /** Notes of the last wait of a run in memory, with the number of its visit. */
  private wait: (WaitNotes & { readonly seq: number }) | undefined = undefined

  constructor(run: Receiver) {
    this.run = run
  }

  get firstDeadlines(): Map<string, number> {
    this.ownDeadlines ??= this.run.journal?.cells.firstDeadlines ?? new Map()
    return this.ownDeadlines
  }

  /** Drops the signals that a state does not hear, as the run enters it. */
  enter(node: Node): void {
    this.forget(node, this.beginsAt === undefined ? node.acceptedSignals : node.policySignals)
  }

  /** Puts back the signals that were taken within a frame, except those of the inner frame `kept`. */
  putBack(frame: Frame, kept: Frame | undefined): void {
    this.taken = this.taken?.filter((taken) => {
      const isPutBack = isDiscarded(taken.frame, frame, kept)
      if (isPutBack) this.mailbox.putBack(taken.signal)
      return !isPutBack
    })
  }

  keeps(signal: string): boolean {
    const { answered, droppedSignals } = this.run.machine
    if (this.isDeaf) return !answered.has(signal) && !droppedSignals.has(signal)
    return !droppedSignals.has(signal) || this.heard.has(signal)
  }

  /** Signals that the run hears. Until the work of a state starts, these are the signals of its policies. */
  private get heard(): ReadonlySet<string> {
    const { beginsAt, next } = this
    const { node } = this.run
    return next?.policySignals ?? (beginsAt === undefined ? node.acceptedSignals : node.policySignals)
  }

  /** Notes the target of a delayed transition, and drops the signals that the policies of the target do not hear. */
  headFor(next: Node): void {
    this.next = next
    this.forget(next, next.policySignals)
  }

  /** Ends the delay of a transition. The signals that came during the delay came in no state. */
  arrive(next: Node): void {
    // A target whose policies hear signals was entered before the delay.
    this.next = next.policySignals.size === 0 ? next : undefined
    this.forget(next, next.acceptedSignals)
    this.next = undefined
  }

  /** Drops the signals that a place does not hear, unless they are kept for a later one. Returns the dropped signals. */
  forget(next: Node, heard: ReadonlySet<string>): ReadonlyArray<Received> {
    const { droppedSignals } = this.run.machine
    const early = next === this.run.node && next !== this.next ? undefined : next.early
    const names = this.mailbox.names.filter(
      (name) => early?.has(name) || (droppedSignals.has(name) && !heard.has(name))
    )
    if (names.length === 0) return []
    const dropped = this.mailbox.drop(new Set(names))
    for (const signal of dropped) this.drop(signal)
    return dropped
  }

  take(names: ReadonlySet<string>, frame: Frame | undefined): Received | undefined {
    const signal = this.mailbox.take(names)
    const isNoted = frame !== undefined || this.run.journal !== undefined || signal?.answer !== undefined
    if (signal !== undefined && isNoted) this.taken = [...(this.taken ?? []), { signal, frame, reply: Option.none() }]
    return signal
  }

  answer(signal: Received, reply: unknown): void {
    this.taken = this.taken?.map((taken) => (taken.signal === signal ? { ...taken, reply: Option.some(reply) } : taken))
  }

  refuse(signal: Received, reply: Option.Option<unknown>): void {
    this.waitNotes.keyHolder ??= "signal"
    this.settle(signal)
    // The journal has to write the refusal. Without a frame, the signal is never put back.
    if (this.run.journal !== undefined) this.taken = [...(this.taken ?? []), { signal, frame: undefined, reply }]
    signal.answer?.(reply)
  }

  drop(signal: Received): void {
    if (this.run.journal !== undefined)
      this.taken = [...(this.taken ?? []), { signal, frame: undefined, reply: Option.none() }]
    signal.answer?.(Option.none())
  }

  get waitNotes(): WaitNotes {
    const { journal, seq } = this.run
    if (journal !== undefined) return journal.visit.notes
    if (this.wait?.seq !== seq) this.wait = { seq }
    return this.wait
  }

  claimKey(signal: number | undefined, frame: Frame | undefined): boolean {
    const { waitNotes } = this
    const { firstCall, keyHolder } = waitNotes
    const generation = this.run.keys.generationOf(undefined, frame)?.state ?? 1
    if (firstCall?.life === generation) return firstCall.signal === signal
    if (signal === undefined ? keyHolder === "signal" : keyHolder !== undefined) return false
    waitNotes.firstCall = { life: generation, signal }
    return true
  }

  settle(signal: Received): void {
    this.taken = this.taken?.filter((taken) => taken.signal !== signal)
  }

  /** Signals that the present visit has taken so far. */
  get allTaken(): ReadonlyArray<Taken> {
    return this.taken ?? []
  }

  /** Makes the results of the present visit final, and sends the replies. The visit has chosen its transition. */
  commit(): void {
    if (this.taken !== undefined) for (const { reply, signal } of this.taken) signal.answer?.(reply)
    this.taken = undefined
  }

  /** Informs the senders of signals that the run has ended without a reply. */
  end(): void {
    this.isDeaf = true
    if (this.taken !== undefined) for (const { signal } of this.taken) signal.answer?.(Option.none())
    for (const { answer } of this.mailbox.drop(this.run.machine.answered)) answer?.(Option.none())
  }
}
