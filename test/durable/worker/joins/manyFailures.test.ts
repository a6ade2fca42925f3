/** What a forEach pays for being able to crash in a catch, or to pause. */
import { describe, expect, it } from "@effect/vitest"
import { Array, Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, play } from "../../../support/business.ts"
import { keepUp } from "../../../support/processes.ts"

class Billing extends Workflow.durable("Billing", { timeout: "1 day" })
  .store({ letters: Schema.Int }, { letters: 0 })
  .state("All", Schema.Void, ["Done"])
  .exit("Done")
  .start("All") {}

const bill = Effect.provide(
  Effect.andThen(Durable.start(Billing, undefined, { id: "b" }), Effect.delay(Durable.get(Billing, "b"), "1 minute")),
  Durable.client(Billing)
)

describe("items that are undone, and whose catch sends a letter and fails", () => {
  const customers = Array.makeBy(60, (index) => `c${index}`)
  const billingOf = (bank: Bank) =>
    Billing.implement({
      All: Billing.forEach(
        "All",
        () => customers,
        ({ item, run }) =>
          bank
            .pay(item, run)
            .pipe(Effect.flatMap((): Effect.Effect<string, Error> => Effect.fail(new Error(`Declined:\n${item}`)))),
        { concurrency: 1 }
      )
        .journal(Schema.String)
        .policy((item) =>
          item.catch(({ error, run, store }) =>
            Effect.andThen(
              Effect.all([
                store.update("letters", (n) => n + 1),
                bank.pay(error.message, { idempotencyKey: `${run.idempotencyKey}/letter` })
              ]),
              Effect.fail(error)
            )
          )
        )
        .undo(bank.refund, { grace: 0 })
        .join(Join.allSettled, ({ to }) => to.Done())
    })

  const untilLastLetter = (bank: Bank) =>
    Effect.repeat(Effect.sleep(5), { until: () => bank.timesOf("Declined:\nc59").length > 0 })

  it.live("each failure is written once, without its stack trace, and never as part of the checkpoint", () =>
    play(function* ({ bank }) {
      const real = yield* Durable.Journal
      const written: Array<string> = []
      const commit: typeof real.commit = (change) => {
        const rows = change.parts?.flatMap(({ kind, value }) => (kind === "work" ? value : [])) ?? []
        written.push(...rows, change.standing?.notes ?? "")
        return real.commit(change)
      }
      const journal = Layer.succeed(Durable.Journal, { ...real, commit })
      yield* boot(Layer.provide(Durable.layer(billingOf(bank)), journal))
      expect(yield* Effect.provide(bill, journal)).toMatchObject({ status: "done", store: { letters: 60 } })
      const failures = written.filter((json) => json.includes("Declined"))
      expect(failures).toHaveLength(60)
      expect(failures.join()).not.toContain("manyFailures.test")
    })
  )

  it.live("at a shutdown, other failures do not crowd out those that are stored already", () =>
    play(function* ({ bank }) {
      const worker = Durable.layer(billingOf(bank), { ...abruptly, payloadLimit: 50_000 })
      yield* Effect.forkScoped(Effect.all([untilLastLetter(bank), yield* boot(worker), boot(worker)]))
      expect(yield* bill).toMatchObject({ status: "done", store: { letters: 60 } })
      expect([bank.timesOf("Declined:\nc59").length, bank.statement.length]).toEqual([2, 180])
    })
  )

  it.live.each([1_000_000, 8000])(
    "a crash repeats no item, even if the checkpoint is full (limit: %i)",
    (payloadLimit) =>
      play(function* ({ bank, memory }) {
        const kill = yield* keepUp(memory, Durable.layer(billingOf(bank), { payloadLimit }))
        yield* Effect.forkScoped(Effect.map(untilLastLetter(bank), kill))
        const { status, store } = yield* bill
        const bookingsOf = (name: string) => bank.statement.filter((entry) => entry.endsWith(name))
        const once = (name: string) => [`+${name}`, `-${name}`, `+Declined:\n${name}`]
        expect([status, store, bank.timesOf("Declined:\nc50").length]).toEqual(["done", { letters: 60 }, 2])
        expect(bookingsOf("c0")).toEqual(once("c0"))
        expect(bookingsOf("c50")).toEqual(once("c50"))
      })
  )
})

it.live("a timeout and a catch do not make a forEach read more of its items", () =>
  Effect.gen(function* () {
    const reads = [0, 0]
    for (const index of reads.keys()) {
      const invoice = {
        get lines() {
          reads[index]!++
          return 3
        }
      }
      const items = Billing.forEach(
        "All",
        () => [invoice],
        () => 1,
        { name: () => "invoice" }
      ).journal(Schema.Int)
      const All =
        index === 0
          ? items.join(Join.all, ({ to }) => to.Done())
          : items.policy((item) => item.timeout(1000).catch(() => 0)).join(Join.all, ({ to }) => to.Done())
      yield* play(function* () {
        yield* boot(Durable.layer(Billing.implement({ All })))
        expect((yield* bill).status).toBe("done")
      })
    }
    expect(reads[1]).toBe(reads[0])
  })
)
