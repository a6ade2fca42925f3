/**
 * SIP's non-INVITE client transaction. It resends a request at growing intervals until a final response arrives, or
 * gives up after 32 seconds. It then absorbs duplicate responses for five seconds.
 */
import { Clock, Data, Effect, Fiber, Queue, Schema } from "effect"
import { Workflow } from "sluice"
import { assign, createActor, enqueueActions, setup } from "xstate"
import { type Start, startActor, startFiber } from "./Machine.ts"

const Response = Schema.Struct({ status: Schema.Int })
export type Response = typeof Response.Type

const firstResendMillis = 500
const maxResendMillis = 4000
const timeoutMillis = 32_000
const lingerMillis = 5000

const isFinal = ({ status }: Response): boolean => status >= 200
const doubled = (millis: number): number => Math.min(millis * 2, maxResendMillis)

export const sipCounts = { sent: 0, delivered: 0 }

/** Returns whether the request was sent. It always is, but each implementation is prepared for a failure. */
const transmit = (): boolean => ++sipCounts.sent > 0
const deliver = (): void => void sipCounts.delivered++

class TransportError extends Data.TaggedError("TransportError") {}

const send = Effect.suspend(() => (transmit() ? Effect.void : Effect.fail(new TransportError())))

const resend = Effect.fnUntraced(function* (firstMillis: number) {
  for (let millis = firstMillis; ; millis = doubled(millis)) {
    yield* send
    yield* Effect.sleep(millis)
  }
})

const Timing = Schema.Struct({ givesUpAt: Schema.Int })

class Client extends Workflow.define("Client")
  .signal("Response", Response)
  .state("Start", Schema.Void, ["Trying"])
  .state("Trying", Timing, ["Proceeding"])
  .state("Proceeding", Timing, [])
  .state("Completed", Response, ["Terminated"])
  .exit("Terminated", Response)
  .exit("TimedOut")
  .exit("Unreachable")
  .phase("Pending", ["Trying", "Proceeding"], ["Completed", "TimedOut", "Unreachable"])
  .start("Start") {}

const client = Client.implement({
  Start: ({ to }) => Effect.map(Clock.currentTimeMillis, (now) => to.Trying({ givesUpAt: now + timeoutMillis })),
  ...Workflow.phase(
    Client,
    "Pending",
    {
      Trying: Client.task("Trying", () => resend(firstResendMillis)).on({
        Response: ({ payload, signal, to }) => (isFinal(signal) ? to.Completed(signal) : to.Proceeding(payload))
      }),
      Proceeding: () => Effect.delay(resend(maxResendMillis), maxResendMillis)
    },
    (step) =>
      step
        .on({ Response: ({ signal, stay, to }) => (isFinal(signal) ? to.Completed(signal) : stay()) })
        .after(
          ({ payload }) => new Date(payload.givesUpAt),
          ({ to }) => to.TimedOut()
        )
        .catchTag("TransportError", ({ to }) => to.Unreachable())
  ),
  Completed: Client.task("Completed", function* ({ payload, to }) {
    yield* Effect.sync(deliver)
    yield* Effect.sleep(lingerMillis)
    return to.Terminated(payload)
  }).on({ Response: ({ stay }) => stay() })
})

const fork: Start<Response> = Effect.map(client.fork(), (run) => ({
  send: (response) => run.signal("Response", response),
  join: Fiber.join(run.fiber)
}))

const awaitFinalResponse = Effect.fnUntraced(function* (responses: Queue.Dequeue<Response>) {
  const first = yield* Effect.raceFirst(Queue.take(responses), resend(firstResendMillis))
  if (isFinal(first)) return first
  const final = Effect.repeat(Queue.take(responses), { until: isFinal })
  return yield* Effect.raceFirst(final, Effect.delay(resend(maxResendMillis), maxResendMillis))
}, Effect.timeout(timeoutMillis))

const complete = Effect.fnUntraced(function* (response: Response) {
  yield* Effect.sync(deliver)
  yield* Effect.sleep(lingerMillis)
  return response
})

const byHand = (responses: Queue.Dequeue<Response>) =>
  awaitFinalResponse(responses).pipe(
    Effect.flatMap(complete),
    Effect.catchTag("TimeoutError", () => Effect.succeed("TimedOut")),
    Effect.catchTag("TransportError", () => Effect.succeed("Unreachable"))
  )

type Event = { type: "Response"; response: Response } | { type: "TransportError" }

const chart = setup({
  // XState reads only the types of these values.
  types: {} as { context: { resendMillis: number; response?: Response }; events: Event },
  delays: { resend: ({ context }) => context.resendMillis, timeout: timeoutMillis, linger: lingerMillis },
  actions: {
    send: enqueueActions(({ enqueue }) => {
      if (!transmit()) enqueue.raise({ type: "TransportError" })
    })
  }
}).createMachine({
  context: () => ({ resendMillis: firstResendMillis }),
  initial: "Pending",
  states: {
    Pending: {
      initial: "Trying",
      entry: "send",
      after: { timeout: "TimedOut" },
      on: {
        Response: {
          guard: ({ event }) => isFinal(event.response),
          target: "Completed",
          actions: assign({ response: ({ event }) => event.response })
        },
        TransportError: "Unreachable"
      },
      states: {
        Trying: {
          after: {
            resend: {
              target: "Trying",
              reenter: true,
              actions: ["send", assign({ resendMillis: ({ context }) => doubled(context.resendMillis) })]
            }
          },
          on: {
            Response: {
              guard: ({ event }) => !isFinal(event.response),
              target: "Proceeding",
              actions: assign({ resendMillis: maxResendMillis })
            }
          }
        },
        Proceeding: { after: { resend: { target: "Proceeding", reenter: true, actions: "send" } } }
      }
    },
    Completed: { entry: deliver, after: { linger: "Terminated" } },
    Terminated: { type: "final" },
    TimedOut: { type: "final" },
    Unreachable: { type: "final" }
  }
})

export const sipClients = {
  fork,
  effect: startFiber(byHand),
  xstate: startActor(
    () => createActor(chart),
    (response: Response): Event => ({ type: "Response", response })
  )
}
