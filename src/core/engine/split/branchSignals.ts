/** Branches that wait for signals. Each signal goes to the first branch that accepts it. */
import { Effect } from "effect"
import type { BranchSignal } from "../../graph/Spec.ts"
import type { Run, Visit } from "../model.ts"
import { performing } from "../result.ts"
import type { Received } from "../run/mailbox.ts"

/** Branch that waits for a signal. */
interface Claim {
  readonly name: string
  readonly accepts: (signal: Received) => boolean
  readonly take: (given: Effect.Effect<Received>) => void
}

/** The branches of one visit that wait for signals. */
export class Claims {
  private readonly run: Run
  private readonly open = new Set<Claim>()
  private readonly stop: () => void
  /** Whether branches are starting. Signals wait until all of them have started. */
  private isHeld = false
  /** Whether every branch has started. A signal that no branch accepts is dropped then. */
  private isComplete = false

  constructor(run: Run) {
    this.run = run
    this.stop = run.signals.mailbox.listen(() => this.offer())
  }

  get size(): number {
    return this.open.size
  }

  get names(): ReadonlySet<string> {
    return new Set([...this.open].map(({ name }) => name))
  }

  /** Waits for a signal for a branch. `contextOf` returns the visit for the function that accepts a payload. */
  claim({ accepts, signal: name }: BranchSignal, contextOf: (signal: unknown) => Visit): Effect.Effect<Received> {
    const isAccepted = accepts === undefined ? undefined : performing(accepts)
    return Effect.callback((resume) => {
      const claim: Claim = {
        name,
        accepts: ({ payload }) => isAccepted === undefined || isAccepted(contextOf(payload)) === true,
        take: resume
      }
      this.open.add(claim)
      this.offer()
      return Effect.sync(() => void this.open.delete(claim))
    })
  }

  /** Holds signals back while branches start. */
  hold(): void {
    this.isHeld = true
  }

  /** Delivers signals to the started branches. `isComplete` says whether these are all branches. */
  release(isComplete: boolean): void {
    this.isHeld = false
    this.isComplete = isComplete
    this.offer()
  }

  close(): void {
    this.stop()
  }

  private offer(): void {
    if (this.isHeld) return
    let left: Array<Received> = []
    const { mailbox } = this.run.signals
    for (let signal = mailbox.take(this.names); signal !== undefined; signal = mailbox.take(this.names)) {
      const claim = this.claimFor(signal)
      if (claim !== undefined) {
        // The branch may end at once, and the next one starts. It may accept the signals that are left.
        this.putBack(left)
        left = []
        claim.take(Effect.succeed(signal))
      } else if (this.isComplete) this.run.signals.drop(signal)
      else left.push(signal)
    }
    this.putBack(left)
  }

  private putBack(signals: ReadonlyArray<Received>): void {
    this.isHeld = true
    for (const signal of signals) this.run.signals.mailbox.putBack(signal)
    this.isHeld = false
  }

  /** Returns the first branch that accepts a signal. It does not wait for signals any more. */
  private claimFor(signal: Received): Claim | undefined {
    for (const claim of this.open) {
      if (claim.name !== signal.name) continue
      try {
        if (!claim.accepts(signal)) continue
      } catch (defect) {
        // The branch fails with this defect. It does not concern the sender of the signal.
        this.open.delete(claim)
        claim.take(Effect.die(defect))
        return undefined
      }
      this.open.delete(claim)
      return claim
    }
    return undefined
  }
}
