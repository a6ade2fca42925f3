/** A deploy renames the exit at which a run's refund has failed. A migration cannot name an exit, so the run blocks. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, play } from "../../support/business.ts"

const unstarted = (version: number) => Workflow.durable("Sale", { version, timeout: Infinity }).failure(Schema.Unknown)
const rollback = { rollback: true } as const

const Old = unstarted(1)
  .state("Charge", Schema.Void, ["Aborted"])
  .exit("Aborted", Schema.Void, rollback)
  .start("Charge")

const renamed = (version: number) =>
  unstarted(version).state("Charge", Schema.Void, ["Dropped"]).exit("Dropped", Schema.Void, rollback).start("Charge")

it.live.each([1, 2])(
  "`undoAgain` blocks with the advice to declare the exit again, which works (version %i)",
  (version) =>
    play(function* ({ bank }) {
      const New = renamed(version)
      const old = Old.implement({
        Charge: Old.task("Charge", ({ run, to }) => Effect.as(bank.pay("ada", run), to.Aborted())).undo(bank.refund)
      })
      const next = New.implement({ Charge: New.task("Charge", ({ to }) => to.Dropped()).undo(bank.refund) })
      // @ts-expect-error The compiler cannot compare versions that come from a parameter.
      const migrations = version === 1 ? [] : [Durable.migrate(Old, New, {})]
      const later = Effect.delay(Durable.get(Old, "s"), "20 minutes")
      yield* Effect.gen(function* () {
        bank.down.add("refund")
        const stopOld = yield* boot(Durable.layer(old))
        yield* Durable.start(Old, undefined, { id: "s" })
        expect(yield* later).toMatchObject({ status: "failed" })
        yield* stopOld
        bank.down.clear()

        const stopNext = yield* boot(Durable.layer(next, { migrations }))
        yield* Durable.undoAgain(Old, "s")
        expect(yield* later).toMatchObject({
          status: "blocked",
          reason: expect.stringMatching(/^'Aborted' is not declared.*declare that exit again/)
        })
        yield* stopNext

        yield* boot(Durable.layer(old))
        expect(yield* later).toMatchObject({ status: "undone" })
      }).pipe(Effect.provide(Durable.client(Old)))
      expect(bank.statement).toEqual(["+ada", "-ada"])
    })
)
