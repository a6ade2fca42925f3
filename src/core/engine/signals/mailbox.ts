/** Signals that a run was sent from outside, stored until a state takes them. */
import type { Effect, Option } from "effect"
import type { NotWaiting } from "../../base/Errors.ts"

/** A signal that is sent. */
export interface Sent {
  readonly name: string
  readonly payload: unknown
  /** Time at which the signal was sent, in milliseconds since the epoch. */
  readonly at: number
  /** Sends the reply to the sender; `None` if there will be no reply. */
  readonly answer?: (reply: Option.Option<unknown>) => void
  /** Notes that the handler of a request may have had an effect under its key. A durable run has this in its metadata instead. */
  readonly noteUsed?: () => void
}

/** A signal that has come. */
export interface Received extends Sent {
  /** Number of signals before this one, of all names. */
  readonly number: number
  /** Whether the signal was sent to be kept for a later state. Its declaration may have changed since. */
  readonly isForLater?: boolean
}

/** Signals of one run that no state has taken yet, the oldest first. */
export class Mailbox {
  /** Results for the senders of signals with an idempotency key, by name and key: the reply, if the signal has one. */
  readonly deliveries = new Map<string, Effect.Effect<unknown, NotWaiting>>()
  private readonly queues = new Map<string, Queue>()
  private count = 0
  private readonly arrived: () => void

  /** `arrived` is called whenever a signal comes. */
  constructor(arrived: () => void) {
    this.arrived = arrived
  }

  put(signal: Sent): void {
    this.putBack({ ...signal, number: this.count++ })
  }

  /** Names of the stored signals. */
  get names(): ReadonlyArray<string> {
    return [...this.queues].flatMap(([name, { first }]) => (first === undefined ? [] : name))
  }

  /** The stored signals, name by name. */
  get all(): ReadonlyArray<Received> {
    return [...this.queues.values()].flatMap(({ all }) => all)
  }

  /** Returns the oldest signal of one of these names, and leaves it there. */
  peek(names: ReadonlySet<string>): Received | undefined {
    return this.oldest(names)?.first
  }

  /** Takes the oldest signal of one of these names. */
  take(names: ReadonlySet<string>): Received | undefined {
    return this.oldest(names)?.take()
  }

  /** Removes the signals of these names, except those to spare, and returns them. */
  drop(names: ReadonlySet<string>, spares: (signal: Received) => boolean = () => false): ReadonlyArray<Received> {
    return [...names].flatMap((name) => {
      const all = this.queues.get(name)?.all ?? []
      this.queues.delete(name)
      for (const signal of all) if (spares(signal)) this.enqueue(signal)
      return all.filter((signal) => !spares(signal))
    })
  }

  /** Whether there is a signal of one of these names. */
  has(names: ReadonlySet<string>): boolean {
    return this.oldest(names) !== undefined
  }

  /** Whether the signal with a number is here. */
  includes(number: number): boolean {
    return [...this.queues.values()].some(
      (queue) =>
        queue.first !== undefined &&
        queue.first.number <= number &&
        queue.all.some((signal) => signal.number === number)
    )
  }

  /** Adds a signal at the position of its number, such as one that was taken before. */
  putBack(signal: Received): void {
    this.enqueue(signal)
    this.arrived()
  }

  private enqueue(signal: Received): void {
    if (!this.queues.has(signal.name)) this.queues.set(signal.name, new Queue())
    this.queues.get(signal.name)!.add(signal)
  }

  /** Returns the queue with the oldest signal of these names. */
  private oldest(names: ReadonlySet<string>): Queue | undefined {
    let oldest: Queue | undefined
    for (const name of names) {
      const queue = this.queues.get(name)
      if (queue?.first === undefined) continue
      if (oldest?.first === undefined || queue.first.number < oldest.first.number) oldest = queue
    }
    return oldest
  }
}

/** The signals of one name, the oldest first. */
class Queue {
  // The signals before `start` are taken.
  private signals: Array<Received | undefined> = []
  private start = 0

  get first(): Received | undefined {
    return this.signals[this.start]
  }

  get all(): ReadonlyArray<Received> {
    // The signals from `start` on are not taken.
    return this.signals.slice(this.start) as ReadonlyArray<Received>
  }

  /** Adds a signal at its position: at the end, or near the beginning if the signal is put back. */
  add(signal: Received): void {
    const last = this.signals.at(-1)
    if (last === undefined || last.number < signal.number) {
      this.signals.push(signal)
      return
    }
    let at = this.start
    while (this.signals[at]!.number < signal.number) at++
    if (at === this.start && at > 0) this.signals[--this.start] = signal
    else this.signals.splice(at, 0, signal)
  }

  take(): Received | undefined {
    const { first } = this
    this.signals[this.start++] = undefined
    // The remaining signals move up when half of the array is taken. This costs one move for each taken signal.
    if (this.start * 2 >= this.signals.length) {
      this.signals = this.signals.slice(this.start)
      this.start = 0
    }
    return first
  }
}
