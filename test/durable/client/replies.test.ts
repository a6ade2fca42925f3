/** Tests requests (signals with a reply) to durable runs, from workers and clients, and across crashes. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Exit, Fiber, Layer, Result, Schedule, Schema } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, NotWaiting, RunNotFound, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import type { Change } from "../../../src/durable/journal/Journal.ts"
import { boot, playWith } from "../../support/business.ts"
import { Create, Onboarding, onboarding, Send } from "../../support/onboarding.ts"
import { everywhere, keepUp, passing } from "../../support/processes.ts"
import { Boom, ended } from "../../support/runs.ts"

/** A worker (`works`) and a client (`looks`) that share one journal. */
const layers = () => {
  const memory = new MemoryDatabase()
  const journal = () => Layer.succeed(Durable.Journal, make(memory))
  return {
    works: Layer.provide(Durable.layer(onboarding), journal()),
    looks: Layer.provide(Durable.client(Onboarding), journal())
  }
}

const notWaiting = (signal: string) => new NotWaiting({ workflow: "Onboarding", runId: "ada", signal })

/** Runs an Effect while advancing the test clock by one second. */
const soon = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
  Effect.gen(function* () {
    const fiber = yield* Effect.forkChild(Effect.exit(effect))
    yield* TestClock.adjust("1 second")
    return yield* yield* Fiber.join(fiber)
  })

const confirm = (token: string, id?: string) =>
  Durable.signal(Onboarding, "ada", { signal: "Confirm", payload: { token }, id })

// A request is a signal that expects a reply.
describe("requests to a durable run", () => {
  it.effect.each(["works", "looks"] as const)(
    "a resent request gets the original reply, even after the run has ended (sender's Layer: %s)",
    (who) => {
      const { [who]: mine, works } = layers()
      return Effect.gen(function* () {
        yield* Durable.start(Onboarding, { token: "t" }, { id: "ada" })
        yield* TestClock.adjust("1 minute")
        yield* Effect.gen(function* () {
          assert.strictEqual(yield* soon(Onboarding.signal("ada", "Confirm", { token: "?" })), "wrong token")
          assert.strictEqual((yield* Durable.get(Onboarding, "ada")).state, "Confirm")
          assert.strictEqual(yield* soon(confirm("t", "mail")), "welcome")
          const gone = new RunNotFound({ workflow: "Onboarding", runId: "ada", hasEnded: true })
          assert.deepStrictEqual(yield* Effect.flip(soon(confirm("t"))), gone)
          // The run has ended, but a sender that missed the reply asks again.
          assert.strictEqual(yield* soon(confirm("t", "mail")), "welcome")
        }).pipe(Effect.provide(mine))
        assert.strictEqual((yield* Durable.get(Onboarding, "ada")).outcome?._tag, "Created")
      }).pipe(Effect.provide(works))
    }
  )

  class Order extends Workflow.durable("Order", { timeout: Infinity })
    .failure(CompensationFailed)
    .signal("Confirm", Schema.Void, { reply: Schema.Void })
    .state("Reserve", Schema.Void, ["Confirm"])
    .state("Confirm", Schema.Void, ["Placed"])
    .exit("Placed", Schema.Void)
    .start("Reserve") {}
  const failing = Order.implement({
    Reserve: ({ to }) => to.Confirm(),
    Confirm: Order.wait("Confirm", {
      Confirm: ({ to }) => Effect.map(Effect.die("out of order"), () => to.Placed().reply())
    })
  })

  // The request is sent from the worker's own Layer ("works") or from a separate client ("looks").
  // The run has not yet reached the state that handles the request. Later, it is paused in that state.
  it.effect.each(["works", "looks"] as const)(
    "a request fails with `NotWaiting` if the run is paused or its current state does not handle the request (name of the sending Layer: %s)",
    (who) => {
      const { [who]: mine, works } = layers()
      return Effect.gen(function* () {
        yield* Durable.start(Onboarding, { token: "t" }, { id: "ada" })
        // The run stays in its first state, sending an email, for another 10 milliseconds.
        const early = yield* Effect.forkChild(Effect.provide(confirm("t"), mine))
        yield* TestClock.adjust(0)
        yield* TestClock.adjust("1 minute")
        assert.deepStrictEqual(ended(early), Exit.fail(notWaiting("Confirm")))
        assert.strictEqual((yield* Durable.get(Onboarding, "ada")).state, "Confirm")
        yield* Durable.pause(Onboarding, "ada")
        yield* TestClock.adjust("1 minute")
        assert.deepStrictEqual(yield* Effect.flip(soon(Effect.provide(confirm("t"), mine))), notWaiting("Confirm"))
        yield* Durable.resume(Onboarding, "ada")
        yield* TestClock.adjust("1 minute")
        assert.strictEqual((yield* Durable.get(Onboarding, "ada")).state, "Confirm")
      }).pipe(Effect.provide(works))
    }
  )

  // The request arrives while the transition is still being committed.
  it.effect("a request fails promptly if the run is moving to a state with no handler for the request", () => {
    const busy = Onboarding.implement({
      Send,
      Confirm: ({ payload, to }) =>
        Effect.map(Effect.sleep("1 hour"), () => [to.Expired(), to.Create(), to.Send(payload)][0]!),
      Create
    })
    const journal = make(new MemoryDatabase())
    // A transition's commit returns 5 milliseconds after it is written.
    const commit = (change: Change) =>
      Effect.tap(journal.commit(change), change.next === undefined ? Effect.void : Effect.sleep(5))
    return Effect.gen(function* () {
      yield* Durable.start(Onboarding, { token: "t" }, { id: "ada" })
      yield* TestClock.adjust(12)
      assert.strictEqual((yield* Durable.get(Onboarding, "ada")).state, "Confirm")
      assert.deepStrictEqual(yield* Effect.flip(soon(confirm("t"))), notWaiting("Confirm"))
    }).pipe(
      Effect.provide(
        Layer.provide(
          Durable.layer(busy, { shutdownTimeout: 0 }),
          Layer.succeed(Durable.Journal, { ...journal, commit })
        )
      )
    )
  })

  // The requests that are handled before the run moves on get their replies.
  it.effect(
    "a request fails with `NotWaiting` if a concurrent request has already moved the run to another state",
    () =>
      Effect.gen(function* () {
        yield* Durable.start(Onboarding, { token: "t" }, { id: "ada" })
        yield* TestClock.adjust("1 minute")
        const all = Effect.forEach(["?", "t", "t"], (token) => Effect.result(confirm(token)), {
          concurrency: "unbounded"
        })
        assert.deepStrictEqual((yield* soon(all)).map(Result.merge), ["wrong token", "welcome", notWaiting("Confirm")])
      }).pipe(Effect.provide(layers().works))
  )

  // The sender does not wait for the state's retry.
  it.effect("a sender gets a `NotWaiting` error right away if the handler for its request fails", () => {
    const flaky = Onboarding.implement({
      Send,
      Confirm: Onboarding.wait("Confirm", {
        Confirm: ({ attempt, to }) =>
          attempt === 1 ? Effect.fail(new Boom({ id: "down" })) : to.Create().reply("welcome"),
        Resend: ({ payload, to }) => to.Send(payload).reply(),
        Withdraw: ({ to }) => to.Expired()
      })
        .retry(Schedule.spaced("1 minute"))
        .catch(({ to }) => to.Expired()),
      Create
    })
    const journal = Layer.succeed(Durable.Journal, make(new MemoryDatabase()))
    return Effect.gen(function* () {
      yield* Durable.start(Onboarding, { token: "t" }, { id: "ada" })
      yield* TestClock.adjust("1 minute")
      assert.deepStrictEqual(yield* Effect.flip(soon(confirm("t"))), notWaiting("Confirm"))
      yield* TestClock.adjust("1 hour")
      assert.strictEqual((yield* Durable.get(Onboarding, "ada")).state, "Confirm")
      assert.strictEqual(yield* soon(confirm("t")), "welcome")
    }).pipe(Effect.provide(Layer.provide(Durable.layer(flaky), journal)))
  })

  // The request is sent from the worker's own Layer ("works") or from a separate client ("looks").
  // The defect blocks the run. The sender gets `NotWaiting` without waiting for an operator.
  it.effect.each(["works", "looks"] as const)(
    "a request fails promptly if its handler throws a defect (sender's Layer: %s)",
    (who) => {
      const memory = new MemoryDatabase()
      let refusals = 0
      const journalOf = (journal = make(memory)) =>
        Layer.succeed(Durable.Journal, {
          ...journal,
          // Fail if the sender polls in a busy loop, which would keep the test clock from advancing.
          withdraw: (run: number, n: number) =>
            Effect.tap(journal.withdraw(run, n), (isBack) =>
              isBack || ++refusals < 10 ? Effect.void : Effect.die("The journal is asked again and again")
            )
        })
      const works = Layer.provide(Durable.layer(failing, { shutdownTimeout: 0 }), journalOf())
      const mine = { works, looks: Layer.provide(Durable.client(Order), journalOf()) }[who]
      return Effect.gen(function* () {
        yield* Durable.start(Order, undefined, { id: "o-1" })
        yield* TestClock.adjust("1 minute")
        const refused = new NotWaiting({ workflow: "Order", runId: "o-1", signal: "Confirm" })
        const confirming = Effect.provide(Order.signal("o-1", "Confirm"), mine)
        assert.deepStrictEqual(yield* Effect.flip(soon(confirming)), refused)
        assert.strictEqual((yield* Durable.get(Order, "o-1")).status, "blocked")
      }).pipe(Effect.provide(works))
    }
  )

  it.live("the sender of a request does not poll in a busy loop while a worker holds the blocked run", () => {
    let refusals = 0
    return playWith(Layer.empty)(function* ({ memory }) {
      const journal = make(memory)
      const withdraw: Durable.Journal["withdraw"] = (run, n) =>
        Effect.clockWith((clock) =>
          clock.currentTimeMillisUnsafe() < 5000 && ++refusals < 100 ? Effect.succeed(false) : journal.withdraw(run, n)
        )
      yield* boot(Durable.layer(failing))
      const client = Layer.provide(Durable.client(Order), Layer.succeed(Durable.Journal, { ...journal, withdraw }))
      const asking = Effect.andThen(Durable.start(Order, undefined, { id: "o-1" }), Order.signal("o-1", "Confirm"))
      assert.instanceOf(yield* Effect.flip(Effect.provide(asking, client)), NotWaiting)
      assert.isAbove(refusals, 0)
      assert.isBelow(refusals, 30)
    })
  })

  it.effect("a request fails with `NotWaiting` if the worker cannot decode the payload", () => {
    class Later extends Workflow.durable("Onboarding", { timeout: Infinity })
      .signal("Confirm", Schema.Int, { reply: Schema.Void })
      .state("Send", Schema.Void, ["Created"])
      .exit("Created", Schema.Void)
      .start("Send") {}
    const memory = new MemoryDatabase()
    const journal = () => Layer.succeed(Durable.Journal, make(memory))
    const later = Layer.provide(Durable.client(Later), journal())
    return Effect.gen(function* () {
      for (const id of ["ada", "bob"]) yield* Durable.start(Onboarding, { token: "t" }, { id })
      yield* TestClock.adjust("1 minute")
      const unread = Effect.provide(Durable.signal(Later, "ada", { signal: "Confirm", payload: 7 }), later)
      assert.deepStrictEqual(yield* Effect.flip(soon(unread)), notWaiting("Confirm"))
      yield* Effect.provide(Durable.cancel(Later, "bob"), later)
      yield* TestClock.adjust("1 minute")
      assert.strictEqual((yield* Durable.get(Onboarding, "bob")).status, "cancelled")
      assert.strictEqual(yield* soon(confirm("t")), "welcome")
    }).pipe(Effect.provide(Layer.provide(Durable.layer(onboarding), journal())))
  })

  it.effect("a resent request gets the original reply despite repeated worker crashes", () =>
    Effect.gen(function* () {
      const memory = new MemoryDatabase()
      const client = Layer.provide(Durable.client(Onboarding), Layer.succeed(Durable.Journal, make(memory)))
      const replies = yield* passing(
        Effect.gen(function* () {
          yield* keepUp(memory, Durable.layer(onboarding), undefined, everywhere())
          yield* Durable.start(Onboarding, { token: "t" }, { id: "ada" })
          yield* Effect.sleep("1 minute")
          const wrong = yield* confirm("?", "one")
          const right = yield* confirm("t", "two")
          yield* Effect.sleep("1 minute")
          return [wrong, right, yield* confirm("?", "one"), yield* confirm("t", "two")]
        }).pipe(Effect.provide(client))
      )
      assert.deepStrictEqual(replies, ["wrong token", "welcome", "wrong token", "welcome"])
    })
  )
})
