/** Each store change made by a branch is applied exactly once, wherever the process crashes or shuts down. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Logger, Random, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { BranchContext } from "sluice/types"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { keepUp, passing } from "../../../support/processes.ts"
import { local, shareOf } from "../../../support/shares.ts"
import { beside, upUntilStop } from "../beside.ts"

class Bill extends Workflow.durable("Bill", { timeout: Infinity })
  .failure(CompensationFailed)
  .signal("Tip", Schema.Int)
  .store({ total: Schema.Int, lines: Schema.Array(Schema.Int) }, { total: 0, lines: [] })
  .state("Serve", Schema.Void, ["Sum"])
  .state("Sum", Schema.Void, ["Paid"])
  .exit("Paid", Schema.Struct({ total: Schema.Int, lines: Schema.Array(Schema.Int) }))
  .start("Serve") {}

type Totals = BranchContext<typeof Bill, "Serve">["store"]

const ways = {
  update: (store: Totals, more: number) => Effect.asVoid(store.update("total", (total) => total + more)),
  set: (store: Totals, more: number) => Effect.flatMap(store.get("total"), (total) => store.set("total", total + more))
}

const Sum = Bill.task("Sum", ({ store, to }) =>
  Effect.map(Effect.all({ total: store.get("total"), lines: store.get("lines") }), to.Paid)
)

const seconds = (count: number) => Effect.sleep(count * 1000)

const billed = (
  layer: Layer.Layer<Bill, unknown, Durable.Journal>,
  meanwhile: (id: string) => Effect.Effect<unknown, unknown, Bill>,
  ends: { how: string; at: number }
) =>
  beside(Durable.client(Bill), layer, (up, memory) =>
    Effect.gen(function* () {
      const id = yield* Durable.start(Bill, undefined)
      yield* Effect.forkScoped(meanwhile(id))
      yield* Effect.scoped(
        Effect.gen(function* () {
          yield* ends.how === "stop" ? upUntilStop(layer, memory) : up
          yield* seconds(ends.how === "none" ? 1000 : ends.at)
        })
      )
      yield* up
      return (yield* Durable.wait(Bill, id)).payload
    })
  )

const options = { shutdownTimeout: 0 }

describe("concurrent store changes", () => {
  it.effect.each(shareOf(Array.from({ length: 120 }, (_, seed) => seed)))(
    "each change is applied exactly once despite a random crash or shutdown (seed: %i)",
    (seed) =>
      Effect.gen(function* () {
        const number = (below: number) => Random.nextIntBetween(0, below - 1)
        const timed = (amount: number) =>
          Effect.map(Effect.all([number(10), number(10)]), ([before, after]) => ({ amount, before, after }))
        const [a, b, c, join, tip] = yield* Effect.all([timed(1), timed(10), timed(100), timed(1000), timed(10_000)])
        const [how, at] = [["death", "stop", "none"][yield* number(3)]!, 0.5 + (yield* number(30))]
        const tips = ways[(yield* Random.nextBoolean) ? "set" : "update"]
        const book =
          ({ after, amount, before }: typeof a, add = ways.update) =>
          ({ store }: { readonly store: Totals }) =>
            Effect.all([seconds(before), add(store, amount), store.append("lines", amount), seconds(after)], {
              discard: true
            })
        const bill = Bill.implement({
          Serve: Bill.split("Serve", { a: book(a), b: book(b), c: book(c) })
            .journal({ a: Schema.Void, b: Schema.Void })
            .join(Join.all, (context) => Effect.as(Effect.andThen(book(join)(context), seconds(10)), context.to.Sum()))
            .on({ Tip: (context) => Effect.as(book({ ...tip, before: 0 }, tips)(context), context.stay()) }),
          Sum
        })
        const send = (id: string) => Effect.andThen(seconds(tip.before + 0.2), Bill.signal(id, "Tip", 0))
        const paid = yield* billed(Durable.layer(bill, options), send, { how, at })
        expect(paid?.total).toBe(11_111)
        expect(paid?.lines.toSorted()).toEqual([1, 10, 100, 1000, 10_000])
      }).pipe(Random.withSeed(seed))
  )
})

const endings = ["death", "stop"].flatMap((how) => [1.5, 3.5, 5.5, 7.5].map((at) => ({ how, at })))

// The results of the items are saved with `.journal`.
local.describe("updating the store from `forEach` items", () => {
  // The items execute one at a time.
  it.effect.each(endings)(
    "a process restart neither loses nor repeats an item's update to the run's store (kind and time of the shutdown: %j)",
    (ends) =>
      Effect.gen(function* () {
        const bill = Bill.implement({
          Serve: Bill.forEach(
            "Serve",
            () => [1, 10, 100, 1000],
            ({ item, store }) => Effect.andThen(ways.set(store, item), seconds(2)),
            { concurrency: 1 }
          )
            .journal(Schema.Void)
            .join(Join.all, ({ to }) => to.Sum()),
          Sum
        })
        expect((yield* billed(Durable.layer(bill, options), () => Effect.void, ends))?.total).toBe(1111)
      })
  )
})

// In each test, the result of one branch is saved with `.journal`.
local.describe("updating the store from `split` branches", () => {
  it.effect.each(endings)(
    "a branch and its compensation each update the store exactly once despite a restart (how and when the process ends: %j)",
    (ends) =>
      Effect.gen(function* () {
        const bill = Bill.implement({
          Serve: Bill.split("Serve", {
            a: ({ store }) => Effect.andThen(seconds(1), Effect.as(ways.update(store, 10), 10)),
            b: () => Effect.andThen(seconds(3), Effect.fail("down"))
          })
            .journal({ a: Schema.Int })
            .undo({ a: ({ result, store }) => (result === undefined ? Effect.void : ways.update(store, -3)) })
            .join(Join.all, ({ to }) => to.Sum())
            .catch(({ to }) => to.Sum()),
          Sum
        })
        const layer = Durable.layer(bill, options)
        expect((yield* billed(layer, () => Effect.void, ends))?.total).toBe(7)
      })
  )

  // One update comes from a branch, and the other from a signal handler.
  it.effect.each(endings)(
    "a process restart neither loses nor repeats concurrent updates to one key of the run's store (kind and time of the shutdown: %j)",
    (ends) =>
      Effect.gen(function* () {
        const bill = Bill.implement({
          Serve: Bill.split("Serve", {
            a: ({ store }) => Effect.andThen(seconds(2), ways.set(store, 10)),
            b: () => seconds(20)
          })
            .journal({ a: Schema.Void })
            .join(Join.all, ({ to }) => to.Sum())
            .on({
              Tip: ({ signal, stay, store }) => Effect.as(Effect.andThen(ways.set(store, signal), seconds(3)), stay())
            }),
          Sum
        })
        const send = (id: string) => Effect.andThen(seconds(1), Bill.signal(id, "Tip", 5))
        expect((yield* billed(Durable.layer(bill, options), send, ends))?.total).toBe(15)
      })
  )

  const warningsOf = (layer: Layer.Layer<Bill, unknown, Durable.Journal>) =>
    Effect.gen(function* () {
      const memory = new MemoryDatabase()
      const warnings: Array<string> = []
      const logger = Logger.make(({ logLevel, message }) => logLevel === "Warn" && warnings.push(String(message)))
      const paid = yield* passing(
        Effect.provide(
          Effect.andThen(
            keepUp(memory, layer),
            Effect.flatMap(Durable.start(Bill, undefined), (id) => Durable.wait(Bill, id))
          ),
          [Layer.provide(Durable.client(Bill), Layer.succeed(Durable.Journal, make(memory))), Logger.layer([logger])]
        )
      )
      return { total: paid?.payload.total, warnings }
    })

  it.effect("a branch may read and set a key that a running branch has updated before", () =>
    Effect.gen(function* () {
      const bill = Bill.implement({
        Serve: Bill.split("Serve", {
          a: ({ store }) => Effect.andThen(ways.update(store, 1), seconds(5)),
          b: ({ store }) => Effect.andThen(seconds(1), ways.set(store, 10))
        })
          .journal({ b: Schema.Void })
          .join(Join.all, ({ to }) => to.Sum()),
        Sum
      })
      expect(yield* warningsOf(Durable.layer(bill))).toEqual({
        total: 11,
        warnings: []
      })
    })
  )

  it.effect("a warning is logged if a branch writes an invalid value to the store", () =>
    Effect.gen(function* () {
      const bill = Bill.implement({
        Serve: Bill.split("Serve", { a: ({ store }) => store.set("total", 0.5) })
          .journal({ a: Schema.Void })
          .join(Join.all, ({ store, to }) => Effect.as(store.update("total", Math.ceil), to.Sum())),
        Sum
      })
      expect(yield* warningsOf(Durable.layer(bill))).toEqual({
        total: 1,
        warnings: [expect.stringMatching(/without its last changes of store key 'total'/)]
      })
    })
  )
})

// The state has no signal handlers.
local.describe("timer handlers after a crash", () => {
  it.effect("a restarted handler keeps its idempotency key after a deploy changes the timer's duration", () =>
    Effect.gen(function* () {
      const [memory, keys] = [new MemoryDatabase(), new Set<string>()]
      const withLimit = (limit: number) =>
        Durable.layer(
          Bill.implement({
            Serve: Bill.task("Serve", ({ to }) => Effect.as(seconds(100), to.Sum())).remind(
              "nudge",
              limit,
              ({ run, stay }) => {
                keys.add(run.idempotencyKey)
                return Effect.as(seconds(10), stay())
              }
            ),
            Sum
          }),
          options
        )
      const [before, after] = [withLimit(5000), withLimit(6000)]
      let deployed = before
      const paid = yield* passing(
        Effect.gen(function* () {
          const kill = yield* keepUp(
            memory,
            Layer.suspend(() => deployed)
          )
          const id = yield* Durable.start(Bill, undefined)
          yield* seconds(8)
          deployed = after
          kill()
          return yield* Durable.wait(Bill, id)
        }).pipe(
          Effect.provide([
            Layer.provide(Durable.client(Bill), Layer.succeed(Durable.Journal, make(memory))),
            Logger.layer([])
          ])
        )
      )
      expect(paid?._tag).toBe("Paid")
      expect([...keys]).toEqual([expect.stringMatching(/after\/5000$/)])
    })
  )
})
