/** Requests to an in-memory run, and the same requests to a fiber that reads a Queue and answers through a Deferred. */
import { Deferred, Effect, Queue, Schema, type Scope } from "effect"
import { Workflow } from "sluice"
import type { Subject } from "./harness.ts"

const requestCount = 10_000

class Link extends Workflow.define("Link")
  .signal("Send", Schema.Int, { reply: Schema.Int })
  .signal("Stop")
  .state("Talk", Schema.Void, ["Down"])
  .exit("Down")
  .start("Talk") {}

const write = (n: number) => Effect.sync(() => n + 1)

const handlers = {
  wait: Link.wait("Talk", { Send: ({ signal, stay }) => Effect.map(write(signal), stay), Stop: ({ to }) => to.Down() }),
  on: Link.task("Talk", () => Effect.never).on({
    Send: ({ signal, stay }) => Effect.map(write(signal), stay),
    Stop: ({ to }) => to.Down()
  })
}

const byHand = Effect.gen(function* () {
  const queue = yield* Queue.unbounded<readonly [number, Deferred.Deferred<number>]>()
  const answer = Effect.flatMap(Queue.take(queue), ([n, reply]) => Deferred.into(write(n), reply))
  yield* Effect.forkScoped(Effect.forever(answer, { disableYield: true }))
  for (let n = 0; n < requestCount; n++) {
    const reply = yield* Deferred.make<number>()
    yield* Queue.offer(queue, [n, reply])
    yield* Deferred.await(reply)
  }
})

const subjectOf = (requests: Effect.Effect<void, unknown, Scope.Scope>): Subject => ({
  operations: requestCount,
  run: () => Effect.runPromise(Effect.scoped(requests))
})

export const requestsTo = (handler: keyof typeof handlers): readonly [Subject, Subject] => {
  const link = Link.implement({ Talk: handlers[handler] })
  const requests = Effect.gen(function* () {
    const run = yield* link.fork()
    for (let n = 0; n < requestCount; n++) yield* run.signal("Send", n)
  })
  return [subjectOf(requests), subjectOf(byHand)]
}
