/** Gives the machines of all libraries one interface, so that the same script can drive them. */
import { Effect, Fiber, Queue, type Scope } from "effect"

export interface Machine<Message> {
  readonly send: (message: Message) => Effect.Effect<unknown, unknown>
  /** Fails unless the machine ends successfully. */
  readonly join: Effect.Effect<unknown, unknown>
}

export type Start<Message> = Effect.Effect<Machine<Message>, never, Scope.Scope>

/** Starts a fiber that reads its messages from a Queue, as a user of Effect would without Sluice. */
export const startFiber = <Message>(
  body: (messages: Queue.Dequeue<Message>) => Effect.Effect<unknown>
): Start<Message> =>
  Effect.flatMap(Queue.unbounded<Message>(), (queue) =>
    Effect.map(Effect.forkScoped(body(queue), { startImmediately: true }), (fiber) => ({
      send: (message) => Queue.offer(queue, message),
      join: Fiber.join(fiber)
    }))
  )

interface Actor<Event> {
  start(): unknown
  send(event: Event): void
  getSnapshot(): { readonly status: string }
}

export const startActor = <Message, Event>(
  create: () => Actor<Event>,
  toEvent: (message: Message) => Event
): Start<Message> =>
  Effect.sync(() => {
    const actor = create()
    actor.start()
    return {
      send: (message) => Effect.sync(() => actor.send(toEvent(message))),
      join: Effect.suspend(() => (actor.getSnapshot().status === "done" ? Effect.void : Effect.fail("not done")))
    }
  })
