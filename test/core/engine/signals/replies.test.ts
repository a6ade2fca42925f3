/** Tests requests, which are signals that expect a reply, including the cases in which no state can reply. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Exit, Fiber, Logger, Schema } from "effect"
import { TestClock } from "effect/testing"
import { NotWaiting, RunNotFound, Workflow } from "sluice"
import { untyped } from "../../../support/loose.ts"
import { Boom, defectsOf, ended, errorOf } from "../../../support/runs.ts"
import { Confirm, Create, Onboarding, onboarding, Send } from "./onboarding.ts"

const notWaiting = (signal: string) => new NotWaiting({ workflow: "Onboarding", runId: "ada", signal })

/** Forks a run and advances it until its confirmation email has been sent. */
const sent = Effect.tap(onboarding.fork({ token: "t" }, { id: "ada" }), TestClock.adjust(10))

describe("signals that expect a reply", () => {
  it.effect("the sender gets the handler's reply, whether the handler takes a transition or stays in the state", () =>
    Effect.gen(function* () {
      const handle = yield* sent
      expect(yield* onboarding.signal("ada", "Confirm", { token: "?" })).toBe("wrong token")
      expect(yield* handle.signal("Confirm", { token: "!" })).toBe("wrong token")
      expect(yield* handle.state).toBe("Confirm")
      expect(yield* onboarding.signal("ada", "Confirm", { token: "t" })).toBe("welcome")
      yield* TestClock.adjust(10)
      expect(ended(handle.fiber)).toEqual(Exit.succeed({ _tag: "Created", payload: undefined }))
    })
  )

  it.effect("calling `signal` on the definition returns the run's reply", () =>
    Effect.gen(function* () {
      const handle = yield* Onboarding.fork({ token: "t" }, { id: "ada" })
      yield* TestClock.adjust(10)
      expect(yield* Onboarding.signal("ada", "Resend")).toBeUndefined()
      expect(yield* handle.state).toBe("Send")
    }).pipe(Effect.provide(Workflow.layer(Onboarding.implement({ Send, Confirm, Create }))))
  )

  it.effect("a request that the current state does not handle fails with `NotWaiting` and is not queued", () =>
    Effect.gen(function* () {
      const handle = yield* onboarding.fork({ token: "t" }, { id: "ada" })
      expect(yield* Effect.flip(handle.signal("Confirm", { token: "t" }))).toEqual(notWaiting("Confirm"))
      yield* TestClock.adjust(10)
      expect(yield* handle.state).toBe("Confirm")
      yield* handle.signal("Confirm", { token: "t" })
      expect(yield* Effect.flip(handle.signal("Confirm", { token: "t" }))).toEqual(notWaiting("Confirm"))
      yield* TestClock.adjust(10)
      const gone = yield* Effect.flip(onboarding.signal("ada", "Confirm", { token: "t" }))
      expect(gone).toBeInstanceOf(RunNotFound)
    })
  )

  it.effect("concurrent requests are handled one at a time, in the order they were sent", () =>
    Effect.gen(function* () {
      const handle = yield* sent
      const both = yield* Effect.forkChild(
        Effect.all(
          ["?", "t", "t"].map((token) => Effect.exit(handle.signal("Confirm", { token }))),
          { concurrency: "unbounded" }
        )
      )
      yield* TestClock.adjust(0)
      expect(yield* Fiber.join(both)).toEqual([
        Exit.succeed("wrong token"),
        Exit.succeed("welcome"),
        Exit.fail(notWaiting("Confirm"))
      ])
    })
  )

  it.effect(
    "a reply is sent as soon as the signal handler finishes, even if that handler returns a delayed transition",
    () =>
      Effect.gen(function* () {
        const later = Onboarding.implement({
          Send,
          Confirm: Onboarding.wait("Confirm", {
            Confirm: ({ to }) => to.Create.after("1 hour").reply("welcome"),
            Resend: ({ payload, to }) => Effect.delay(Effect.succeed(to.Send(payload).reply()), 5),
            Withdraw: ({ to }) => to.Expired()
          }),
          Create
        })
        const handle = yield* later.fork({ token: "t" }, { id: "ada" })
        yield* TestClock.adjust(10)
        const resent = yield* Effect.forkChild(handle.signal("Resend"))
        yield* TestClock.adjust(4)
        expect(resent.pollUnsafe()).toBeUndefined()
        yield* TestClock.adjust(11)
        expect(ended(resent)).toEqual(Exit.void)
        expect(yield* handle.signal("Confirm", { token: "" })).toBe("welcome")
        expect(yield* Effect.flip(handle.signal("Confirm", { token: "" }))).toEqual(notWaiting("Confirm"))
        yield* TestClock.adjust("1 hour")
        expect(yield* handle.state).toBe("Create")
      })
  )

  it.effect("a request whose handler is retried gets a reply only if an attempt succeeds", () =>
    Effect.gen(function* () {
      const flaky = Onboarding.implement({
        Send,
        Confirm: Onboarding.wait("Confirm", {
          Confirm: ({ attempt, signal, to }) =>
            attempt % 3 !== 0 || signal.token === "bad"
              ? Effect.fail(new Boom({ id: "bad" }))
              : to.Create().reply("welcome"),
          Resend: ({ payload, to }) => to.Send(payload).reply(),
          Withdraw: ({ to }) => to.Expired()
        })
          .retry({ times: 2 })
          .catch(({ to }) => to.Expired()),
        Create
      })
      const first = yield* flaky.fork({ token: "t" })
      const second = yield* flaky.fork({ token: "t" }, { id: "ada" })
      yield* TestClock.adjust(10)
      expect(yield* first.signal("Confirm", { token: "t" })).toBe("welcome")
      expect(yield* Effect.flip(second.signal("Confirm", { token: "bad" }))).toEqual(notWaiting("Confirm"))
      expect((yield* Fiber.join(second.fiber))._tag).toBe("Expired")
    })
  )

  it.effect("pending requests fail with `NotWaiting` if the run is interrupted or dies before it replies", () =>
    Effect.gen(function* () {
      const hanging = Onboarding.implement({
        Send,
        Confirm: Onboarding.wait("Confirm", {
          Confirm: ({ signal, stay }) =>
            signal.token === "die" ? Effect.die("bug") : Effect.as(Effect.never, stay("welcome")),
          Resend: ({ payload, to }) => to.Send(payload).reply(),
          Withdraw: ({ to }) => to.Expired()
        }).after("1 day", ({ to }) => to.Create()),
        Create
      })
      const handle = yield* hanging.fork({ token: "t" }, { id: "ada" })
      yield* TestClock.adjust(10)
      const asked = yield* Effect.forkChild(handle.signal("Confirm", { token: "" }))
      const queued = yield* Effect.forkChild(handle.signal("Resend"))
      yield* TestClock.adjust(10)
      yield* handle.interrupt
      expect(errorOf(yield* Fiber.await(asked))).toEqual(notWaiting("Confirm"))
      expect(errorOf(yield* Fiber.await(queued))).toEqual(notWaiting("Resend"))

      const other = yield* hanging.fork({ token: "t" }, { id: "ada" })
      yield* TestClock.adjust(10)
      expect(yield* Effect.flip(other.signal("Confirm", { token: "die" }))).toEqual(notWaiting("Confirm"))
      expect(defectsOf(yield* Fiber.await(other.fiber))).toEqual(["bug"])
    })
  )

  it.effect("a pending request fails with `NotWaiting` as soon as the run times out", () =>
    Effect.gen(function* () {
      const undone = Onboarding.implement({
        Send: Onboarding.task("Send", ({ payload, to }) => to.Confirm(payload)).undo(() => Effect.sleep("1 hour")),
        Confirm: Onboarding.wait("Confirm", {
          Confirm: () => Effect.never,
          Resend: ({ payload, to }) => to.Send(payload).reply(),
          Withdraw: ({ to }) => to.Expired()
        }).after("1 day", ({ to }) => to.Create()),
        Create
      })
      const handle = yield* undone.fork({ token: "t" }, { id: "ada", timeout: "1 minute" })
      const asked = yield* Effect.forkChild(handle.signal("Confirm", { token: "t" }))
      yield* TestClock.adjust("1 minute")
      expect(errorOf(ended(asked)!)).toEqual(notWaiting("Confirm"))
      expect(yield* Effect.flip(handle.signal("Resend"))).toEqual(notWaiting("Resend"))
      expect(handle.fiber.pollUnsafe()).toBeUndefined()
      yield* TestClock.adjust("1 hour")
      expect(errorOf(ended(handle.fiber)!)).toMatchObject({ _tag: "RunTimeout" })
    })
  )

  it.effect("a run dies with `InvalidTransition` if a request handler omits the reply", () =>
    Effect.gen(function* () {
      const wait = untyped<(state: string, cases: object) => typeof Confirm>(Onboarding.wait.bind(Onboarding))
      const forgetful = Onboarding.implement({
        Send,
        Confirm: wait("Confirm", { Confirm: ({ to }: { readonly to: { Create(): unknown } }) => to.Create() }),
        Create
      })
      const handle = yield* forgetful.fork({ token: "t" }, { id: "ada" })
      yield* TestClock.adjust(10)
      expect(yield* Effect.flip(handle.signal("Confirm", { token: "t" }))).toEqual(notWaiting("Confirm"))
      expect(defectsOf(yield* Fiber.await(handle.fiber))).toMatchObject([{ _tag: "InvalidTransition" }])
    })
  )
})

describe("resending a request", () => {
  class Account extends Workflow.define("Account")
    .signal("Pay", Schema.Void, { reply: Schema.String })
    .state("Open", Schema.Void, ["Closed"])
    .state("Closed", Schema.Void, ["Open"])
    .start("Open") {}

  // The timeout rejects the first request. The sender then resends it with the same `id`.
  it.effect.each([true, false])(
    "a request whose handler has begun is not handled again (it read its key: %s)",
    (readsKey) => {
      const warnings: Array<string> = []
      let calls = 0
      const account = Account.implement({
        Open: Account.wait("Open", {
          Pay: ({ run, stay }) => {
            const isSlow = calls++ === 0
            if (readsKey) void run.idempotencyKey
            return isSlow ? Effect.never : Effect.succeed(stay("paid"))
          }
        })
          .timeout("1 minute")
          .catchTag("StateTimeout", ({ to }) => to.Closed()),
        Closed: ({ to }) => Effect.as(Effect.sleep("1 second"), to.Open())
      })
      const webhook = account
        .signal("a", "Pay", undefined, { id: "event-1" })
        .pipe(Effect.catchTag("NotWaiting", () => Effect.succeed("refused")))
      return Effect.gen(function* () {
        yield* Effect.andThen(account.fork(undefined, { id: "a" }), TestClock.adjust(1))
        const first = yield* Effect.forkChild(webhook)
        yield* TestClock.adjust("90 seconds")
        const answers = [yield* Fiber.join(first), yield* webhook, yield* webhook]
        expect([calls, answers]).toEqual([1, ["refused", "refused", "refused"]])
        expect(warnings).toEqual(
          Array(2).fill(expect.stringContaining("was rejected because its `id` was already used"))
        )
      }).pipe(Effect.provide(Logger.layer([Logger.make(({ message }) => warnings.push(String(message)))])))
    }
  )
})
