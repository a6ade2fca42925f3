/**
 * Async functions that runs with a slot have left behind. Such a function still works. After a timeout or a cancellation, its run keeps the
 * slot, and ends only when the Promise has settled. A lost race or a handler does not delay the run: its result or reply is awaited.
 */
import { Effect } from "effect"
import type { Run } from "../../core/engine/model.ts"

/** Longest time for which a function holds the slot after it was aborted, in milliseconds. A Promise may never settle. */
const longest = 30_000

/** Time after which a run logs what it waits for, in milliseconds. A function that obeys its signal has ended by then. */
const quiet = 1_000

interface Left {
  readonly run: number
  readonly state: string
  readonly settled: Promise<unknown>
  /** Time at which the function no longer holds the slot, in milliseconds since the epoch. */
  readonly until: number
  /** Whether the run has had a timeout since. */
  isHeld: boolean
}

export class LeftFunctions {
  private readonly now: () => number
  /** The oldest comes first. */
  private readonly all = new Set<Left>()

  constructor(now: () => number) {
    this.now = now
  }

  add(run: number, state: string, promise: Promise<unknown>): void {
    const now = this.now()
    // The run of such a function may have ended in another process.
    for (const old of this.all) {
      if (old.until > now) break
      this.all.delete(old)
    }
    const remove = () => this.all.delete(left)
    const left: Left = { run, state, settled: promise.then(remove, remove), until: now + longest, isHeld: false }
    this.all.add(left)
  }

  /** Lets the functions that a run has left so far hold its slot. */
  hold(run: number): void {
    for (const left of this.all) left.isHeld ||= left.run === run
  }

  /** Waits once for the functions that hold the slot of a run; `undefined` if it has none. If the run is cancelled, all of them do. */
  waitFor(
    key: number,
    { id, workflow }: Pick<Run, "id" | "workflow">,
    isCancelled: boolean
  ): Effect.Effect<void> | undefined {
    if (this.all.size === 0) return undefined
    const own = [...this.all].filter(
      (left) => left.run === key && this.all.delete(left) && (isCancelled || left.isHeld)
    )
    const last = own.at(-1)
    if (last === undefined) return undefined
    const settled = Effect.asVoid(Effect.promise(() => Promise.all(own.map((left) => left.settled))))
    const within = (millis: number, orElse: Effect.Effect<void>) =>
      Effect.timeoutOrElse(settled, { duration: Math.max(0, millis), orElse: () => orElse })
    const run = `Run '${id}' of workflow '${workflow}'`
    const states = [...new Set(own.map(({ state }) => `'${state}'`))].join(", ")
    const waiting = Effect.logWarning(
      `${run} keeps its slot until an aborted function of state ${states} has ended, for up to ${longest / 1000} seconds: pass \`abortSignal\` to what that function awaits`
    )
    const givingUp = Effect.logWarning(
      `${run} gives up its slot, although an aborted function of state ${states} has not ended. The next run may work beside that function: pass \`abortSignal\` to what it awaits`
    )
    const left = last.until - this.now()
    return left <= quiet
      ? within(left, givingUp)
      : within(quiet, Effect.andThen(waiting, within(left - quiet, givingUp)))
  }
}
