/** Plays a scenario in virtual time, in which one worker after another uses the same memory journal. */
import { type Duration, Effect, Layer, Logger } from "effect"
import type { Journal } from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { passing } from "../support/processes.ts"

export const playInMemory = <Client, E>(
  client: Layer.Layer<Client, E, Journal>,
  scenario: (warnings: ReadonlyArray<string>) => Effect.fn.Return<void, unknown, NoInfer<Client> | Journal>
) => {
  const warnings: Array<string> = []
  const logger = Logger.make(({ logLevel, message }) => logLevel === "Warn" && warnings.push(String(message)))
  return Effect.gen(() => scenario(warnings)).pipe(
    Effect.provide([Layer.provideMerge(client, MemoryJournal.layer), Logger.layer([logger])]),
    passing
  )
}

/** Starts a worker, runs `action` in it, and shuts the worker down `duration` later. */
export const workFor = <A, E, R, Needed = never>(
  duration: Duration.Input,
  worker: Layer.Layer<A, E, R>,
  action: Effect.Effect<unknown, unknown, Needed> = Effect.void
) => Effect.provide(Effect.andThen(action, Effect.sleep(duration)), Layer.fresh(worker))
