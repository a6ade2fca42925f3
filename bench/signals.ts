/** Signals to in-memory runs, and the same work done by fibers with a Queue or a Deferred. */
import { Deferred, Effect, Fiber, Queue, Ref, Schema, type Scope } from "effect"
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

const wait = Link.wait("Talk", {
  Send: ({ signal, stay }) => Effect.map(write(signal), stay),
  Stop: ({ to }) => to.Down()
})

const handlers = {
  wait,
  deadline: wait.after("30 seconds", ({ to }) => to.Down()),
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

class Flow extends Workflow.define("Flow")
  .store({ sent: Schema.Int }, { sent: 0 })
  .signal("Ack")
  .state("Send", Schema.Void, ["Await"])
  .state("Await", Schema.Void, ["Done", "Lost"])
  .exit("Done")
  .exit("Lost")
  .start("Send") {}

const runCount = 1000

/** Each run counts in its store, and waits with a deadline for one signal. */
export const forkedRuns = (): readonly [Subject, Subject] => {
  const flow = Flow.implement({
    Send: ({ store, to }) =>
      Effect.as(
        store.update("sent", (sent) => sent + 1),
        to.Await()
      ),
    Await: Flow.wait("Await", { Ack: ({ to }) => to.Done() }).after("30 seconds", ({ to }) => to.Lost())
  })
  const withSluice = Effect.gen(function* () {
    const run = yield* flow.fork()
    yield* Effect.yieldNow
    yield* run.signal("Ack")
    yield* Fiber.join(run.fiber)
  })
  const withFiber = Effect.gen(function* () {
    const [sent, ack] = [yield* Ref.make(0), yield* Deferred.make<void>()]
    const awaiting = Effect.timeoutOption(Deferred.await(ack), "30 seconds")
    const fiber = yield* Effect.forkScoped(
      Effect.andThen(
        Ref.update(sent, (n) => n + 1),
        awaiting
      )
    )
    yield* Effect.yieldNow
    yield* Deferred.succeed(ack, undefined)
    yield* Fiber.join(fiber)
  })
  const repeated = (one: Effect.Effect<void, unknown, Scope.Scope>): Subject => ({
    operations: runCount,
    run: () => Effect.runPromise(Effect.replicateEffect(Effect.scoped(one), runCount, { discard: true }))
  })
  return [repeated(withSluice), repeated(withFiber)]
}
