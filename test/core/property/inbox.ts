/**
 * The signals of a run, as the reference interpreter sees them: the present state decides which of them are kept, and what those are told
 * who have sent them.
 */
import { describeAnswer, isAnswered, isFleeting, type Signal } from "./model.ts"
import { Trace } from "./observation.ts"

/** Names of signals. */
export type Names = ReadonlySet<string>

export const nothing: Names = new Set()

export class Inbox {
  /** What whoever has sent a signal that has a reply is told. */
  readonly answers = new Trace()
  /** Those that have come when the run neither heard nor kept them. */
  readonly unheard = new Set<Signal>()
  private readonly sent: ReadonlyArray<Signal>
  /** Those that no state has taken or dropped yet, the oldest first, also those that are still to come. */
  private readonly left: Array<Signal>
  /** What the run hears; `undefined` when it has ended. */
  private hears: Names | undefined = nothing
  /** Until when it is known which signals were kept. */
  private knownUntil = 0

  constructor(sent: ReadonlyArray<Signal>) {
    this.sent = sent
    this.left = [...sent]
  }

  /** The oldest signal of some names, also if it is still to come. */
  oldest(isWanted: (name: string) => boolean): Signal | undefined {
    return this.left.find(({ name }) => isWanted(name))
  }

  take(signal: Signal): void {
    this.left.splice(this.left.indexOf(signal), 1)
  }

  putBack(signals: ReadonlyArray<Signal>): void {
    this.left.push(...signals)
    this.left.sort((a, b) => this.sent.indexOf(a) - this.sent.indexOf(b))
  }

  reply(signal: Signal, time: number, answer: number | "NotWaiting"): void {
    if (isAnswered(signal.name)) this.answers.add(time, describeAnswer(signal, answer))
  }

  /** The run hears other signals from a time on. Of those that are there, it drops what it does not hear or keep, and the `early` ones. */
  hear(time: number, hears: Names, early = nothing): void {
    this.pass(time)
    this.drop(time, ({ name }) => early.has(name) || (isFleeting(name) && !hears.has(name)))
    this.hears = hears
  }

  /** The run has ended, and hears nothing. */
  close(time: number): void {
    this.pass(time)
    this.drop(time, ({ name }) => isAnswered(name))
    this.hears = undefined
  }

  /** Drops what has come until a time, and was neither heard nor kept. */
  pass(time: number): void {
    const { hears, knownUntil } = this
    const isKept = ({ name }: Signal) =>
      hears === undefined ? !isAnswered(name) && !isFleeting(name) : !isFleeting(name) || hears.has(name)
    const unheard = this.left.filter((signal) => signal.at > knownUntil && signal.at <= time && !isKept(signal))
    for (const signal of unheard) {
      this.take(signal)
      this.unheard.add(signal)
      this.reply(signal, signal.at, "NotWaiting")
    }
    this.knownUntil = Math.max(knownUntil, time)
  }

  private drop(time: number, isDropped: (signal: Signal) => boolean): void {
    for (const signal of this.left.filter((signal) => signal.at <= time && isDropped(signal))) {
      this.take(signal)
      this.reply(signal, time, "NotWaiting")
    }
  }
}
