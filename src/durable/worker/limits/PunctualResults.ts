/**
 * Lets a deadline (`within`, `.after` or a date) count the branches that returned in time, even if their results are
 * still being written.
 *
 * Suppose a join has three seconds, a charge answers after one, and the journal needs twenty to store the answer. The
 * deadline then waits for that write. It does not move: meanwhile no attempt starts, and no other branch may end. If
 * the punctual results complete the join, its function gets the two seconds that were left.
 */
import { type Clock, Effect, Exit, Iterable, Latch } from "effect"
import type { AnyEffect } from "../../../core/graph/HandlerSpec.ts"
import { CurrentTimedWork, offTheClock, TimedWork } from "../../journal/TimedWork.ts"
import { maxStallMillis, minRecheckMillis, type RunLocation, warnOfLongStall } from "./stalls.ts"

interface ResultWrite {
  readonly answeredAt: number
  readonly ended: Latch.Latch
}

/** A deadline that has passed, but has not taken effect yet. */
interface OverdueDeadline {
  readonly punctualBranches: ReadonlySet<string>
  readonly released: Latch.Latch
}

/** What a join does once it has its results: undoing the losers, and calling its function. */
interface Conclusion {
  readonly work: TimedWork
  /** How long after the last answer the journal let the conclusion begin. */
  readonly delayMillis: number
  readonly ended: Latch.Latch
}

export class PunctualResults {
  private readonly run: RunLocation
  private readonly clock: Clock.Clock
  /** By the name of the branch. */
  private readonly writes = new Map<string, ResultWrite>()
  private readonly branches = new Set<TimedWork>()
  private readonly overdue = new Set<OverdueDeadline>()
  private conclusion: Conclusion | undefined
  private lastAnswerAt = 0
  private lastWrittenAt = 0
  private hasDelayedDeadline = false

  constructor(run: RunLocation, clock: Clock.Clock) {
    this.run = run
    this.clock = clock
  }

  /** Measures a branch for the limits around it. Omit `branch` if it waits for a signal, which has its own order. */
  runBranch(branch: string | undefined, effect: AnyEffect): AnyEffect {
    return Effect.withFiber((fiber) => {
      const work = new TimedWork(this.clock, fiber.getRef(CurrentTimedWork))
      this.branches.add(work)
      const ending = Effect.flatMap(Effect.exit(effect), (exit) => {
        if (Exit.isFailure(exit)) this.recordAnswer()
        const held = branch === undefined ? undefined : this.holdBack(branch)
        return held === undefined ? exit : Effect.andThen(held, exit)
      })
      return Effect.onExitPrimitive(work.run(ending), () => void this.branches.delete(work))
    })
  }

  /** Must be called uninterruptibly, as soon as the branch has returned. */
  writeResult<A>(branch: string, writing: Effect.Effect<A>): Effect.Effect<A> {
    const write = { answeredAt: this.now(), ended: Latch.makeUnsafe() }
    this.recordAnswer()
    // Of a hedge's attempts, the first to answer decides whether the branch was in time.
    if (this.writes.has(branch)) return writing
    this.writes.set(branch, write)
    return Effect.onExitPrimitive(writing, () => {
      this.writes.delete(branch)
      this.lastWrittenAt = this.now()
      // `open` wakes the deadline in a later task, so the join counts the result first.
      return Effect.asVoid(write.ended.open)
    })
  }

  /** How long after the last answer the journal finished storing the results. */
  get storingMillis(): number {
    return Math.max(0, this.lastWrittenAt - this.lastAnswerAt)
  }

  runConclusion(effect: AnyEffect): AnyEffect {
    return Effect.withFiber((fiber) => {
      const work = new TimedWork(this.clock, fiber.getRef(CurrentTimedWork))
      const ended = Latch.makeUnsafe()
      this.conclusion = { work, ended, delayMillis: this.storingMillis }
      return Effect.onExitPrimitive(work.run(effect), () => {
        this.conclusion = undefined
        return Effect.asVoid(ended.open)
      })
    })
  }

  /** Waits until a deadline of the state or its join may take effect. Returns `undefined` if it may do so now. */
  beforeDeadline(at: number): Effect.Effect<void> | undefined {
    const punctual = new Map(Iterable.filter(this.writes, ([, { answeredAt }]) => answeredAt < at))
    if (punctual.size === 0 && this.overtimeMillis(at) <= 0) return undefined
    this.hasDelayedDeadline = true
    const waiting = Effect.flatMap(this.awaitWrites([...punctual.values()]), () => this.awaitConclusion(at))
    return this.holdBranches(new Set(punctual.keys()), waiting)
  }

  /** A branch's own deadline waits only for that branch's result, and holds no other branch back. */
  beforeBranchDeadline(branch: string, at: number): Effect.Effect<void> | undefined {
    const write = this.writes.get(branch)
    return write !== undefined && write.answeredAt < at ? write.ended.await : undefined
  }

  /** A timer uses the journal again before its handler is called. If it has had to wait, the branches stay held back. */
  beforeTimerHandler(operation: Effect.Effect<void>): Effect.Effect<void> {
    return this.hasDelayedDeadline ? this.holdBranches(new Set(), operation) : operation
  }

  get isOverdue(): boolean {
    return this.overdue.size > 0
  }

  /** Waits while a deadline is overdue, unless `endingBranch` was in time for it. Returns `undefined` if none is. */
  holdBack(endingBranch?: string): Effect.Effect<void> | undefined {
    for (const { punctualBranches, released } of this.overdue)
      if (endingBranch === undefined || !punctualBranches.has(endingBranch))
        return Effect.flatMap(offTheClock(released.await), () => this.holdBack(endingBranch) ?? Effect.void)
    return undefined
  }

  /** An answer after the deadline does not count, so it must not use up the time that is left for the join's function. */
  private recordAnswer(): void {
    if (!this.isOverdue) this.lastAnswerAt = this.now()
  }

  private holdBranches(punctualBranches: ReadonlySet<string>, waiting: Effect.Effect<void>): Effect.Effect<void> {
    const deadline = { punctualBranches, released: Latch.makeUnsafe() }
    const holding = Effect.suspend(() => {
      this.overdue.add(deadline)
      return waiting
    })
    return Effect.onExitPrimitive(holding, () => {
      this.overdue.delete(deadline)
      // `open` wakes the branches in a later task, so the deadline takes effect first.
      return Effect.asVoid(deadline.released.open)
    })
  }

  private awaitWrites(writes: ReadonlyArray<ResultWrite>): Effect.Effect<void> {
    const written = Effect.forEach(writes, ({ ended }) => ended.await, { discard: true })
    const orElse = (): Effect.Effect<void> => {
      if (!Iterable.some(this.branches, ({ isWorking }) => isWorking)) return this.awaitWrites(writes)
      this.writes.clear()
      return warnOfLongStall(this.run)
    }
    return Effect.timeoutOrElse(written, { duration: maxStallMillis, orElse })
  }

  private awaitConclusion(at: number): Effect.Effect<void> {
    const millis = this.overtimeMillis(at)
    if (this.conclusion === undefined || millis <= 0) return Effect.void
    const waiting = Effect.timeoutOption(this.conclusion.ended.await, Math.max(millis, minRecheckMillis))
    return Effect.flatMap(waiting, () => this.awaitConclusion(at))
  }

  /** How long the join's conclusion would still have until `at`, had the journal taken no time. */
  private overtimeMillis(at: number): number {
    if (this.conclusion === undefined) return 0
    const lostMillis = this.conclusion.delayMillis + this.conclusion.work.measureLostMillis()
    return lostMillis === 0 ? 0 : at + lostMillis - this.now()
  }

  private now(): number {
    return this.clock.currentTimeMillisUnsafe()
  }
}
