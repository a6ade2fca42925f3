/** Every `.undo` receives its state's payload and its work's result: the same objects in memory, and stored values in a journal. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, type Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot } from "../../../support/business.ts"
import { passing } from "../../../support/processes.ts"
import {
  Cart,
  cart,
  forms,
  playSale,
  Receipt,
  receipt,
  runInMemory,
  type Saga,
  Sale,
  saleOf,
  sellWithKills
} from "./sagaForms.ts"

const recording = (work: Saga["work"], more?: Partial<Saga>) => {
  const calls: Array<{ readonly payload: Cart; readonly result: Receipt | undefined }> = []
  const keys = new Set<string>()
  const undo: Saga["undo"] = ({ payload, result, run }) => {
    calls.push({ payload: payload(), result: result() })
    keys.add(run.idempotencyKey.replace(run.workKey, "work"))
  }
  return { calls, keys, saga: { work, undo, ...more } }
}

const afterSeconds = (seconds: number) => Effect.delay(Effect.succeed(receipt), seconds * 1000)
const asPromise = (effect: Effect.Effect<Receipt, unknown>) =>
  Effect.map(Effect.context(), (services) => () => Effect.runPromiseWith(services)(effect))

describe.each(forms)("the undo of %s", (form) => {
  it.live("receives the very objects of the work in memory", () =>
    Effect.gen(function* () {
      let given: Cart | undefined
      const { calls, saga } = recording((payload) => {
        given = payload
        return Effect.succeed(receipt)
      })
      yield* passing(runInMemory(form, saga, cart))
      expect(calls.map(({ payload, result }) => [payload === given, result === receipt])).toEqual([[true, true]])
    })
  )

  it.live("receives no result in memory if the work has failed", () =>
    Effect.gen(function* () {
      const { calls, saga } = recording(() => Effect.fail("down"))
      yield* passing(runInMemory(form, saga, cart))
      expect(calls).toEqual([{ payload: cart, result: undefined }])
    })
  )

  it.live.each(["an Effect", "a Promise"] as const)(
    "is called once in memory, with the result that %s returns during its grace period",
    (kind) =>
      passing(
        Effect.gen(function* () {
          const { calls, saga } = recording(
            kind === "an Effect" ? () => afterSeconds(10) : yield* asPromise(afterSeconds(10))
          )
          yield* Effect.timeoutOption(runInMemory(form, saga, cart), 1000)
          expect(calls).toEqual([{ payload: cart, result: receipt }])
        })
      )
  )

  it.live.each(["an Effect", "a Promise"] as const)(
    "is called once in a cancelled durable run, with the result that %s returns during its grace period",
    (kind) =>
      playSale(function* ({ warnings }) {
        const { calls, saga } = recording(
          kind === "an Effect" ? () => afterSeconds(10) : yield* asPromise(afterSeconds(10))
        )
        yield* boot(Durable.layer(saleOf(form, saga)))
        yield* Durable.start(Sale, cart, { id: "s" })
        yield* Effect.all([Effect.sleep(1000), Durable.cancel(Sale, "s"), Effect.sleep(60_000)])
        expect([calls, warnings]).toEqual([[{ payload: cart, result: receipt }], []])
      })
  )

  it.live.each([true, false])(
    "receives the result of a Promise that timed out, if no retry finishes (in memory: %s)",
    (isInMemory) =>
      playSale(function* ({ memory }) {
        const slow = yield* asPromise(afterSeconds(5))
        const { calls, saga } = recording((_, { attempt }) => (attempt === 1 ? slow() : Effect.fail("down")), {
          retries: 1
        })
        yield* isInMemory ? runInMemory(form, saga, cart) : Effect.asVoid(sellWithKills(memory, saleOf(form, saga), []))
        expect(calls).toEqual([{ payload: cart, result: receipt }])
      })
  )

  /** The work overwrites its payload. */
  const overwrite = (value: object) =>
    Effect.sync(() => Object.assign(value, { cents: 0, id: "changed", at: new Date(0) }))
  const endings = {
    "a later rollback": {
      work: (cart) => Effect.as(overwrite(cart), { ...receipt }),
      result: receipt,
      exit: "Dropped"
    },
    "a failure": {
      work: (cart) => Effect.andThen(overwrite(cart), Effect.fail("down")),
      result: undefined,
      exit: "Failed"
    }
  } satisfies Record<string, { work: Saga["work"]; result: unknown; exit: string }>

  it.live.each(["a later rollback", "a failure"] as const)(
    "receives the stored values after %s, wherever a kill strikes",
    (ending) =>
      Effect.gen(function* () {
        const { exit, result, work } = endings[ending]
        const sell = (kills: ReadonlyArray<number>) =>
          playSale(function* ({ memory }) {
            const { calls, keys, saga } = recording(work)
            const sold = yield* sellWithKills(memory, saleOf(form, saga), kills)
            expect([sold.exit, ...keys], `kills: ${kills}`).toEqual([exit, "work/refund"])
            for (const call of calls) expect(call, `kills: ${kills}`).toEqual({ payload: cart, result })
            return sold.boundaries
          })
        const boundaries = yield* sell([])
        expect(boundaries).toBeGreaterThan(5)
        for (let kill = 1; kill <= boundaries; kill++) yield* sell([kill])
      })
  )
})

it.live.each(["a branch", "an item", "an activity"] as const)(
  "the undo of %s receives the stored result although the join has changed it, and then failed",
  (form) =>
    playSale(function* () {
      const beforeJoinFails = (result: Receipt) => void Object.assign(result, { id: "changed" })
      const { calls, saga } = recording(() => Effect.succeed({ ...receipt }), { beforeJoinFails })
      yield* boot(Durable.layer(saleOf(form, saga)))
      yield* Durable.wait(Sale, yield* Durable.start(Sale, cart))
      expect(calls).toEqual([{ payload: cart, result: receipt }])
    })
)

describe("a task's undo after a deploy", () => {
  const Euros = Schema.Struct({ euros: Schema.Number })
  const Ticket = Schema.Struct({ ticket: Schema.String })
  const second = Workflow.durable("Sale", { timeout: "7 days", version: 2 })
  class Converted extends second
    .state("Charge", Euros, ["Decide", "Failed"])
    .state("Decide", Ticket, ["Dropped"])
    .state("Failed", Schema.Void, ["Dropped"])
    .exit("Dropped", Schema.Void, { rollback: true })
    .start("Charge") {}
  class Retyped extends Workflow.durable("Sale", { timeout: "7 days" })
    .state("Charge", Cart, ["Decide"])
    .state("Decide", Ticket, ["Dropped"])
    .exit("Dropped", Schema.Void, { rollback: true })
    .start("Charge") {}
  class Rerouted extends Workflow.durable("Sale", { timeout: "7 days" })
    .state("Charge", Cart, ["Check"])
    .state("Check", Receipt, ["Decide"])
    .state("Decide", Receipt, ["Dropped"])
    .exit("Dropped", Schema.Void, { rollback: true })
    .start("Charge") {}

  /** Leaves a sale that is about to enter its exit, and lets `workers` roll it back. */
  const rollBackWith = <A, E>(workers: Layer.Layer<A, E, Durable.Journal>) =>
    playSale(function* () {
      const stop = yield* boot(
        Durable.layer(saleOf("a task", recording(() => afterSeconds(0), { decideMillis: 600_000 }).saga))
      )
      yield* Durable.start(Sale, cart, { id: "s" })
      yield* Effect.all([Effect.sleep(1000), stop, boot(workers), Effect.sleep("1 hour")])
      return (yield* Durable.list(Sale)).map(({ status }) => status).join()
    })

  it.live("receives the payload and the result that a migration has converted", () =>
    Effect.gen(function* () {
      const seen: Array<unknown> = []
      const migration = Durable.migrate(Sale, Converted, {
        input: ({ input }) => ({ euros: input.cents / 100 }),
        states: {
          Charge: ({ payload, to }) => to.Charge({ euros: payload.cents / 100 }),
          Decide: ({ payload, to }) => to.Decide({ ticket: payload.id })
        }
      })
      const sale = Converted.implement({
        Charge: Converted.task("Charge", ({ payload, to }) =>
          payload.euros > 0 ? to.Decide({ ticket: "" }) : to.Failed()
        ).undo(({ payload, result }) => void seen.push(payload, result)),
        Decide: ({ to }) => to.Dropped(),
        Failed: ({ to }) => to.Dropped()
      })
      yield* rollBackWith(Durable.layer(sale, { migrations: [migration] }))
      expect(seen).toEqual([{ euros: 5 }, { _tag: "Decide", payload: { ticket: "r-1" } }])
    })
  )

  it.live.each([
    ["payload", "undone"],
    ["result", "undone"],
    ["result.payload", "failed"]
  ] as const)("that reads `%s` leaves the run %s if the result's payload no longer decodes", ([read, status]) =>
    Effect.gen(function* () {
      const sale = Retyped.implement({
        Charge: Retyped.task("Charge", ({ to }) => to.Decide({ ticket: "" })).undo((context) => {
          if (read === "payload") return expect(context.payload).toEqual(cart)
          return read === "result" ? expect(context.result?._tag).toBe("Decide") : context.result?.payload
        }),
        Decide: ({ to }) => to.Dropped()
      })
      expect(yield* rollBackWith(Durable.layer(sale))).toBe(status)
    })
  )

  it.live.each([
    ["payload", "undone"],
    ["result", "failed"]
  ] as const)("that reads `%s` leaves the run %s if the state has lost the step's target", ([read, status]) =>
    Effect.gen(function* () {
      const sale = Rerouted.implement({
        Charge: Rerouted.task("Charge", ({ to }) => to.Check(receipt)).undo((context) => context[read]),
        Check: ({ payload, to }) => to.Decide(payload),
        Decide: ({ to }) => to.Dropped()
      })
      expect(yield* rollBackWith(Durable.layer(sale))).toBe(status)
    })
  )
})

it.live("work that has both a stored result and a later unfinished attempt is undone once, with that result", () =>
  playSale(function* () {
    const results: Array<unknown> = []
    let calls = 0
    const sale = Sale.implement({
      Charge: Sale.task("Charge", ({ to }) =>
        ++calls === 1 ? Effect.map(afterSeconds(5), to.Decide) : Effect.as(Effect.fail("down"), to.Failed())
      )
        .timeout(2000)
        .undo(({ result }) => void results.push(result?.payload)),
      Decide: ({ to }) => to.Dropped()
    })
    yield* boot(Durable.layer(sale))
    yield* Durable.start(Sale, cart, { id: "s" })
    yield* Effect.all([Effect.sleep(10_000), Durable.retry(Sale, "s"), Effect.sleep(10_000)])
    yield* Effect.all([Durable.cancel(Sale, "s"), Effect.sleep(60_000)])
    expect([calls, results]).toEqual([2, [receipt]])
  })
)
