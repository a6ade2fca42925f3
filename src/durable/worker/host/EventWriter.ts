/**
 * Batches the journal writes for stored events, so that a run that emits many events is written at most once a second.
 */
import { Effect, Exit, Latch } from "effect"

interface RunWithEvents {
  readonly writeEvents: Effect.Effect<void>
}

export class EventWriter {
  private readonly runs = new Set<RunWithEvents>()
  private readonly emitted = Latch.makeUnsafe()

  add(run: RunWithEvents): void {
    this.runs.add(run)
    this.emitted.openUnsafe()
  }

  readonly writeLoop: Effect.Effect<never> = Effect.gen({ self: this }, function* () {
    while (true) {
      yield* this.emitted.await
      yield* Effect.sleep("1 second")
      this.emitted.closeUnsafe()
      const runs = [...this.runs]
      this.runs.clear()
      // Write all runs concurrently, so that the journal combines them into one transaction.
      yield* Exit.asVoidAll(yield* Effect.forEach(runs, (run) => this.write(run), { concurrency: "unbounded" }))
    }
  })

  /** One run's defect must not interrupt the writes of the others. That run gets another turn. */
  private write(run: RunWithEvents): Effect.Effect<Exit.Exit<void>> {
    return Effect.exit(Effect.tapDefect(run.writeEvents, () => Effect.sync(() => this.add(run))))
  }
}
