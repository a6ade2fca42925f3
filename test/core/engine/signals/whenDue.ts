import { Effect } from "effect"
import { ListeningFor } from "../../../../src/core/engine/signals/Driver.ts"
import type { Receiver, SignalQueue } from "../../../../src/core/engine/signals/SignalQueue.ts"

/** Sleeps as a state does, until a signal or timer of `receiver` is next in line. */
export const whenDue = (queue: SignalQueue, receiver: Receiver): Effect.Effect<unknown> => {
  const waiting = new ListeningFor(queue, receiver, (self) => (queue.peek(receiver) ? Effect.void : self.sleep()))
  // Sound, because sleeping needs no service and cannot fail.
  return waiting as Effect.Effect<unknown, unknown, unknown> as Effect.Effect<unknown>
}
