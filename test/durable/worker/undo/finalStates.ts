/**
 * Once a run reaches a final state or exit, its earlier steps can no longer be undone, whatever happens around that
 * transition.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Logger } from "effect"
import * as Durable from "sluice/durable"
import { make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import type { Change, Journal } from "../../../../src/durable/journal/Journal.ts"
import {
  Basket,
  Billing,
  basket,
  basketCases,
  billing,
  defineBilling,
  Payment,
  payment,
  refundsOf
} from "../../../support/billing.ts"
import { endAndFork } from "../../../support/forks.ts"
import type { JournalKind } from "../../kinds.ts"
import { until } from "../../until.ts"

export const quiet = Logger.layer([])

/** The subscription before a deploy made its state final. */
export const Before = defineBilling(false)

const reaches = (status: Durable.RunStatus, seq?: number, id = "b", definition: typeof Before = Billing) =>
  until(Durable.get(definition, id), (run) => run.status === status && (seq === undefined || run.seq === seq))

/** Settles months of a new run, until the next one is pending. */
export const settle = (months: number, id = "b", definition: typeof Before = Billing) =>
  Effect.gen(function* () {
    yield* Durable.start(definition, 1, { id })
    for (let month = 0; month < months; month++) {
      yield* definition.signal(id, "Settle")
      yield* definition.signal(id, "Renew")
    }
    yield* reaches("waiting", 3 * months + 1, id, definition)
  })

const cancel = (id = "b") => Effect.andThen(Durable.cancel(Billing, id), reaches("cancelled", undefined, id))

const toUndo = Effect.map(Durable.toUndo(Billing, "b"), (steps) => steps.map(({ seq }) => seq))

// A state or exit marked `final` is a point of no return: the steps before it can no longer be compensated.
export const describeFinalStates = (name: string, kind: JournalKind) =>
  describe(`points of no return marked \`final\` (journal: ${name})`, () => {
    const setUp = Effect.gen(function* () {
      const journal = yield* yield* kind
      const undone: Array<string> = []
      const note = (what: string) => void undone.push(what)
      const over = (own: Journal) => Layer.merge(Layer.succeed(Durable.Journal, own), quiet)
      const deployed = (final = true, own = journal) =>
        Effect.provide(Layer.provideMerge(Durable.layer(billing(note, final ? Billing : Before)), over(own)))
      return { journal, undone, note, over, deployed }
    })

    it.live("a rollback does not compensate earlier steps once the run has passed a point of no return", () =>
      Effect.gen(function* () {
        const { deployed, journal, undone } = yield* setUp
        yield* Effect.gen(function* () {
          yield* settle(1, "bug")
          yield* Billing.signal("bug", "Break")
          yield* reaches("blocked", 4, "bug")
          yield* cancel("bug")
          assert.deepStrictEqual(undone.splice(0), refundsOf(2))

          yield* settle(2)
          assert.deepStrictEqual(yield* toUndo, [7, 6, 6, 5])
          yield* cancel()
          assert.deepStrictEqual(undone, refundsOf(3))

          const past = yield* journal.past((yield* journal.find("Billing", "b"))!.key)
          assert.deepStrictEqual(
            past.map(({ value }) => value),
            ["1", "1", "2", "2"]
          )
        }).pipe(deployed())
      })
    )

    it.live("a run is still rolled back if it is cancelled just before entering a `final` state", () =>
      Effect.gen(function* () {
        const { deployed, journal, undone } = yield* setUp
        const message = { kind: "cancel", name: "", payload: "null", at: Date.now() } as const
        const commit = (change: Change) =>
          change.next?.place === "Active"
            ? Effect.andThen(journal.send({ workflow: "Billing", id: "b" }, message), journal.commit(change))
            : journal.commit(change)
        yield* Effect.gen(function* () {
          yield* settle(0)
          yield* Billing.signal("b", "Settle")
          assert.deepInclude(yield* reaches("cancelled"), { state: "Pending" })
        }).pipe(deployed(true, { ...journal, commit }))
        assert.deepStrictEqual(undone, ["unsettle 1", ...refundsOf(1)])
      })
    )

    // The deploy marks the state `final`. That does apply to runs that are still in the state.
    it.live("marking a state `final` in a deploy does not affect runs that have already left that state", () =>
      Effect.gen(function* () {
        const { deployed, undone } = yield* setUp
        yield* Effect.gen(function* () {
          for (const id of ["b", "renewed"]) {
            yield* settle(1, id, Before)
            yield* Before.signal(id, "Settle")
            yield* reaches("waiting", 5, id, Before)
          }
          yield* settle(1, "pending", Before)
          assert.lengthOf(yield* Durable.toUndo(Before, "b"), 8)
        }).pipe(deployed(false))
        yield* Effect.gen(function* () {
          // Only the wait of the final state itself is left.
          assert.deepStrictEqual(yield* toUndo, [5])
          yield* cancel()
          assert.deepStrictEqual(undone, [])
          yield* Billing.signal("renewed", "Renew")
          yield* reaches("waiting", 7, "renewed")
          yield* cancel("renewed")
          assert.deepStrictEqual(undone.splice(0), refundsOf(3))
          yield* cancel("pending")
          assert.deepStrictEqual(undone, [...refundsOf(2), "unsettle 1", ...refundsOf(1)])
        }).pipe(deployed())
      })
    )

    it.live("cancelling a forked run compensates just the steps since the fork's last point of no return", () =>
      Effect.gen(function* () {
        const { deployed, undone } = yield* setUp
        yield* Effect.gen(function* () {
          yield* settle(2)
          yield* endAndFork(Billing, "b", { from: 6, id: "fork" })
          yield* Billing.signal("fork", "Settle")
          yield* reaches("waiting", 2, "fork")
          yield* Billing.signal("fork", "Renew")
          yield* reaches("waiting", 4, "fork")
          yield* cancel("fork")
        }).pipe(deployed())
        assert.deepStrictEqual(undone, refundsOf(4))
      })
    )

    // It reads just the steps since the previous `final` state.
    it.live("a run does not reread its whole history each time it enters a `final` state", () =>
      Effect.gen(function* () {
        const { deployed, journal } = yield* setUp
        const searched: Array<readonly [visits: number, steps: number]> = []
        const toUndo: Journal["toUndo"] = (run, before, limit, from = 0) =>
          Effect.tap(journal.toUndo(run, before, limit, from), ({ length }) =>
            Effect.sync(() => searched.push([before!.seq - from, length]))
          )
        yield* deployed(true, { ...journal, toUndo })(settle(10))
        assert.deepStrictEqual(searched, [[2, 3], ...Array(9).fill([3, 4])])
        assert.strictEqual(yield* journal.trim((yield* journal.find("Billing", "b"))!.key, 31, 100), 29)
      })
    )

    it.live.each(basketCases)(
      "a parent does not compensate steps that its child has made irreversible (child's outcome: %s)",
      ([way, expected]) =>
        Effect.gen(function* () {
          const { journal, note, over, undone } = yield* setUp
          const layers = Layer.provideMerge(Durable.layer(basket(note)), Durable.layer(payment(note)))
          yield* Effect.gen(function* () {
            yield* Effect.exit(Basket.run(way))
            assert.deepStrictEqual(undone, [...expected])
            if (!way.startsWith("paid")) return
            for (const { id, status } of yield* Durable.list(Payment)) {
              assert.strictEqual(status, "done")
              assert.deepStrictEqual(yield* journal.toUndo((yield* journal.find("Payment", id))!.key, undefined, 1), [])
            }
          }).pipe(Effect.provide(Layer.provide(layers, over(journal))))
        })
    )
  })

export const fresh = () => Layer.merge(Layer.succeed(Durable.Journal, make()), quiet)
