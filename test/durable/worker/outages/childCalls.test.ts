/** A parent waits out a journal outage, whichever of its child's journal calls meets it. */
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { playInMemory, workFor } from "../../scenario.ts"

class Parcel extends Workflow.durable("Parcel", { timeout: "1 day" })
  .state("Book", Schema.String, ["Done"])
  .exit("Done")
  .start("Book") {}

class Batch extends Workflow.durable("Batch", { timeout: "1 day" })
  .state("Ship", Schema.Void, ["Done"])
  .exit("Done")
  .start("Ship") {}

const parcel = Parcel.implement({ Book: ({ to }) => Effect.as(Effect.sleep("1 second"), to.Done()) })

const parents = {
  call: Batch.implement({ Ship: Workflow.call(Parcel, () => "a", { Done: ({ to }) => to.Done() }) }),
  split: Batch.implement({
    Ship: Batch.split("Ship", { a: Workflow.call(Parcel, () => "a") }).join(Join.all, ({ to }) => to.Done())
  })
}

/** Fails the call numbered `failingCall` among those that create, find or await a run, and counts these calls. */
const failingOnce = (failingCall: number, count: () => number) =>
  Layer.effect(
    Durable.Journal,
    Durable.Journal.useSync((journal) => {
      const mayFail =
        <Args extends ReadonlyArray<unknown>, A>(
          call: (...args: Args) => Effect.Effect<A, Durable.JournalUnavailable>
        ) =>
        (...args: Args) =>
          Effect.suspend(() =>
            count() === failingCall ? new Durable.JournalUnavailable({ reason: "restarting" }) : call(...args)
          )
      const { awaitEnd, create, find, note } = journal
      return {
        ...journal,
        awaitEnd: mayFail(awaitEnd),
        create: mayFail(create),
        find: mayFail(find),
        note: mayFail(note)
      }
    })
  )

it.effect.each([
  { form: "call", child: "worker" },
  { form: "call", child: "client" },
  { form: "split", child: "worker" },
  { form: "split", child: "client" }
] as const)("a parent ends normally after a short outage (form: $form, the parent has the child's: $child)", (form) =>
  Effect.gen(function* () {
    for (let failingCall = 1, calls = 1; failingCall <= calls; failingCall++) {
      calls = 0
      const hasWorker = form.child === "worker"
      const worker = Layer.provide(
        Durable.layer(parents[form.form]),
        hasWorker ? Durable.layer(parcel) : Durable.client(Parcel)
      )
      const workers = Layer.merge(worker, hasWorker ? Layer.empty : Layer.fresh(Durable.layer(parcel)))
      yield* playInMemory(Durable.client(Batch), function* () {
        yield* Durable.start(Batch, undefined, { id: "batch" })
        yield* workFor(
          "1 minute",
          Layer.provide(
            workers,
            failingOnce(failingCall, () => ++calls)
          )
        )
        const { reason, status } = yield* Durable.get(Batch, "batch")
        assert.strictEqual(status, "done", `Call ${failingCall}: ${reason}`)
      })
      assert.isAbove(calls, 0)
    }
  })
)
