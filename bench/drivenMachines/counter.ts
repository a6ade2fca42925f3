/** A counter that keeps its total in the store, and replies to each amount with the new total. `"Stop"` ends it. */
import { Deferred, Effect, Fiber, Queue, Schema } from "effect"
import { Workflow } from "sluice"
import { assign, createActor, createMachine } from "xstate"
import { type Start, startActor, startFiber } from "./Machine.ts"

export type Amount = number | "Stop"

export const counterReplies = { sum: 0 }

const record = (total: number): void => {
  counterReplies.sum += total
}

class Counter extends Workflow.define("Counter")
  .signal("Add", Schema.Number, { reply: Schema.Number })
  .signal("Stop")
  .store({ total: Schema.Number }, { total: 0 })
  .state("Open", Schema.Void, ["Closed"])
  .exit("Closed")
  .start("Open") {}

const counter = Counter.implement({
  Open: Counter.wait("Open", {
    *Add({ signal, stay, store }) {
      yield* store.update("total", (total) => total + signal)
      return stay(yield* store.get("total"))
    },
    Stop: ({ to }) => to.Closed()
  })
})

const fork: Start<Amount> = Effect.map(counter.fork(), (run) => ({
  send: (amount) => (amount === "Stop" ? run.signal("Stop") : Effect.map(run.signal("Add", amount), record)),
  join: Fiber.join(run.fiber)
}))

type Request = "Stop" | { readonly amount: number; readonly reply: Deferred.Deferred<number> }

const byHand = Effect.fnUntraced(function* (requests: Queue.Dequeue<Request>) {
  let total = 0
  for (let request = yield* Queue.take(requests); request !== "Stop"; request = yield* Queue.take(requests)) {
    total += request.amount
    yield* Deferred.succeed(request.reply, total)
  }
})

const effect: Start<Amount> = Effect.map(startFiber(byHand), ({ join, send }) => ({
  send: (amount) => {
    if (amount === "Stop") return send(amount)
    const reply = Deferred.makeUnsafe<number>()
    return Effect.andThen(send({ amount, reply }), Effect.map(Deferred.await(reply), record))
  },
  join
}))

/** XState has no replies, so an action reports the total. */
const chart = createMachine({
  types: {} as { context: { total: number }; events: { type: "Add"; amount: number } | { type: "Stop" } },
  context: { total: 0 },
  initial: "Open",
  states: {
    Open: {
      on: {
        Add: {
          actions: [
            assign({ total: ({ context, event }) => context.total + event.amount }),
            ({ context }) => record(context.total)
          ]
        },
        Stop: "Closed"
      }
    },
    Closed: { type: "final" }
  }
})

export const counters = {
  fork,
  effect,
  xstate: startActor(
    () => createActor(chart),
    (amount: Amount) => (amount === "Stop" ? ({ type: "Stop" } as const) : ({ type: "Add", amount } as const))
  )
}
