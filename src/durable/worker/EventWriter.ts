/** Writes the events that runs keep. It writes those of all runs together, and each run at most once a second. */
import { Effect, Latch } from "effect"

/** A run with events to write. */
interface Emitting {
  readonly writeEvents: Effect.Effect<void>
}

export class EventWriter {
  private readonly runs = new Set<Emitting>()
  private readonly emitted = Latch.makeUnsafe()

  /** Schedules the writing of a run's events, within a second. */
  add(run: Emitting): void {
    this.runs.add(run)
    this.emitted.openUnsafe()
  }

  /** Writes the events of added runs, in a loop without end. */
  readonly write: Effect.Effect<never> = Effect.gen({ self: this }, function* () {
    while (true) {
      yield* this.emitted.await
      yield* Effect.sleep("1 second")
      this.emitted.closeUnsafe()
      const runs = [...this.runs]
      this.runs.clear()
      // The journal combines concurrent changes into one transaction.
      yield* Effect.forEach(runs, ({ writeEvents }) => writeEvents, { concurrency: "unbounded", discard: true })
    }
  })
}
