/** Keeps idle virtual time cheap while the sender of a signal waits for its reply. */
import { Clock, Effect, Latch } from "effect"
import type { Journal } from "../durable/journal/Journal.ts"
import { maxPollMillis } from "../durable/journal/watchRuns.ts"

/** After this many polls, the polling interval has reached `maxPollMillis`. */
const maxIdlePolls = 8

/**
 * A sender polls twice a second, which costs seconds of real time for each virtual day. So the polls pause while no
 * process writes. They resume at their usual times, so the reply arrives when it would have without the pause.
 */
export class IdlePolls {
  private readonly written = Latch.makeUnsafe()
  private count = 0

  recordWrite(): void {
    this.count = 0
    this.written.openUnsafe()
  }

  /** Every poll begins with this call. It returns no markers, so each sender then reads its run. */
  readonly stamps: Journal["stamps"] = () =>
    Effect.gen({ self: this }, function* () {
      if (++this.count > maxIdlePolls) {
        this.written.closeUnsafe()
        yield* this.written.await
        yield* Effect.sleep(maxPollMillis - ((yield* Clock.currentTimeMillis) % maxPollMillis))
      }
      return new Map()
    })
}
