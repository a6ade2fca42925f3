/**
 * What the journal stores of the value from a branch's `catch`. A card payment fails, the catch pays by cheque, and the
 * process stops during the join. After the restart, the card works again.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Option, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import type { BranchContext } from "sluice/types"

const Receipt = Schema.Struct({ by: Schema.Option(Schema.String) })

class Payout extends Workflow.durable("Payout", { timeout: Infinity })
  .failure(Schema.Unknown)
  .store({ cheques: Schema.Int }, { cheques: 0 })
  .signal("Paid", Receipt)
  .state("Pay", Schema.Void, ["Done"])
  .exit("Done")
  .start("Pay") {}

type Context = Workflow.Context<typeof Payout, "Pay">

describe.each(["split", "signal", "items", "compensated"] as const)(
  "fallback values from a branch's `catch` (branch kind: %s)",
  (kind) => {
    // The `catch` handler is not called again, and a rollback does not compensate the branch.
    it.effect.each([
      ["a value that matches the branch's schema", { by: Option.some("cheque") }],
      ["a value outside the branch's schema", { at: new Date(5) }],
      ["undefined", undefined]
    ] as const)("the join receives the saved fallback value after a restart (value: %s)", ([, value]) => {
      const log: Array<unknown> = []
      let isDown = true
      const card = () => {
        log.push("card")
        return isDown ? Effect.fail("down") : Effect.succeed({ by: Option.some("card") })
      }
      const cheque = ({ store }: Pick<BranchContext<typeof Payout, "Pay">, "store">) => {
        log.push("cheque")
        return Effect.as(
          store.update("cheques", (n) => n + 1),
          value
        )
      }
      const refund = ({ result }: { readonly result: unknown }) => void (result === undefined || log.push("refund"))
      const join = ({ results, store, to }: Context & { readonly results: object }) =>
        Effect.gen(function* () {
          if (isDown) yield* Effect.never
          log.push(...Object.values(results), yield* store.get("cheques"))
          yield* Effect.never
          return to.Done()
        })
      const items = Payout.forEach("Pay", () => ["a"], card)
        .policy((item) => item.catch(cheque))
        .journal(Receipt)
      const worker = () => {
        const Pay = {
          split: Payout.split("Pay", { card })
            .policy({ card: (branch) => branch.catch(cheque) })
            .journal({ card: Receipt })
            .join(Join.all, join),
          signal: Payout.split("Pay", { paid: Workflow.signal("Paid") })
            .policy({ paid: (branch) => branch.timeout("1 second").catch(cheque) })
            .join(Join.all, join),
          items: items.join(Join.all, join),
          compensated: items.undo(refund).join(Join.all, join)
        }[kind]
        return Effect.provide(Durable.layer(Payout.implement({ Pay }), { shutdownTimeout: 0 }))
      }
      return Effect.gen(function* () {
        const id = yield* Durable.start(Payout, undefined).pipe(Effect.tap(TestClock.adjust("10 seconds")), worker())
        expect(log.splice(0).at(-1)).toBe("cheque")
        isDown = false
        const { status } = yield* Effect.all([
          TestClock.adjust("1 minute"),
          Durable.cancel(Payout, id),
          TestClock.adjust("1 minute")
        ]).pipe(Effect.andThen(Durable.get(Payout, id)), worker())
        expect([status, ...log]).toEqual(["cancelled", value, 1])
      }).pipe(Effect.provide(MemoryJournal.layer))
    })
  }
)

const start = Durable.start(Payout, undefined, { id: "p" })
const untilBlocked = Effect.flip(Durable.wait(Payout, "p", { unlessBlocked: true }))

const wrapped =
  (f: (context: Context) => unknown) =>
  (...given: [Context]) =>
    f(...given)

// Any handler may have had a side effect, whatever its source looks like.
it.effect.each([
  ["a wrapped function that returns a constant", wrapped(() => null)],
  ["a bound function that returns a constant", (() => null).bind(null)],
  ["a wrapped function that returns a constant Effect", wrapped(() => Effect.succeed(null))],
  ["a wrapped function that reads its idempotency key", wrapped(({ run }) => run.idempotencyKey)],
  ["a wrapped function that builds a key from the run id", wrapped(({ run }) => `${run.id}/cheque`)],
  ["a function that reads `run` in a later callback", ({ run }: Context) => void setImmediate(() => run.id)],
  ["a function that clones `run`", ({ run }: Context) => structuredClone(run).id],
  ["a wrapped function that changes the store", wrapped(({ store }) => store.set("cheques", 1))],
  ["a function that returns a constant", () => null],
  ["a function that returns a constant Effect", () => Effect.succeed(null)],
  ["an async function", async () => null],
  ["a function that reads its idempotency key", ({ run }: Pick<Context, "run">) => run.idempotencyKey]
] as const)(
  "retrying a run does not risk repeating a side effect of a branch's `catch` handler (handler: %s)",
  ([, fallback]) => {
    let calls = 0
    const card = (): Effect.Effect<typeof Receipt.Type, number> => Effect.fail(++calls)
    const Pay = Payout.split("Pay", { card })
      // The cases differ only in the type of a value that nothing reads.
      .policy({ card: (branch) => branch.catch(fallback as () => null) })
      .journal({ card: Receipt })
      .join(Join.all, ({ to }) => Effect.as(Effect.fail("no receipt"), to.Done()))
    return Effect.gen(function* () {
      yield* Effect.andThen(start, untilBlocked)
      yield* Durable.retry(Payout, "p")
      yield* untilBlocked
      expect(calls).toBe(1)
    }).pipe(Effect.provide(Durable.layer(Payout.implement({ Pay }))), Effect.provide(MemoryJournal.layer))
  }
)

class Skipped extends Schema.Class<Skipped>("Skipped")({ id: Schema.String }) {}

class Declined {
  readonly _tag = "Declined"
  readonly id = "a"
}

it.effect.each([new Skipped({ id: "a" }), new Declined()])(
  "a branch's `catch` result that would lose its class is a defect, and never reaches the join (value: %o)",
  (value) => {
    const seen: Array<unknown> = []
    const card = (): Effect.Effect<{ readonly id: string }, string> => Effect.fail("down")
    const Pay = Payout.split("Pay", { card })
      .policy({ card: (branch) => branch.catch(() => Effect.sync(() => value)) })
      .journal({ card: Schema.Struct({ id: Schema.String }) })
      .join(Join.all, ({ results, to }) => Effect.as(Effect.fail(seen.push(results.card)), to.Done()))
    return Effect.gen(function* () {
      yield* Effect.andThen(start, untilBlocked)
      expect(seen).toEqual([])
      expect((yield* Durable.get(Payout, "p")).reason).toContain("has returned a value that the journal cannot store")
    }).pipe(Effect.provide(Durable.layer(Payout.implement({ Pay }))), Effect.provide(MemoryJournal.layer))
  }
)
