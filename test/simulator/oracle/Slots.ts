/** Checks that a worker executes no more orders at a time than its `concurrency` allows. */
import type { Step } from "../life/Life.ts"
import type { Context } from "../program/untyped.ts"
import type { World } from "../world/World.ts"

interface Call {
  readonly order: string
  readonly isTip: boolean
  readonly isUndo: boolean
  /** False once the engine has abandoned the call. An async function cannot be stopped, so it may still be running. */
  readonly isAwaited: () => boolean
}

const isGuardedPoll = ({ guard, guardedBy, kind }: Step): boolean => kind === "poll" && Boolean(guard || guardedBy)

const hasOverlappingAttempts = ({ child, guard, undo }: Step): boolean => guard === "hedge" && !child && !undo

export class Slots {
  private readonly calls = new Set<Call>()
  private readonly world: World

  constructor(world: World) {
    this.world = world
  }

  /** Records that a handler or compensation has started, and returns a function that records its end. */
  enter({ run, signal }: Context, isAwaited: () => boolean): () => void {
    const { slots, steps } = this.world.life
    // Children have their own workers, and their ids contain a slash.
    if (slots === undefined || run.id.includes("/")) return () => {}
    // A run gives up its slot at a shared rate, and finishes that step even if the worker has filled up meanwhile.
    // The same happens if one attempt of a hedging guard waits for a long time while the other one works.
    if (steps.some((step) => step.sharedRate || hasOverlappingAttempts(step))) return () => {}
    // A guarded poll stays in memory without a slot during its pauses, and its timers fire there.
    if (steps.some((step) => isGuardedPoll(step) && (step.remind || step.giveUp))) return () => {}
    const call = { order: run.id, isAwaited, isTip: /^tip/.test(signal ?? ""), isUndo: "workKey" in run }
    this.calls.add(call)
    const awaited = [...this.calls].filter((one) => one.isAwaited())
    const orders = new Set(awaited.map(({ order }) => order))
    const working = new Set(awaited.flatMap(({ isTip, order }) => (isTip ? [] : order)))
    const goingForward = new Set(awaited.flatMap(({ isTip, isUndo, order }) => (isTip || isUndo ? [] : order)))
    const hasGuardedPoll = steps.some(isGuardedPoll)
    if (orders.size > slots)
      this.world.violateUnlessLimit(
        hasGuardedPoll &&
          ((working.size <= slots && "a signal between the calls of a guarded poll") ||
            (goingForward.size <= slots && "a rollback between the calls of a guarded poll")),
        "a worker exceeds its concurrency",
        [...orders].join(", ")
      )
    return () => this.calls.delete(call)
  }
}
