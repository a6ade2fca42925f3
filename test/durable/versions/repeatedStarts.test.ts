/** A repeated start finds the original input of a migrated run in the run's first step. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, play } from "../../support/business.ts"

class Old extends Workflow.durable("Sale", { timeout: Infinity })
  .signal("Ok")
  .state("Check", Schema.Int, ["Pay"])
  .state("Pay", Schema.Int, ["Confirm"])
  .state("Confirm", Schema.Void, ["Done"])
  .exit("Done")
  .start("Check", "Pay") {}

class Sale extends Workflow.durable("Sale", { version: 2, timeout: Infinity })
  .signal("Ok")
  .state("Check", Schema.Int, ["Pay"])
  .state("Pay", Schema.Int, ["Confirm"])
  .state("Confirm", Schema.Void, ["Done"])
  .exit("Done")
  .start("Check", "Pay") {}

const old = Old.implement({
  Check: ({ payload, to }) => to.Pay(payload),
  Pay: ({ to }) => to.Confirm(),
  Confirm: Old.wait("Confirm", { Ok: ({ to }) => to.Done() })
})

const sale = Sale.implement({
  Check: ({ payload, to }) => to.Pay(payload),
  Pay: ({ to }) => to.Confirm(),
  Confirm: Sale.wait("Confirm", { Ok: ({ to }) => to.Done() })
})

const toCents = Durable.migrate(Old, Sale, { input: ({ input }) => 100 * input })

it.live("a repeated start does not mistake the payload of another entry for a migrated run's input", () =>
  play(function* () {
    const starting = Effect.timeoutOption(Old.run(5, { id: "s", from: { Pay: 7 } }), "1 minute")
    yield* Effect.provide(starting, Durable.layer(old))
    yield* boot(Durable.layer(sale, { migrations: [toCents] }))
    yield* Effect.gen(function* () {
      yield* Sale.signal("s", "Ok")
      expect(yield* Effect.delay(Durable.get(Sale, "s"), "1 minute")).toMatchObject({ version: 2, input: 500 })
      expect(yield* Durable.start(Sale, 500, { id: "s" })).toBe("s")
      expect(yield* Effect.flip(Durable.start(Sale, 7, { id: "s" }))).toMatchObject({ _tag: "RunIdInUse" })
    }).pipe(Effect.provide(Durable.client(Sale)))
  })
)
