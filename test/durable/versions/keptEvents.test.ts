import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { endAndFork } from "../../support/forks.ts"
import { untyped } from "../../support/loose.ts"
import { minute, Office } from "../worker/office.ts"

const define = (version: number) =>
  Workflow.durable("Upload", { version: untyped<1>(version), timeout: Infinity })
    .signal("Sent", Schema.Int)
    .event("Progress", Schema.Int, { keep: true })
    .state("Wait", Schema.Void, ["Wait"])
    .start("Wait")

const [Old, New] = [define(1), define(2)]

// The delay lets the event be written before the transition, which carries the migration's changes.
const implement = (Upload: typeof Old) =>
  Upload.implement({
    Wait: Upload.wait("Wait", {
      Sent: function* ({ emit, signal, to }) {
        yield* emit.Progress(signal)
        yield* Effect.sleep("3 seconds")
        return to.Wait()
      }
    })
  })

const progress = (id: string) =>
  Effect.map(Effect.andThen(minute, Durable.get(New, id)), ({ events }) => events.Progress)

it.effect("a migration neither loses a kept event nor overwrites a newer one", () =>
  Effect.gen(function* () {
    const office = new Office()
    yield* office.process(
      Durable.layer(implement(Old)),
      Effect.andThen(Durable.start(Old, undefined, { id: "u" }), Old.signal("u", "Sent", 80))
    )
    const migrations = [Durable.migrate(Old, untyped<never>(New), untyped<never>({}))]
    yield* office.process(
      Durable.layer(implement(New), untyped<never>({ migrations })),
      Effect.gen(function* () {
        expect(yield* progress("u")).toBe(80)
        yield* New.signal("u", "Sent", 99)
        expect(yield* progress("u")).toBe(99)
        yield* Durable.retry(New, "u", { visit: 1, repeat: true })
        expect(yield* progress("u")).toBe(80)
        expect(yield* progress(yield* endAndFork(New, "u", { from: 1 }))).toBe(80)
      })
    )
  })
)
