/**
 * Replaces `EventLog` for a workflow with `telemetry: false`. Past events would keep their payloads in memory, such as
 * a library's closed sockets. So each consumer has a buffer of its own, which holds only what it has not read yet.
 */
import { Effect, Stream } from "effect"
import type { RunEvent } from "../../types/Event.ts"
import { EventConsumer } from "./EventConsumer.ts"
import { EventLog } from "./EventLog.ts"

class UnreadEvents extends EventLog {
  override eventsAfter(seenCount: number): ReadonlyArray<RunEvent> {
    const unread = super.eventsAfter(seenCount)
    this.events.fill(undefined)
    return unread
  }
}

export class LiveEvents {
  private buffers: Set<UnreadEvents> | undefined
  private finished: RunEvent | undefined

  add(event: RunEvent): void {
    if (event._tag === "RunFinished") this.finished = event
    this.buffers?.forEach((buffer) => void buffer.add(event))
  }

  /** Streams the events after the subscription. If the run has ended by then, streams only `RunFinished`. */
  get stream(): Stream.Stream<RunEvent> {
    return Stream.suspend(() => {
      if (this.finished !== undefined) return Stream.succeed(this.finished)
      const buffer = new UnreadEvents()
      this.buffers = (this.buffers ?? new Set()).add(buffer)
      return Stream.ensuring(
        new EventConsumer(buffer, 0).stream,
        Effect.sync(() => this.buffers?.delete(buffer))
      )
    })
  }
}
