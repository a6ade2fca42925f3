/** A handle has `events` only if `fork` was asked for them, because keeping them makes every signal much dearer. */
import type { Stream } from "effect"
import type { RunEvent } from "../types/Event.ts"

/** The getter is inherited, so spreading or printing a handle does not call it. */
export class HandleWithoutEvents {
  get events(): never {
    throw new TypeError("This handle keeps no events: start the run with `fork(input, { events: true })`")
  }
}

export const withEvents = <Handle extends object>(
  handle: Handle,
  events: Stream.Stream<RunEvent> | undefined
): Handle => (events === undefined ? Object.assign(new HandleWithoutEvents(), handle) : { ...handle, events })
