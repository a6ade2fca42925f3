/**
 * Gives a run one write in flight, through all the retries of that write.
 *
 * Many changes replace a whole value, such as the run's metadata or checkpoint. Suppose one fails in an outage and waits
 * a second for its retry, while a signal handler's later change succeeds. The retry would then put the older value back.
 * So a run's changes reach the journal in the order in which they were built.
 *
 * A waiting change may be lazy, which means that it is built only when the write in flight has ended. It then covers
 * whatever has happened meanwhile, so a hundred waiting branches serialize a shared value only once.
 */
import { Effect, type Exit, type Fiber, Iterable } from "effect"
import { getDispatcher } from "../../../core/base/effectInternals.ts"
import type { Hooks } from "../../../core/engine/visit/Visit.ts"
import type { Change, Committed } from "../../journal/Journal.ts"
import type { BuildWrite, Send, Write } from "../host/Write.ts"
import { MergedChange } from "./MergedChange.ts"

type AnyFiber = Fiber.Fiber<unknown, unknown>

interface QueueHost {
  /** Retries until the journal has answered. */
  commit(change: Change, watching: Pick<Hooks, "stalled">): Effect.Effect<Committed>
  onEmpty(run: number): void
}

interface Waiter {
  readonly fiber: AnyFiber
  readonly build: BuildWrite<unknown>
  /** `undefined` until a lazy write has been built. */
  write: Write<unknown> | undefined
  /** What a lazy waiter continues with, if it has turned out to have nothing to write. */
  next?: Effect.Effect<unknown>
  readonly resume: (next: Effect.Effect<unknown>) => void
}

/** A waiter that is done with the queue, and the Effect that it continues with. */
type Answered = readonly [Waiter, Effect.Effect<unknown>]

/** The queue of one run. It exists only while the run has a write in flight or waiting. */
export class WriteQueue {
  private readonly run: number
  private readonly host: QueueHost
  private waiting: Set<Waiter> | undefined
  /** The fiber that is sending a write. It sends the changes of the followers too. */
  private leader: AnyFiber | undefined
  private followers: ReadonlyArray<Waiter> | undefined
  private hooks: Write<unknown>["hooks"]
  /** Why the write in flight has to wait, if the journal is unavailable. */
  private outage: string | undefined

  constructor(run: number, host: QueueHost) {
    this.run = run
    this.host = host
  }

  /** Sends a write in `fiber`, which must call `onFailure` if the Effect fails or is never started. */
  lead<A>(fiber: AnyFiber, write: Write<A>, change: Change, send: Send | undefined): Effect.Effect<A> {
    this.leader = fiber
    this.hooks = write.hooks
    const sending = send?.((change) => this.host.commit(change, this)) ?? this.host.commit(change, this)
    return Effect.flatMap(sending, (committed) => {
      const next = write.onAnswer(committed)
      this.endTurn(fiber, (follower) => answer(follower, committed))
      return next
    })
  }

  /** Adds a waiter, which may be resumed as the next leader. Returns the Effect that removes it again. */
  wait(waiter: Waiter): Effect.Effect<void> {
    this.waiting ??= new Set()
    this.waiting.add(waiter)
    if (this.outage !== undefined) waiter.write?.hooks?.stalled(this.outage)
    return Effect.sync(() => this.waiting?.delete(waiter))
  }

  onFailure(fiber: AnyFiber | undefined, failure: Exit.Failure<unknown, never>): void {
    if (fiber !== undefined && fiber === this.leader) this.endTurn(fiber, () => failure)
  }

  /** Reports an outage for the run, even if the write in flight is one that nobody watches. */
  stalled(reason: string): void {
    this.outage = reason
    const others = [...(this.followers ?? []), ...(this.waiting ?? [])]
    const hooks = this.hooks ?? others.find(({ write }) => write?.hooks)?.write?.hooks
    hooks?.stalled(reason)
  }

  private endTurn(fiber: AnyFiber, resultOf: (follower: Waiter) => Effect.Effect<unknown>): void {
    const answered = this.followers?.map((follower): Answered => [follower, resultOf(follower)])
    this.leader = this.followers = this.hooks = this.outage = undefined
    if (!answered?.length && !this.waiting?.size) this.host.onEmpty(this.run)
    // Let the leader go on first. Otherwise a branch could win a race, although another's result was stored before its own.
    else getDispatcher(fiber).scheduleTask(() => this.beginNextTurn(answered ?? []), 0)
  }

  private beginNextTurn(answered: ReadonlyArray<Answered>): void {
    // These fibers often write again immediately, and can then share the next commit.
    for (const [{ resume }, next] of answered) resume(next)
    const unwritten: Array<Answered> = []
    const merged = new MergedChange()
    const followers: Array<Waiter> = []
    let leader: { waiter: Waiter; write: Write<unknown>; send: Send | undefined } | undefined
    for (const waiter of this.inBuildOrder()) {
      const { write } = waiter
      if (write?.stop?.reason === "lost") unwritten.push([waiter, answer(waiter, "Lost")])
      else if (write === undefined && leader === undefined) unwritten.push([waiter, answer(waiter, "Written")])
      else if (write === undefined) followers.push(waiter)
      else {
        const send = write.withEvents?.()
        if (leader !== undefined && (leader.send ?? send) !== undefined) break
        if (!merged.tryAdd(write.change)) break
        if (leader === undefined) leader = { waiter, write, send }
        else followers.push(waiter)
      }
      this.waiting?.delete(waiter)
    }
    if (leader !== undefined) {
      const { send, waiter, write } = leader
      this.leader = waiter.fiber
      this.followers = followers
      const sending = Effect.suspend(() => this.lead(waiter.fiber, write, merged.change, send))
      waiter.resume(followers.length === 0 ? sending : Effect.uninterruptible(sending))
    } else if (this.waiting?.size) {
      // Lazy changes were left behind for the sake of a change that has since been dropped.
      this.beginNextTurn(unwritten.splice(0))
    } else this.host.onEmpty(this.run)
    for (const [{ resume }, next] of unwritten) resume(next)
  }

  /** Yields the waiters in the order in which their changes were built, and builds the lazy ones on the way. */
  private *inBuildOrder(): Generator<Waiter> {
    const { waiting = new Set<Waiter>() } = this
    // A lazy change must see the visit and the status that an earlier change is about to store.
    let isStatusPending = Iterable.some(waiting, changesStatus)
    for (const waiter of waiting) {
      if ((waiter.write ?? waiter.next) !== undefined) yield waiter
      else if (!isStatusPending) {
        const built = catchDefect(waiter.build)
        if (Effect.isEffect(built)) waiter.next = built
        else waiter.write = built
        isStatusPending = changesStatus(waiter)
        // It is now the newest change, so it goes to the back, where this loop finds it again.
        waiting.delete(waiter)
        waiting.add(waiter)
      }
    }
  }
}

const changesStatus = ({ write }: Waiter): boolean => (write?.change.next ?? write?.change.standing) !== undefined

const answer = ({ next, write }: Waiter, committed: Committed): Effect.Effect<unknown> =>
  write === undefined ? next! : catchDefect(() => write.onAnswer(committed))

/** These calls are made on behalf of another fiber, which must get the defect if one throws. */
const catchDefect = <A>(call: () => A): A | Effect.Effect<never> => {
  try {
    return call()
  } catch (defect) {
    return Effect.die(defect)
  }
}
