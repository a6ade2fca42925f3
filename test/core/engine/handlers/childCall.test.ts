/** Tests states that call a child workflow, whose implementation comes from a Layer. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Context, Effect, Exit, Fiber, Layer, Option, Schema, Stream } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, RunIdInUse, Workflow } from "sluice"
import type { CallContext } from "sluice/types"
import {
  Boom,
  causeOf,
  defectsOf,
  ended,
  errorOf,
  failureOf,
  isInterrupted,
  settle,
  succeedAfter,
  valueOf
} from "../../../support/runs.ts"
import { Timeline } from "../../../support/timeline.ts"

class Refused extends Schema.TaggedError<Refused>()("Refused", { amount: Schema.Number }) {}

/**
 * Checks an amount and then charges it. Amounts above 100 exit at `Declined`, and negative amounts fail with `Refused`.
 */
class Payment extends Workflow.define("Payment")
  .failure(Refused)
  .state("Check", Schema.Number, ["Charge", "Declined"])
  .state("Charge", Schema.Number, ["Paid"])
  .exit("Paid", Schema.String)
  .exit("Declined", Schema.Number)
  .start("Check") {}

const Check = Payment.task("Check", ({ payload, to }) => {
  if (payload < 0) return Effect.fail(new Refused({ amount: payload }))
  return succeedAfter(10, payload > 100 ? to.Declined(payload) : to.Charge(payload))
})

const Charge = Payment.task("Charge", ({ payload, run, to }) => succeedAfter(10, to.Paid(`${payload} by ${run.id}`)))

const payment = Workflow.layer(Payment.implement({ Check, Charge }))

class Order extends Workflow.define("Order")
  .state("Pay", Schema.Struct({ price: Schema.Number, pieces: Schema.Number }), ["Shipped", "Kept"])
  .exit("Shipped", Schema.String)
  .exit("Kept", Schema.String)
  .start("Pay") {}

const Pay = Order.task(
  "Pay",
  Workflow.call(Payment, ({ payload }) => payload.price * payload.pieces, {
    Paid: ({ result, to }) => to.Shipped(result),
    Declined: ({ payload, result, to }) => to.Kept(`${payload.pieces} pieces for ${result}`)
  })
)

const order = Order.implement({ Pay })

const cheap = { price: 10, pieces: 2 }
const dear = { price: 100, pieces: 2 }
const wrong = { price: -1, pieces: 2 }

describe("calling a child workflow", () => {
  it.effect("the exit state that the child reaches determines the parent's next transition", () =>
    Effect.gen(function* () {
      const paid = yield* valueOf(Effect.provide(order.run(cheap, { id: "a" }), payment))
      expect(paid).toEqual({ _tag: "Shipped", payload: "20 by a/Pay" })
      const declined = yield* valueOf(Effect.provide(order.run(dear), payment))
      expect(declined).toEqual({ _tag: "Kept", payload: "2 pieces for 200" })
    })
  )

  it.effect("a child's declared error fails the parent unless the parent catches it", () =>
    Effect.gen(function* () {
      const error: Refused = yield* failureOf(Effect.provide(order.run(wrong), payment))
      expect(error).toEqual(new Refused({ amount: -2 }))
      const caught = Order.implement({
        Pay: Pay.catchTag("Refused", ({ error, to }) => to.Kept(`refused ${error.amount}`))
      })
      const safe: Effect.Effect<Workflow.Outcome<typeof Order>, never, Payment> = caught.run(wrong)
      expect((yield* valueOf(Effect.provide(safe, payment))).payload).toBe("refused -2")
    })
  )

  it.effect(
    "a parent can read its own input, payload and run id when computing a child's input or handling the result",
    () =>
      Effect.gen(function* () {
        class Counted extends Workflow.define("Counted")
          .store({ count: Schema.Number }, { count: 3 })
          .state("Pay", Schema.String, ["Done"])
          .exit("Done", Workflow.type<unknown>())
          .start("Pay") {}
        const seen: Array<unknown> = []
        const counted = Counted.implement({
          Pay: Workflow.call(
            Payment,
            ({ attempt, input, payload, run, state }) => {
              seen.push({ attempt, input, payload, id: run.id, state })
              return 20
            },
            {
              *Paid({ attempt, input, payload, result, run, state, store, to }) {
                const count = yield* store.update("count", (n) => n + 1)
                yield* Effect.sleep(10)
                return to.Done({ attempt, count, id: run.id, input, payload, result, state })
              },
              Declined: ({ to }) => Effect.succeed(to.Done("declined"))
            }
          )
        })
        const given = { attempt: 1, input: "in", payload: "in", id: "a", state: "Pay" }
        const outcome = yield* valueOf(Effect.provide(counted.run("in", { id: "a" }), payment))
        expect(seen).toEqual([given])
        expect(outcome.payload).toEqual({ ...given, count: 4, result: "20 by a/Pay" })
      })
  )

  it.effect("the child's implementation comes from a Layer, so a test can replace it", () =>
    Effect.gen(function* () {
      const always = Workflow.layer(
        Payment.implement({
          Check: ({ payload, to }) => (payload < 1_000_000 ? to.Charge(payload) : to.Declined(payload)),
          Charge: ({ to }) => to.Paid("no money")
        })
      )
      const run: Effect.Effect<Workflow.Outcome<typeof Order>, Refused, Payment> = order.run(dear)
      expect(yield* Effect.provide(run, always)).toEqual({ _tag: "Shipped", payload: "no money" })
    })
  )

  it.effect("a child uses the services of its own Layer rather than the parent's services", () =>
    Effect.gen(function* () {
      class Currency extends Context.Service<Currency, { readonly name: string }>()("test/Currency") {}
      const named = Workflow.layer(
        Payment.implement({
          Check,
          *Charge({ payload, to }) {
            return to.Paid(`${payload} ${(yield* Currency).name}`)
          }
        })
      ).pipe(Layer.provide(Layer.succeed(Currency, Currency.of({ name: "euro" }))))
      const workflow = Order.implement({
        Pay: Workflow.call(Payment, ({ payload }) => payload.price, {
          *Paid({ result, to }) {
            return to.Shipped(`${result}, not ${(yield* Currency).name}`)
          },
          Declined: ({ to }) => to.Kept("")
        })
      })
      const run = Effect.provideService(workflow.run(cheap), Currency, Currency.of({ name: "dollar" }))
      expect((yield* valueOf(Effect.provide(run, named))).payload).toBe("10 euro, not dollar")
    })
  )

  it.effect("each child run has its own store and its own attempt counter", () =>
    Effect.gen(function* () {
      class Child extends Workflow.define("Child")
        .store({ n: Schema.Number }, { n: 0 })
        .state("Add", Schema.Void, ["Done"])
        .exit("Done", Schema.Tuple([Schema.Number, Schema.Number]))
        .start("Add") {}
      class Parent extends Workflow.define("Parent")
        .store({ n: Schema.Number }, { n: 10 })
        .state("First", Schema.Void, ["Second"])
        .state("Second", Workflow.type<readonly [number, number]>(), ["Done"])
        .exit("Done", Workflow.type<unknown>())
        .start("First") {}
      const child = Workflow.layer(
        Child.implement({
          *Add({ attempt, store, to }) {
            return to.Done([yield* store.update("n", (n) => n + 1), attempt])
          }
        })
      )
      const parent = Parent.implement({
        First: Workflow.call(Child, () => undefined, { Done: ({ result, to }) => to.Second(result) }),
        Second: Workflow.call(Child, () => undefined, {
          *Done({ payload, result, store, to }) {
            return to.Done([payload, result, yield* store.get("n")])
          }
        })
      })
      const outcome = yield* Effect.provide(parent.run(), child)
      expect(outcome.payload).toEqual([[1, 1], [1, 1], 10])
    })
  )

  // The defect can come from the child, from computing the child's input or from handling the child's result.
  it.effect("a defect in a child workflow call makes the parent die", () =>
    Effect.gen(function* () {
      const bug = new Error("bug")
      const broken = Workflow.layer(
        Payment.implement({
          Check,
          Charge: ({ payload, to }) => (payload > 0 ? Effect.die(bug) : to.Paid(""))
        })
      )
      expect(defectsOf(yield* settle(Effect.provide(order.run(cheap), broken)))).toEqual([bug])
      const cases = {
        Paid: ({ result, to }: CallContext<typeof Order, "Pay", string>) => {
          if (result !== "") throw bug
          return to.Shipped("")
        },
        Declined: ({ to }: CallContext<typeof Order, "Pay", number>) => to.Kept("")
      }
      const badCase = Order.implement({ Pay: Workflow.call(Payment, () => 20, cases) })
      expect(defectsOf(yield* settle(Effect.provide(badCase.run(cheap), payment)))).toEqual([bug])
      const input = (): number => {
        throw bug
      }
      const badInput = Order.implement({ Pay: Workflow.call(Payment, input, cases) })
      expect(defectsOf(yield* settle(Effect.provide(badInput.run(cheap), payment)))).toEqual([bug])
    })
  )

  it.effect("`workflow.step` can execute a state that calls a child, given the child's Layer", () =>
    Effect.gen(function* () {
      const step = order.step("Pay", dear)
      expect(yield* valueOf(Effect.provide(step, payment))).toEqual({
        _tag: "Kept",
        payload: "2 pieces for 200"
      })
    })
  )

  it.effect("observing a forked parent run does not reveal the states or events of its child", () =>
    Effect.gen(function* () {
      const events = Effect.gen(function* () {
        const handle = yield* order.fork(cheap, { events: true })
        yield* TestClock.adjust(15)
        expect(yield* handle.state).toBe("Pay")
        yield* TestClock.adjust(100)
        return yield* Stream.runCollect(handle.events)
      })
      const seen = yield* Effect.provide(events, payment)
      expect(seen.map(({ _tag, time, workflow }) => `${time} ${workflow} ${_tag}`)).toEqual([
        "0 Order RunStarted",
        "0 Order StateEntered",
        "0 Order AttemptStarted",
        "20 Order TransitionTaken",
        "20 Order RunFinished"
      ])
    })
  )

  it("the parent's graph records the child's name and the policies around the call", () => {
    expect(order.graph.places[0]?.work).toEqual({ kind: "call", callee: "Payment", policies: [] })
    const caught = Order.implement({ Pay: Pay.timeout(5).catch(({ to }) => to.Kept("")) })
    expect(caught.graph.places[0]?.work?.policies.map(({ kind }) => kind)).toEqual(["timeout", "catch"])
  })
})

describe("policies around a child call", () => {
  const slow = (time: Timeline) =>
    Workflow.layer(
      Payment.implement({
        Check: Payment.task("Check", function* ({ payload, to }) {
          yield* time.resource("check")
          yield* time.track("checking", Effect.sleep(1_000), 50)
          return payload > 100 ? to.Declined(payload) : to.Charge(payload)
        }),
        Charge
      })
    )

  it.effect("`timeout` interrupts the child and waits for the child's finalizers", () =>
    Effect.gen(function* () {
      const time = new Timeline()
      const limited = Order.implement({
        Pay: Pay.timeout(100).catchTags({
          StateTimeout: ({ error, to }) => Effect.as(time.mark(`caught ${error.state}`), to.Kept("late")),
          Refused: ({ to }) => to.Kept("refused")
        })
      })
      expect((yield* valueOf(Effect.provide(limited.run(cheap), slow(time)))).payload).toBe("late")
      expect(time.entries).toEqual([
        "0 check acquired",
        "0 checking starts",
        "150 checking interrupted",
        "150 check released",
        "150 caught Pay"
      ])
    })
  )

  it.effect("when the parent's run times out, the child is stopped and its resources are released", () =>
    Effect.gen(function* () {
      const time = new Timeline()
      const exit = yield* settle(Effect.provide(order.run(cheap, { timeout: 100 }), slow(time)))
      expect(errorOf(exit)).toMatchObject({ _tag: "RunTimeout", workflow: "Order" })
      expect(time.entries.at(-1)).toBe("150 check released")
    })
  )

  it.effect("interrupting the parent interrupts the child and waits for the child's finalizers", () =>
    Effect.gen(function* () {
      const time = new Timeline()
      const program = Effect.gen(function* () {
        const handle = yield* order.fork(cheap)
        yield* TestClock.adjust(100)
        const interrupting = yield* Effect.forkChild(handle.interrupt)
        yield* TestClock.adjust(100)
        yield* Fiber.join(interrupting)
        expect(isInterrupted(ended(handle.fiber))).toBe(true)
      })
      yield* Effect.provide(program, slow(time))
      expect(time.entries.slice(2)).toEqual(["150 checking interrupted", "150 check released"])
    })
  )
})

describe("a child workflow that fails", () => {
  it.effect("`failureContext` points to the state in which the child failed", () =>
    Effect.gen(function* () {
      const exit = yield* settle(Effect.provide(order.run(wrong, { id: "a" }), payment))
      expect(Option.getOrUndefined(Workflow.failureContext(causeOf(exit)))).toEqual({
        workflow: "Payment",
        runId: "a/Pay",
        state: "Check",
        attempt: 1,
        path: ["Check"]
      })
      const printed = Cause.pretty(causeOf(exit))
      expect(printed).toContain("Payment.Check (run a/Pay, attempt 1, path Check)")
      expect(printed).toContain("Order.Pay (run a, attempt 1, path Pay)")
    })
  )

  it.effect("`failureContext` points to the child workflow when the child dies with a defect", () =>
    Effect.gen(function* () {
      const broken = Workflow.layer(
        Payment.implement({
          Check,
          Charge: ({ payload, to }) => (payload > 0 ? Effect.die(new Error("bug")) : to.Paid(""))
        })
      )
      const exit = yield* settle(Effect.provide(order.run(cheap, { id: "a" }), broken))
      const context = Option.getOrUndefined(Workflow.failureContext(causeOf(exit)))
      expect(context).toMatchObject({ workflow: "Payment", runId: "a/Pay", path: ["Check", "Charge"] })
      expect(Cause.pretty(causeOf(exit))).toContain("Order.Pay (run a, attempt 1, path Pay)")
    })
  )

  it.effect("a failed child rolls back its completed steps before the parent's catch handler runs", () =>
    Effect.gen(function* () {
      const time = new Timeline()
      class Booking extends Workflow.define("Booking")
        .failure(Schema.Union([Refused, CompensationFailed]))
        .state("Hold", Schema.Number, ["Confirm"])
        .state("Confirm", Schema.Number, ["Done"])
        .exit("Done", Schema.Number)
        .start("Hold") {}
      const booking = Workflow.layer(
        Booking.implement({
          Hold: Booking.task("Hold", ({ payload, to }) => to.Confirm(payload)).undo(
            ({ result }) => result && time.mark(`undo ${result.payload}`)
          ),
          Confirm: ({ payload, to }) =>
            payload > 0 ? Effect.fail(new Refused({ amount: payload })) : Effect.succeed(to.Done(payload))
        })
      )
      const trip = Order.implement({
        Pay: Order.task(
          "Pay",
          Workflow.call(Booking, ({ payload }) => payload.price, {
            Done: ({ to }) => to.Shipped("never")
          })
        ).catchTag("Refused", ({ error, to }) => Effect.as(time.mark("caught"), to.Kept(`${error.amount}`)))
      })
      expect((yield* valueOf(Effect.provide(trip.run(cheap), booking))).payload).toBe("10")
      expect(time.entries).toEqual(["0 undo 10", "0 caught"])
    })
  )
})

describe("a workflow that calls itself", () => {
  /** Sums the numbers up to its input, using one run for each number. */
  class Sum extends Workflow.define("Sum")
    .state("Choose", Schema.Number, ["Rest", "Done"])
    .state("Rest", Schema.Number, ["Done"])
    .exit("Done", Schema.Number)
    .start("Choose") {}

  const Choose = Sum.task("Choose", ({ payload, to }) => (payload === 0 ? to.Done(0) : to.Rest(payload)))

  const Rest = Sum.task(
    "Rest",
    Workflow.call(Sum, ({ payload }) => payload - 1, {
      Done: ({ payload, result, to }) => to.Done(payload + result)
    })
  )

  it.effect("a recursive workflow that nests 100 child runs returns the correct result", () =>
    Effect.gen(function* () {
      const outcome = yield* Effect.provide(Sum.run(100), Workflow.layer(Sum.implement({ Choose, Rest })))
      expect(outcome).toEqual({ _tag: "Done", payload: 5_050 })
    })
  )

  it.effect("a nested run's id consists of the parent id and the calling state's name", () =>
    Effect.gen(function* () {
      const ids: Array<string> = []
      const named = Workflow.layer(
        Sum.implement({
          Choose: ({ payload, run, to }) => {
            ids.push(run.id)
            return payload === 0 ? to.Done(0) : to.Rest(payload)
          },
          Rest
        })
      )
      yield* Effect.provide(Sum.run(2, { id: "a" }), named)
      expect(ids).toEqual(["a", "a/Rest", "a/Rest/Rest"])
    })
  )

  it.effect("interrupting the outermost run also interrupts the innermost of 50 nested runs", () =>
    Effect.gen(function* () {
      const time = new Timeline()
      const waiting = Workflow.layer(
        Sum.implement({
          Choose: ({ payload, to }) =>
            payload === 0
              ? time.track("innermost", Effect.as(Effect.never, to.Done(0)))
              : Effect.succeed(to.Rest(payload)),
          Rest
        })
      )
      const program = Effect.gen(function* () {
        const handle = yield* Sum.fork(50)
        yield* TestClock.adjust(100)
        yield* handle.interrupt
        expect(isInterrupted(ended(handle.fiber))).toBe(true)
      })
      yield* Effect.provide(program, waiting)
      expect(time.entries).toEqual(["0 innermost starts", "100 innermost interrupted"])
    })
  )
})

describe("telling parent and child runs apart", () => {
  it.effect("concurrent parents each get their own child run, and the children run in parallel", () =>
    Effect.gen(function* () {
      const ids = ["a", "b", "c"]
      const runs = Effect.forEach(ids, (id) => order.run(cheap, { id }), { concurrency: "unbounded" })
      const started = Effect.gen(function* () {
        const fiber = yield* Effect.forkChild(runs)
        yield* TestClock.adjust(20)
        return yield* Fiber.join(fiber)
      })
      const outcomes = yield* Effect.provide(started, payment)
      expect(outcomes.map((outcome) => outcome.payload)).toEqual(ids.map((id) => `20 by ${id}/Pay`))
    })
  )

  it.effect("refusing a duplicate run id does not disturb the child of the original run", () =>
    Effect.gen(function* () {
      class Consent extends Workflow.define("Consent")
        .signal("Yes", Schema.Void)
        .state("Wait", Schema.Void, ["Given"])
        .exit("Given", Schema.Void)
        .start("Wait") {}
      class Visit extends Workflow.define("Visit")
        .state("Consent", Schema.Void, ["Done"])
        .exit("Done", Schema.Void)
        .start("Consent") {}
      const visit = Visit.implement({
        Consent: Workflow.call(Consent, () => undefined, { Given: ({ to }) => to.Done() })
      })
      const program = Effect.gen(function* () {
        const first = yield* visit.fork(undefined, { id: "a" })
        const second = yield* settle(visit.run(undefined, { id: "a" }))
        expect(errorOf(second)).toEqual(new RunIdInUse({ workflow: "Visit", runId: "a" }))
        yield* Consent.signal("a/Consent", "Yes")
        expect(ended(first.fiber)).toEqual(Exit.succeed({ _tag: "Done", payload: undefined }))
      })
      const consent = Workflow.layer(Consent.implement({ Wait: Consent.wait("Wait", { Yes: ({ to }) => to.Given() }) }))
      yield* Effect.provide(program, consent)
    })
  )

  it.effect("a failure is attributed to the parent run if the parent's handler for a child's result fails", () =>
    Effect.gen(function* () {
      const failing = Order.implement({
        Pay: Workflow.call(Payment, () => 20, {
          Paid: ({ result, to }) =>
            result === "" ? Effect.succeed(to.Shipped("")) : Effect.fail(new Boom({ id: "own" })),
          Declined: ({ to }) => to.Kept("")
        })
      })
      const exit = yield* settle(Effect.provide(failing.run(cheap, { id: "a" }), payment))
      expect(errorOf(exit)).toEqual(new Boom({ id: "own" }))
      expect(Option.getOrUndefined(Workflow.failureContext(causeOf(exit)))).toMatchObject({
        workflow: "Order",
        runId: "a",
        state: "Pay"
      })
    })
  )
})
