/** A `.guard` function may start its handler several times. That must not repeat a side effect. */
import { expect, it } from "@effect/vitest"
import { Deferred, Effect, Exit, Logger, Schema } from "effect"
import { constVoid } from "effect/Function"
import { Workflow } from "sluice"
import { Fan, implement } from "../../../support/fan.ts"
import { valueOf } from "../../../support/runs.ts"

const quiet = Effect.provide(Logger.layer([]))

const hedge = <A, E, R>(work: Effect.Effect<A, E, R>) => Effect.race(work, Effect.delay(work, 10))

const mail = Workflow.define("Mail").state("Send", Schema.Void, ["Sent"])
class Plain extends mail.exit("Sent").start("Send") {}
class Final extends mail.exit("Sent", Schema.Void, { final: true }).start("Send") {}
class Signalled extends mail.signal("Stop").exit("Sent").start("Send") {}

type Send = <A>(transition: A) => Effect.Effect<A>

const exits = { Sent: ({ to }: Pick<Workflow.Context<typeof Fan, "Work">, "to">) => to.Done("sent") }

const hedgedCalls = {
  nothing: (send: Send) =>
    Effect.provide(
      implement(Fan.task("Work", Workflow.call(Plain, constVoid, exits)).guard(hedge)).run(),
      Workflow.layer(Plain.implement({ Send: ({ to }) => send(to.Sent()) }))
    ),
  "a final exit": (send: Send) =>
    Effect.provide(
      implement(Fan.task("Work", Workflow.call(Final, constVoid, exits)).guard(hedge)).run(),
      Workflow.layer(Final.implement({ Send: ({ to }) => send(to.Sent()) }))
    ),
  "a signal": (send: Send) => {
    const Send = Signalled.task("Send", ({ to }) => send(to.Sent())).on({ Stop: ({ to }) => to.Sent() })
    return Effect.provide(
      implement(Fan.task("Work", Workflow.call(Signalled, constVoid, exits)).guard(hedge)).run(),
      Workflow.layer(Signalled.implement({ Send }))
    )
  }
}

it.effect.each(["nothing", "a final exit", "a signal"] as const)(
  "a hedge starts a child once, even if that reads no idempotency key (it declares: %s)",
  (kind) =>
    Effect.gen(function* () {
      let calls = 0
      const send: Send = (transition) =>
        Effect.sync(() => calls++).pipe(Effect.andThen(Effect.sleep(100)), Effect.as(transition))
      const { payload } = yield* valueOf(hedgedCalls[kind](send))
      expect([payload, calls]).toEqual(["sent", 1])
    }).pipe(quiet)
)

it.effect("a guard that retries a failed step with a compensation gives every attempt the same idempotency key", () =>
  Effect.gen(function* () {
    const keys: Array<string> = []
    const Work = Fan.task("Work", ({ run, to }) =>
      keys.push(run.idempotencyKey) < 3 ? Effect.fail("no answer") : Effect.succeed(to.Done("paid"))
    )
      .guard((work) => Effect.retry(work, { times: 2 }))
      .undo(() => Effect.void)
    yield* valueOf(implement(Work).run())
    expect(keys).toEqual([keys[0], keys[0], keys[0]])
  }).pipe(quiet)
)

it.live.each([false, true])(
  "an async handler that makes its guard give up is aborted before the catch runs (it has a compensation: %s)",
  (isCompensated) =>
    Effect.gen(function* () {
      const [givenUp, signals] = [Deferred.makeUnsafe<never, string>(), [] as Array<AbortSignal>]
      const task = Fan.task("Work", async ({ abortSignal, to }) => {
        signals.push(abortSignal)
        const aborted = new Promise((_, reject) => abortSignal.addEventListener("abort", reject))
        Deferred.doneUnsafe(givenUp, Exit.fail("given up"))
        return to.Done(await aborted)
      })
      const Work = (isCompensated ? task.undo(constVoid, { grace: 0 }) : task)
        .guard((work) => Effect.raceFirst(Deferred.await(givenUp), Effect.andThen(Effect.yieldNow, work)))
        .catch(({ to }) => to.Done(signals.map(({ aborted }) => aborted)))
      expect((yield* implement(Work).run()).payload).toEqual([true])
    })
)
