/**
 * Keeps many concurrent requests to one run from costing quadratic work. Each reply changes the run, so if all waiting
 * senders read the journal after each change, 1,000 requests would take a million statements.
 *
 * A run handles the signals of one name in order. So the senders form a line, and only those at its front read. When one
 * of them has its answer, the next moves up. A later request can still be consumed first, for example if its transaction
 * committed first. So one of the other senders reads the inbox from time to time, and wakes those whose request has gone.
 */
import { Effect, Function, Latch, type Scope, Semaphore } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Journal } from "../journal/Journal.ts"
import { maxPollMillis } from "../journal/watchRuns.ts"

/** A sender reads twice for each of the run's writes, so two senders keep up with the run. */
const frontSize = 2

interface Sender {
  /** The number of the sender's message. */
  readonly n: number
  readonly mayRead: Latch.Latch
}

class Line {
  private readonly journal: Journal
  private readonly run: number
  /** Oldest request first. */
  private readonly senders: Array<Sender> = []
  private readonly inboxReader = Semaphore.makeUnsafe(1)
  /** Opened whenever a sender begins to wait. The front does so after every change of the run. */
  private readonly mayHaveChanged = Latch.makeUnsafe()

  constructor(journal: Journal, run: number) {
    this.journal = journal
    this.run = run
  }

  get isEmpty(): boolean {
    return this.senders.length === 0
  }

  add(sender: Sender): void {
    this.senders.splice(this.senders.findLastIndex(({ n }) => n <= sender.n) + 1, 0, sender)
  }

  remove(sender: Sender): void {
    this.senders.splice(this.senders.indexOf(sender), 1)
    for (const { mayRead } of this.front) mayRead.openUnsafe()
  }

  awaitTurn(sender: Sender): Effect.Effect<void, JournalUnavailable> {
    this.mayHaveChanged.openUnsafe()
    if (this.front.includes(sender)) return Effect.void
    sender.mayRead.closeUnsafe()
    return Effect.raceFirst(sender.mayRead.await, this.inboxReader.withPermit(this.watchInbox))
  }

  private get front(): ReadonlyArray<Sender> {
    return this.senders.slice(0, frontSize)
  }

  private readonly watchInbox = Effect.gen({ self: this }, function* () {
    while (true) {
      yield* Effect.sleep(maxPollMillis)
      this.mayHaveChanged.closeUnsafe()
      const senders = [...this.senders]
      const pending = new Set((yield* this.journal.inbox([this.run])).map(({ n }) => n))
      for (const { mayRead, n } of senders) if (!pending.has(n)) mayRead.openUnsafe()
      yield* this.mayHaveChanged.await
    }
  })
}

const linesOf = Function.memoize((_: Journal) => new Map<string, Line>())

/**
 * Puts the sender of message `n` in line, until the Effect's `Scope` closes. The sender must run the returned Effect
 * before it reads the journal again.
 */
export const joinLine = (
  journal: Journal,
  run: number,
  signal: string,
  n: number
): Effect.Effect<Effect.Effect<void, JournalUnavailable>, never, Scope.Scope> => {
  // In a Cloudflare Worker, one request must not wake the fiber of another.
  if (journal.remote !== undefined) return Effect.succeed(Effect.void)
  const [lines, key] = [linesOf(journal), `${run} ${signal}`]
  const sender = { n, mayRead: Latch.makeUnsafe() }
  const join = Effect.sync(() => {
    const line = lines.get(key) ?? new Line(journal, run)
    lines.set(key, line)
    line.add(sender)
    return line
  })
  const leave = (line: Line) =>
    Effect.sync(() => {
      line.remove(sender)
      if (line.isEmpty) lines.delete(key)
    })
  return Effect.map(Effect.acquireRelease(join, leave), (line) => Effect.suspend(() => line.awaitTurn(sender)))
}
