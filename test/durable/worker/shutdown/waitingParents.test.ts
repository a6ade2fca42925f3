/** A parent that only waits for its children delays no shutdown, however it calls them and however they are provided. */
import { describe, expect, it } from "@effect/vitest"
import { Duration, Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { type Bank, boot, playWith } from "../../../support/business.ts"

class Payout extends Workflow.durable("Payout", { timeout: "1 day" })
  .signal("Release")
  .state("Hold", Schema.String, ["Send"])
  .state("Send", Schema.String, ["Paid"])
  .exit("Paid")
  .start("Hold") {}

class Payroll extends Workflow.durable("Payroll", { timeout: "1 day" })
  .signal("Poke")
  .state("Prepare", Schema.Int, ["Pay"])
  .state("Pay", Schema.Void, ["Done"])
  .exit("Done")
  .start("Prepare") {}

const playParents = playWith(Layer.merge(Durable.client(Payroll), Durable.client(Payout)))

const Hold = Payout.wait("Hold", { Release: ({ payload, to }) => to.Send(payload) })
const payoutOf = (bank: Bank) =>
  Payout.implement({ Hold, Send: ({ payload, run, to }) => Effect.as(bank.pay(payload, run), to.Paid()) })

const Prepare = Payroll.task("Prepare", ({ payload, to }) => Effect.as(Effect.sleep(payload), to.Pay()))
const done = ({ to }: Pick<Workflow.Context<typeof Payroll, "Pay">, "to">) => to.Done()
const [ada, bob] = [Workflow.call(Payout, () => "ada"), Workflow.call(Payout, () => "bob")]
const both = Payroll.split("Pay", { ada, bob })
const each = (concurrency: number) =>
  Payroll.forEach(
    "Pay",
    () => ["ada", "bob"],
    Workflow.call(Payout, ({ item }) => item),
    { concurrency }
  )
const lock = <A, E, R>(work: Effect.Effect<A, E, R>) => Effect.ensuring(work, Effect.void)

const formsOf = (bank: Bank) => ({
  "a forEach": each(2).join(Join.all, done),
  "a forEach with a limit": each(1).join(Join.all, done),
  "`Join.allSettled`": both.join(Join.allSettled, done),
  "`within`": both.join(Join.allSettled({ within: "1 hour" }), done),
  "a quorum": both.join(Join.atLeast(2), done),
  "a race": both.join(Join.any, done),
  "a catch": both.join(Join.all, done).catch(done),
  "a signal handler": both.join(Join.all, done).on({ Poke: ({ stay }) => stay() }),
  "a guarded join": both.join(Join.all, done).guard(lock),
  "a guarded branch": both.policy({ ada: (call) => call.guard(lock) }).join(Join.all, done),
  "a guarded call": Payroll.task(
    "Pay",
    Workflow.call(Payout, () => "ada", { Paid: done })
  ).guard(lock),
  "a stored branch": Payroll.split("Pay", { ada, bob, fee: ({ run }) => bank.pay("fee", run) })
    .journal({ fee: Schema.String })
    .join(Join.all, done)
})

type Form = keyof ReturnType<typeof formsOf>

const payees: Partial<Record<Form, ReadonlyArray<string>>> = {
  "a race": ["ada"],
  "a guarded call": ["ada"],
  "a stored branch": ["fee", "ada", "bob"]
}

const payrollOf = (bank: Bank, form: Form) => Payroll.implement({ Prepare, Pay: formsOf(bank)[form] })

const layouts = {
  "separate Layers": (bank: Bank, form: Form) =>
    Layer.provide(Durable.layer(payrollOf(bank, form)), Durable.layer(payoutOf(bank))),
  "a group": (bank: Bank, form: Form) => Durable.group().add(payrollOf(bank, form)).add(payoutOf(bank)).layer()
}

const release = Effect.fnUntraced(function* (payee: string) {
  for (const run of yield* Durable.list(Payout))
    if (run.state === "Hold" && run.payload === payee && run.status === "waiting")
      yield* Durable.signal(Payout, run.id, { signal: "Release" })
  yield* Effect.sleep("2 seconds")
})

const statusOf = (id: string) => Effect.map(Durable.get(Payroll, id), ({ status }) => status)

describe.each(Object.entries(layouts))("with %s", (_, layerOf) => {
  // Only the names are used, so no bank is called.
  it.live.each(Object.keys(formsOf(undefined!)) as Array<Form>)(
    "a parent with %s stops immediately, and the next process repeats nothing",
    (form) =>
      playParents(function* ({ bank, warnings }) {
        const stop = yield* boot(layerOf(bank, form))
        yield* Durable.start(Payroll, 0, { id: "p" })
        yield* Effect.sleep("1 minute")
        expect(String((yield* Effect.timed(stop))[0])).toBe("0 millis")

        yield* boot(layerOf(bank, form))
        yield* Effect.forEach(["ada", "bob"], release)
        expect([yield* statusOf("p"), warnings]).toEqual(["done", []])
        expect(bank.calls.map(({ to }) => to)).toEqual(payees[form] ?? ["ada", "bob"])
      })
  )
})

it.live.each(["a race", "a guarded join"] as const)(
  "a parent with %s leaves once its children have stopped working",
  (form) =>
    playParents(function* ({ bank }) {
      const slow = Payout.implement({
        Hold: Payout.task("Hold", ({ payload, to }) => Effect.as(Effect.sleep("10 seconds"), to.Send(payload))),
        Send: Payout.wait("Send", { Release: ({ to }) => to.Paid() })
      })
      const stop = yield* boot(Layer.provide(Durable.layer(payrollOf(bank, form)), Durable.layer(slow)))
      yield* Durable.start(Payroll, 0, { id: "p" })
      const [took] = yield* Effect.delay(Effect.timed(stop), "1 second")
      expect([Math.floor(Duration.toSeconds(took)), yield* statusOf("p")]).toEqual([9, "waiting"])
    })
)

describe("while another run delays the shutdown", () => {
  const beginShutdown = Effect.fnUntraced(function* (bank: Bank, form: Form) {
    const stop = yield* boot(layouts["separate Layers"](bank, form))
    yield* Durable.start(Payroll, 0, { id: "p" })
    yield* Durable.start(Payroll, 20_000, { id: "busy" })
    yield* Effect.sleep("1 second")
    yield* Effect.forkScoped(stop)
    yield* Effect.sleep("1 second")
  })

  it.live("a parent that needs all its children is released", () =>
    playParents(function* ({ bank }) {
      yield* beginShutdown(bank, "a forEach")
      expect([yield* statusOf("p"), yield* statusOf("busy")]).toEqual(["waiting", "running"])
    })
  )

  it.live("the parent of a race stays, and stops the loser", () =>
    playParents(function* ({ bank }) {
      yield* beginShutdown(bank, "a race")
      yield* Effect.forEach(["ada", "bob"], release)
      expect([yield* statusOf("p"), bank.statement]).toEqual(["done", ["+ada"]])
    })
  )
})

it("`close` does not wait for the children in `provide`", async () => {
  const provide = [Durable.layer(Payout.implement({ Hold, Send: ({ to }) => to.Paid() }))] as const
  const payroll = Payroll.implement({ Prepare, Pay: both.join(Join.all, done) })
  const payrolls = await open(payroll, { journal: MemoryJournal.layer, provide, shutdownTimeout: "1 day" })
  await payrolls.wait(await payrolls.start(0), { until: "Pay" })
  await expect(payrolls.close()).resolves.toBeUndefined()
})
