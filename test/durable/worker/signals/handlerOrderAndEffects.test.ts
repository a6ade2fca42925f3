/**
 * The order, idempotency keys and store changes of signal and timer handlers in a durable run, for the cases that
 * `test/laws` does not cover.
 */

import { describe, expect, it } from "@effect/vitest"
import { DateTime, Effect, Latch, Layer, Schedule, Schema, Stream } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { keepUp } from "../../../support/processes.ts"
import { sqliteJournal } from "../../kinds.ts"
import { beside } from "../beside.ts"

const slowly = <A>(items: ReadonlyArray<A>) => Stream.fromIterableEffect(Effect.delay(Effect.succeed(items), 5000))

const immediateShutdown = { shutdownTimeout: 0 }

describe("concurrent changes to one store key", () => {
  class Bill extends Workflow.durable("Bill", { timeout: Infinity })
    .signal("Tip", Schema.Int)
    .store({ total: Schema.Int }, { total: 0 })
    .state("Serve", Schema.Void, ["Sum"])
    .state("Sum", Schema.Void, ["Paid"])
    .exit("Paid", Schema.Int)
    .start("Serve") {}
  type Totals = Workflow.Context<typeof Bill, "Serve">["store"]
  const ways = {
    update: (store: Totals, more: number) => store.update("total", (total) => total + more),
    set: (store: Totals, more: number) =>
      Effect.flatMap(store.get("total"), (total) => store.set("total", total + more))
  }
  const names = ["update", "set"] as const
  const cases = names.flatMap((work) => names.flatMap((tip) => [false, true].map((dies) => ({ work, tip, dies }))))

  it.effect.each(cases)(
    "a task and a signal handler can change the same key without losing or repeating a change (task's method: $work, handler's method: $tip, crash: $dies)",
    ({ dies, tip, work }) =>
      Effect.gen(function* () {
        let starts = 0
        const bill = Bill.implement({
          Serve: Bill.task("Serve", function* ({ store, to }) {
            starts++
            yield* ways[work](store, 1000)
            return yield* Effect.delay(Effect.succeed(to.Sum()), "1 hour")
          }).on({ Tip: ({ signal, stay, store }) => Effect.as(ways[tip](store, signal), stay()) }),
          Sum: ({ store, to }) => Effect.map(store.get("total"), to.Paid)
        })
        const paid = yield* beside(Durable.client(Bill), Durable.layer(bill), (up) =>
          Effect.gen(function* () {
            const kill = yield* up
            const id = yield* Durable.start(Bill, undefined)
            yield* Effect.delay(Bill.signal(id, "Tip", 50), "1 minute")
            yield* Effect.sleep("1 minute")
            if (dies) kill()
            return yield* Durable.wait(Bill, id)
          })
        )
        expect(paid?.payload).toBe(1050)
        // The task restarts only if both sides use `set`. Two values derived from the same read cannot be merged.
        expect(starts).toBe(1 + Number(dies) + Number(work === "set" && tip === "set"))
      })
  )
})

describe("timers while a run is paused", () => {
  class Offer extends Workflow.durable("Offer", { timeout: Infinity })
    .signal("Accept")
    .state("Open", Schema.Void, ["Closed"])
    .exit("Closed", Schema.Finite)
    .start("Open") {}
  const day = 86_400_000
  const limits = { duration: "2 days", "point in time": DateTime.makeUnsafe(2 * day) } as const
  const close = ({ to }: Pick<Workflow.Context<typeof Offer, "Open">, "to">) =>
    Effect.map(DateTime.now, (now) => to.Closed(Math.round(DateTime.toEpochMillis(now) / day)))

  it.effect.each([
    ["duration", "wait", 7],
    ["duration", "second time", 7],
    ["point in time", "wait", 6],
    ["point in time", "second time", 6]
  ] as const)(
    "pausing a run postpones a relative timer, but not a timer set for a fixed date (timer: %j)",
    ([limit, where, closes]) =>
      Effect.gen(function* () {
        const wait = Offer.wait("Open", { Accept: close })
        const Open =
          where === "wait"
            ? wait.after(limits[limit], close)
            : wait.after("30 days", close).after(limits[limit], close, { name: "second" })
        const closed = yield* beside(Durable.client(Offer), Durable.layer(Offer.implement({ Open })), (up) =>
          Effect.gen(function* () {
            yield* up
            const id = yield* Durable.start(Offer, undefined)
            yield* Effect.delay(Durable.pause(Offer, id), "1 day")
            yield* Effect.delay(Durable.resume(Offer, id), "5 days")
            return yield* Durable.wait(Offer, id)
          })
        )
        expect(closed?.payload).toBe(closes)
      })
  )
})

describe("signal delivery and ordering", () => {
  class Payment extends Workflow.durable("Payment", { timeout: Infinity })
    .failure(CompensationFailed)
    .signal("Approve", Schema.String)
    .signal("Change", Schema.Int)
    .store({ sum: Schema.Int }, { sum: 100 })
    .state("Decide", Schema.Array(Schema.String), ["Paid"])
    .exit("Paid", Schema.Int)
    .start("Decide") {}
  type Decide = Workflow.Context<typeof Payment, "Decide">
  const changes = {
    Change: ({ signal, stay, store }: Workflow.SignalContext<typeof Payment, "Decide", "Change">) =>
      Effect.as(store.set("sum", signal), stay())
  }
  const pay = ({ store, to }: Pick<Decide, "store" | "to">) =>
    Effect.delay(Effect.map(store.get("sum"), to.Paid), "1 second")
  const payOnAttempt = (attempt: number) => {
    let calls = 0
    return (context: Pick<Decide, "store" | "to">) =>
      Effect.suspend(() => (++calls < attempt ? Effect.fail("busy") : pay(context)))
  }
  const daily = { schedule: Schedule.spaced("1 day") }
  const directors = (isSlow: boolean) =>
    Payment.forEach(
      "Decide",
      ({ payload }) => (isSlow ? slowly(payload) : payload),
      Workflow.signal("Approve", ({ item, signal }) => signal === item),
      { name: ({ item }) => item }
    )

  it.effect("later signals do not overtake a signal whose handler is waiting for a retry", () =>
    Effect.gen(function* () {
      const payment = Payment.implement({
        Decide: Payment.wait("Decide", { Approve: payOnAttempt(3) })
          .retry(daily)
          .on(changes)
          .orDie()
      })
      let resumed = 0
      const counting = Layer.effect(
        Durable.Journal,
        Effect.map(
          Durable.Journal,
          (journal): Durable.Journal => ({
            ...journal,
            take: (...args) => Effect.tap(journal.take(...args), ({ length }) => Effect.sync(() => (resumed += length)))
          })
        )
      )
      const paid = yield* beside(Durable.client(Payment), Layer.provide(Durable.layer(payment), counting), (up) =>
        Effect.gen(function* () {
          const kill = yield* up
          const id = yield* Durable.start(Payment, [])
          yield* Payment.signal(id, "Approve", "Ada")
          yield* Effect.delay(Payment.signal(id, "Change", 1_000_000), "1 hour")
          yield* Effect.delay(Effect.sync(kill), "1 hour")
          return yield* Durable.wait(Payment, id)
        })
      )
      expect(paid?.payload).toBe(100)
      expect(resumed).toBeLessThan(8)
    })
  )

  // Nobody sends the signals again, and the worker crashes between two attempts.
  it.effect("retrying a `forEach` gives its items the signals that they received in the failed attempt", () =>
    Effect.gen(function* () {
      const payment = Payment.implement({
        Decide: directors(false)
          .join(Join.all, payOnAttempt(3))
          .retry({ ...daily, times: 1 })
      })
      const paid = yield* beside(Durable.client(Payment), Durable.layer(payment), (up) =>
        Effect.gen(function* () {
          const kill = yield* up
          const id = yield* Durable.start(Payment, ["Ada", "Bob"])
          for (const by of ["Ada", "Bob"]) yield* Payment.signal(id, "Approve", by)
          yield* Effect.delay(Effect.sync(kill), "1 hour")
          yield* Effect.flip(Durable.wait(Payment, id, { unlessBlocked: true }))
          yield* Durable.retry(Payment, id)
          return yield* Durable.wait(Payment, id)
        })
      )
      expect(paid?.payload).toBe(100)
    })
  )

  // The later signal goes to an `.on` handler of the same state.
  it.effect.each([false, true])(
    "a later signal does not overtake the signals that `forEach` items are waiting for (slow source of items: %s)",
    (isSlow) =>
      Effect.gen(function* () {
        const payment = Payment.implement({
          Decide: directors(isSlow).join(Join.all, pay).on(changes)
        })
        const paid = yield* beside(Durable.client(Payment), Durable.layer(payment), (up) =>
          Effect.gen(function* () {
            const id = yield* Durable.start(Payment, ["Ada", "Bob"])
            for (const by of ["Eve", "Bob", "Ada"]) yield* Payment.signal(id, "Approve", by)
            yield* Payment.signal(id, "Change", 1_000_000)
            yield* up
            return yield* Durable.wait(Payment, id)
          })
        )
        expect(paid?.payload).toBe(100)
      })
  )

  it.live("signals are handled in the order they were sent, even if the worker is not notified of the first one", () =>
    Effect.gen(function* () {
      const open = yield* sqliteJournal
      const [here, there] = [yield* open, yield* open]
      const working = Latch.makeUnsafe()
      const payment = Payment.implement({
        Decide: Payment.task("Decide", () => Effect.andThen(working.open, Effect.never)).on({
          ...changes,
          Approve: ({ store, to }) => Effect.map(store.get("sum"), to.Paid)
        })
      })
      const deaf: Durable.Journal = { ...here, own: (_, lost) => here.own(() => {}, lost) }
      const paid = yield* Effect.gen(function* () {
        const id = yield* Durable.start(Payment, [])
        yield* working.await
        yield* there.send({ workflow: "Payment", id }, { kind: "signal", name: "Approve", payload: '"Ada"', at: 0 })
        yield* Effect.ignore(Payment.signal(id, "Change", 1_000_000))
        return yield* Durable.wait(Payment, id)
      }).pipe(Effect.provide(Layer.provide(Durable.layer(payment), Layer.succeed(Durable.Journal, deaf))))
      expect(paid.payload).toBe(100)
    })
  )
})

describe("signals and deadlines in `forEach`", () => {
  class Poll extends Workflow.durable("Poll", { timeout: Infinity })
    .signal("Vote", Schema.Int)
    .state("Collect", Schema.Int, ["Counted"])
    .exit("Counted", Schema.Array(Schema.Int))
    .start("Collect") {}
  const voters = (count: number) => Array.from({ length: count }, (_, n) => n)
  const pollWith = (asked: () => void, isLazy = false) =>
    Poll.implement({
      Collect: Poll.forEach(
        "Collect",
        ({ payload }) => (isLazy ? slowly(voters(payload)) : voters(payload)),
        Workflow.signal("Vote", ({ item, signal }) => {
          asked()
          return signal === item
        }),
        { name: ({ item }) => String(item) }
      ).join(Join.allSettled({ within: "3 days" }), ({ results, to }) =>
        to.Counted(results.successes.map(({ value }) => value))
      )
    })

  // The worker is down from before the deadline until after the last signal, so it reads both kinds after the deadline.
  it.effect.each([false, true])(
    "a `forEach` accepts signals sent before its deadline, and ignores those sent afterwards (slow source of items: %s)",
    (isLazy) =>
      Effect.gen(function* () {
        const counted = yield* beside(
          Durable.client(Poll),
          Durable.layer(
            pollWith(() => {}, isLazy),
            immediateShutdown
          ),
          (up) =>
            Effect.gen(function* () {
              const id = yield* Durable.start(Poll, 4)
              yield* Effect.scoped(Effect.all([up, Poll.signal(id, "Vote", 3), Effect.sleep("1 day")]))
              yield* Effect.delay(Poll.signal(id, "Vote", 1), "1 day")
              yield* Effect.delay(Poll.signal(id, "Vote", 2), "2 days")
              yield* up
              return yield* Durable.wait(Poll, id)
            })
        )
        expect(counted?.payload).toEqual([1, 3])
      })
  )

  it.effect("a `forEach` completes at its deadline if its `Stream` of items never produces anything", () =>
    Effect.gen(function* () {
      const poll = Poll.implement({
        Collect: Poll.forEach("Collect", () => Stream.never, Workflow.signal("Vote"), { name: String }).join(
          Join.allSettled({ within: "1 second" }),
          ({ to }) => Effect.map(DateTime.now, (now) => to.Counted([DateTime.toEpochMillis(now)]))
        )
      })
      const counted = yield* beside(Durable.client(Poll), Durable.layer(poll), (up) =>
        Effect.gen(function* () {
          const id = yield* Durable.start(Poll, 1)
          yield* Effect.andThen(Poll.signal(id, "Vote", 0), up)
          return yield* Durable.wait(Poll, id)
        })
      )
      expect(counted?.payload).toEqual([1001])
    })
  )

  it.effect(
    "matching a signal to a `forEach` item takes one comparison when signals arrive in the order of the items",
    () =>
      Effect.gen(function* () {
        let [asked, starts] = [0, 0]
        const poll = pollWith(() => asked++)
        const counting = Layer.effect(
          Durable.Journal,
          Effect.map(
            Durable.Journal,
            (journal): Durable.Journal => ({
              ...journal,
              take: (...args) =>
                Effect.tap(journal.take(...args), ({ length }) => Effect.sync(() => (starts += length)))
            })
          )
        )
        const counted = yield* beside(Durable.client(Poll), Layer.provide(Durable.layer(poll), counting), (up) =>
          Effect.gen(function* () {
            yield* up
            const id = yield* Durable.start(Poll, 1000)
            for (const n of voters(1000)) yield* Effect.delay(Poll.signal(id, "Vote", n), 5)
            return yield* Durable.wait(Poll, id)
          })
        )
        expect([counted?.payload.length, asked]).toEqual([1000, 1000])
        expect(starts).toBeLessThan(10)
      })
  )
})

describe("signals and timers in interrupted runs", () => {
  class Till extends Workflow.durable("Till", { timeout: Infinity })
    .failure(CompensationFailed)
    .signal("Deposit", Schema.Int, { reply: Schema.Int })
    .signal("Stop")
    .signal("Go", Schema.Literals(["Open", "Done", "Stopped"]))
    .store({ balance: Schema.Int }, { balance: 0 })
    .state("Register", Schema.Void, ["Open"])
    .state("Open", Schema.Void, ["Open", "Done", "Stopped"])
    .exit("Done")
    .exit("Stopped", Schema.Void, { rollback: true })
    .start("Register") {}
  /** No test sends this signal. Its handler only ensures that every implementation can reach all targets. */
  const anywhere = { Go: ({ signal, to }: Workflow.SignalContext<typeof Till, "Open", "Go">) => to[signal]() }
  const Register = Till.task("Register", ({ to }) => to.Open())
  const makeBank = () => {
    const held = new Map<string, number>()
    let refunds = 0
    return {
      amounts: () => [...held.values()],
      refunds: () => refunds,
      charge: (key: string, cents: number) => Effect.sync(() => void held.set(key, cents)),
      refund: ({ run }: { readonly run: { readonly workKey: string } }) =>
        Effect.sync(() => {
          refunds++
          held.delete(run.workKey)
        })
    }
  }
  const deposit = (id: string, cents: number) => Effect.delay(Till.signal(id, "Deposit", cents), "1 minute")

  // Those handlers returned `stay()`.
  it.effect("cancelling a run does not compensate signal handlers that finished without making a transition", () =>
    Effect.gen(function* () {
      const bank = makeBank()
      const Open = Till.wait("Open", {
        Deposit: ({ run, signal, stay }) => Effect.as(bank.charge(run.idempotencyKey, signal), stay(signal))
      }).undo(bank.refund, { grace: 0 })
      yield* beside(Durable.client(Till), Durable.layer(Till.implement({ Register, Open: Open.on(anywhere) })), (up) =>
        Effect.gen(function* () {
          yield* up
          const id = yield* Durable.start(Till, undefined)
          for (const cents of [10, 20]) yield* deposit(id, cents)
          yield* Durable.cancel(Till, id)
          yield* Effect.exit(Durable.wait(Till, id))
        })
      )
      expect([bank.amounts(), bank.refunds()]).toEqual([[10, 20], 1])
    })
  )

  // If the handler does not start the rollback, the test cancels the run.
  it.effect.each([true, false])(
    "a crash during a signal handler does not cause a step to be compensated twice (the handler starts the rollback: %s)",
    (stops) =>
      Effect.gen(function* () {
        const bank = makeBank()
        const Open = Till.task("Open", ({ run, to }) =>
          Effect.delay(Effect.as(bank.charge(run.idempotencyKey, 100), to.Done.after("1 day")), "1 hour")
        )
          .undo(({ result, run }) => result && bank.refund({ run }), { grace: 0 })
          .on({ Stop: ({ stay, to }) => Effect.delay(Effect.succeed(stops ? to.Stopped() : stay()), "2 hours") })
        yield* beside(
          Durable.client(Till),
          Durable.layer(Till.implement({ Register, Open: Open.on(anywhere) })),
          (up) =>
            Effect.gen(function* () {
              const kill = yield* up
              const id = yield* Durable.start(Till, undefined)
              yield* Effect.delay(Till.signal(id, "Stop"), "1 minute")
              yield* Effect.delay(Effect.sync(kill), "90 minutes")
              if (!stops) yield* Effect.delay(Durable.cancel(Till, id), "10 hours")
              yield* Effect.exit(Durable.wait(Till, id))
            })
        )
        expect([bank.amounts(), bank.refunds()]).toEqual([[], 1])
      })
  )

  it.effect("a timer does not fire again if a deploy lengthens its delay after it has fired", () =>
    Effect.gen(function* () {
      const bank = makeBank()
      const withFeeAfter = (limit: "1 hour" | "3 hours") =>
        Till.implement({
          Register,
          Open: Till.wait("Open", { Stop: ({ to }) => to.Done() })
            .after("1 day", ({ to }) => to.Done())
            .remind("nudge", limit, ({ run, stay }) => Effect.as(bank.charge(run.idempotencyKey, 5), stay()))
            .on(anywhere)
        })
      const done = yield* beside(Durable.client(Till), Durable.layer(withFeeAfter("1 hour")), (up, memory) =>
        Effect.gen(function* () {
          const id = yield* Durable.start(Till, undefined)
          yield* Effect.scoped(Effect.andThen(up, Effect.sleep("2 hours")))
          yield* keepUp(memory, Durable.layer(withFeeAfter("3 hours")))
          return yield* Durable.wait(Till, id)
        })
      )
      expect([done?._tag, bank.amounts()]).toEqual(["Done", [5]])
    })
  )

  // Each of those handlers made the run enter the same state again.
  it.effect("`Durable.retry` keeps the store changes that signal handlers made before the run failed", () =>
    Effect.gen(function* () {
      let isDown = true
      const Open = Till.wait("Open", {
        Deposit: ({ signal, store, to }) =>
          Effect.map(
            store.update("balance", (cents) => cents + signal),
            (balance) => to.Open().reply(balance)
          ),
        Stop: ({ to }) => (isDown ? Effect.die("down") : Effect.succeed(to.Done()))
      })
      const store = yield* beside(
        Durable.client(Till),
        Durable.layer(Till.implement({ Register, Open: Open.on(anywhere) })),
        (up) =>
          Effect.gen(function* () {
            yield* up
            const id = yield* Durable.start(Till, undefined)
            for (const cents of [5, 6]) yield* deposit(id, cents)
            yield* Effect.andThen(Till.signal(id, "Stop"), Effect.flip(Durable.wait(Till, id, { unlessBlocked: true })))
            isDown = false
            yield* Effect.andThen(Durable.retry(Till, id), Durable.wait(Till, id))
            return (yield* Durable.get(Till, id)).store
          })
      )
      expect(store).toEqual({ balance: 11 })
    })
  )

  // That includes the time between `Durable.retry` and a worker picking up the run.
  it.effect("a timer's countdown excludes the time between a run's failure and its retry", () =>
    Effect.gen(function* () {
      let calls = 0
      const till = Till.implement({
        Register: ({ to }) => to.Open(),
        Open: Till.task("Open", ({ to }) =>
          Effect.delay(calls++ === 0 ? Effect.die("down") : Effect.succeed(to.Done()), "1 minute")
        )
          .after("1 hour", ({ to }) => to.Stopped())
          .on(anywhere)
      })
      const done = yield* beside(Durable.client(Till), Durable.layer(till), (up) =>
        Effect.gen(function* () {
          const id = yield* Durable.start(Till, undefined)
          yield* Effect.scoped(Effect.andThen(up, Effect.flip(Durable.wait(Till, id, { unlessBlocked: true }))))
          yield* Effect.delay(Durable.retry(Till, id), "1 day")
          yield* Effect.delay(up, "1 day")
          return yield* Durable.wait(Till, id)
        })
      )
      expect(done?._tag).toBe("Done")
    })
  )
})

// The transition leads to the state that handles the signal.
it.effect("a run discards a signal during a delayed transition if the signal's sender expects a reply", () =>
  Effect.gen(function* () {
    class Deal extends Workflow.durable("Deal", { timeout: Infinity })
      .signal("Approve", Schema.Void, { reply: Schema.Boolean })
      .state("Prepare", Schema.Void, ["Decide"])
      .state("Decide", Schema.Void, ["Done"])
      .exit("Done")
      .start("Prepare") {}
    const deal = Deal.implement({
      Prepare: ({ to }) => to.Decide.after("1 hour"),
      Decide: Deal.wait("Decide", { Approve: ({ to }) => to.Done().reply(true) })
    })
    let takes = 0
    const limited = Layer.effect(
      Durable.Journal,
      Effect.map(
        Durable.Journal,
        (journal): Durable.Journal => ({
          ...journal,
          take: (...args) => Effect.suspend(() => (++takes > 100 ? Effect.never : journal.take(...args)))
        })
      )
    )
    const asked = yield* beside(Durable.client(Deal), Layer.provide(Durable.layer(deal), limited), (up, memory) =>
      Effect.gen(function* () {
        const id = yield* Durable.start(Deal, undefined)
        yield* Effect.scoped(Effect.andThen(up, Effect.sleep("1 minute")))
        // Simulates a sender that checked the run before it was parked.
        const journal = make(memory)
        yield* journal.send({ workflow: "Deal", id }, { kind: "ask", name: "Approve", payload: "null", at: 0, id: "a" })
        yield* Effect.andThen(up, Effect.sleep("1 minute"))
        return yield* journal.asked((yield* journal.find("Deal", id))!.key, "Approve", "a")
      })
    )
    expect(asked).toMatchObject({ isTaken: true, reply: undefined })
    expect(takes).toBeLessThan(20)
  })
)
