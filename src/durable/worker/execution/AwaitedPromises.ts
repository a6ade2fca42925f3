/** The Promises for which an execution waits. Its journal gets the oldest overdue one, so that every process can show it. */
import { Effect, Semaphore } from "effect"
import type { PromiseWatch } from "../../../core/engine/call/overdue.ts"
import type { CompensatedCall } from "../../../core/engine/model.ts"
import { readOverdue, writeOverdue } from "../../encoding/overdueWait.ts"
import type { LoadedRun } from "../../journal/Journal.ts"
import type { Host } from "../Host.ts"
import type { Stop } from "./Stop.ts"

/** The execution that waits. */
interface Awaiter {
  readonly loaded: LoadedRun
  readonly seq: number
  readonly stop: Stop
  readonly parts: { writeUnsettled(calls: ReadonlyArray<CompensatedCall>): Effect.Effect<void> }
}

export class AwaitedPromises implements PromiseWatch {
  private readonly host: Host
  private readonly owner: Awaiter
  readonly open: PromiseWatch["open"] = new Set()
  private readonly overdue: Array<string> = []
  /** What the journal has. */
  private shown: string | undefined
  private writes: Semaphore.Semaphore | undefined

  constructor(host: Host, owner: Awaiter) {
    this.host = host
    this.owner = owner
    this.shown = readOverdue(owner.loaded)
  }

  get compensated(): ReadonlyArray<CompensatedCall> {
    return [...this.open].flatMap(({ compensated }) => compensated ?? [])
  }

  show(what: string): Effect.Effect<void> {
    const { overdue, owner } = this
    const after = (change: () => unknown) => Effect.andThen(Effect.sync(change), this.write())
    // The functions work on in this process, so they may take effect even after their `unfinished`.
    const noted = Effect.suspend(() => owner.parts.writeUnsettled(this.compensated))
    return Effect.acquireUseRelease(
      after(() => overdue.push(what)),
      () => Effect.andThen(owner.stop.whenTerminated, Effect.uninterruptible(Effect.asVoid(Effect.exit(noted)))),
      () => after(() => overdue.splice(overdue.indexOf(what), 1))
    )
  }

  /** Removes what the previous owner has waited for; `undefined` if there is nothing. */
  forgetEarlier(): Effect.Effect<void> | undefined {
    return this.shown === undefined ? undefined : this.write()
  }

  private write(): Effect.Effect<void> {
    const writing = Effect.suspend(() => {
      const { loaded, seq, stop } = this.owner
      const [what] = this.overdue
      if (what === this.shown || stop.reason === "lost") return Effect.void
      this.shown = what
      // A write that a stop has cut off must not end the wait for a Promise.
      return Effect.asVoid(Effect.exit(this.host.commit(writeOverdue(loaded.key, seq, what))))
    })
    this.writes ??= Semaphore.makeUnsafe(1)
    return this.writes.withPermit(writing)
  }
}
