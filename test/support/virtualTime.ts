/** Virtual time for tests of programs that use async functions and `open`, and so cannot run inside `it.effect`. */
import { setImmediate } from "node:timers/promises"
import { Clock, type Duration, Effect, Exit, Layer, Scope } from "effect"
import * as TestClock from "effect/testing/TestClock"
import type * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { onTestFinished } from "vitest"

/** Nothing here does I/O, so a fixed number of turns of the event loop lets every Promise and fiber come to rest. */
const settle = async (): Promise<void> => {
  for (let turn = 0; turn < 30; turn++) await setImmediate()
}

/** Creates a clock and a journal that last until the current test ends. */
export const virtualTime = async () => {
  const scope = Scope.makeUnsafe()
  onTestFinished(() => Effect.runPromise(Scope.close(scope, Exit.void)))
  const services = Layer.provideMerge(MemoryJournal.layer, TestClock.layer({ warningDelay: "1 hour" }))
  const context = await Effect.runPromise(Layer.buildWithScope(services, scope))
  const run = Effect.runPromiseWith(context)
  return {
    /** The `journal` option of `open`. It also brings the clock, and keeps its runs after `close`. */
    journal: Layer.succeedContext<Durable.Journal>(context),
    now: (): number => Effect.runSyncWith(context)(Clock.currentTimeMillis),
    /** Rejects if `signal` is aborted first. */
    sleep: (duration: Duration.Input, signal?: AbortSignal): Promise<void> => run(Effect.sleep(duration), { signal }),
    /** Moves the clock in steps, so that the runs can set their next timers. */
    pass: async (steps: number, step: Duration.Input): Promise<void> => {
      await settle()
      for (let count = 0; count < steps; count++) await run(TestClock.adjust(step)).then(settle)
    }
  }
}
