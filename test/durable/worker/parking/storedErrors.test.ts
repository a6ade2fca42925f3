/** A stored error has lost its class and nested fields, which must change neither a retry's decision nor its attempts. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Rejected } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, Batch, batchAfter, boot, everySecond, play } from "../../../support/business.ts"

class HttpError extends Error {
  readonly response = { data: { isRetryable: true } }
}

const asHttpError = Effect.mapError(() => new Rejected({ cause: new HttpError("503") }))
const isRetryable = ({ cause }: Error): boolean => cause instanceof HttpError && cause.response.data.isRetryable
const conditions = { while: { while: isRetryable }, until: { until: (error: Error) => !isRetryable(error) } }

it.live.each(["while", "until"] as const)(
  "a shutdown in the undo between two attempts does not ask `%s` again",
  (name) =>
    play(function* ({ bank }) {
      const All = Batch.task("All", ({ run, to }) =>
        Effect.map(asHttpError(bank.pay("ada", run)), (receipt) => (receipt ? to.Done() : to.Cancelled()))
      )
        .undo(bank.refund)
        .retry({ ...everySecond(3), ...conditions[name] })
      const workers = Durable.layer(Batch.implement({ All }), abruptly)
      bank.losing.add("ada")
      bank.slow.set("refund", 2000)
      const stop = yield* boot(workers)
      yield* Effect.andThen(Durable.start(Batch, [], { id: "b" }), Effect.delay(stop, 1000))
      bank.losing.clear()
      yield* boot(workers)
      expect([(yield* batchAfter("1 minute")).status, bank.statement]).toEqual(["done", ["+ada", "-ada", "+ada"]])
    })
)

it.live("`while` still judges later attempts that fail with the same string as the stored one", () =>
  play(function* ({ bank }) {
    const All = Batch.task("All", ({ run }) => Effect.andThen(bank.pay("ada", run), Effect.fail("declined")))
      .undo(bank.refund)
      .retry({ ...everySecond(5), while: () => bank.timesOf("ada").length < 2 })
      .catch(({ error, to }) => (error === "declined" ? to.Cancelled() : to.Done()))
    const workers = Durable.layer(Batch.implement({ All }), abruptly)
    bank.slow.set("refund", 2000)
    const stop = yield* boot(workers)
    yield* Effect.all([Durable.start(Batch, [], { id: "b" }), Effect.delay(stop, 1000), boot(workers)])
    expect([(yield* batchAfter("1 minute")).state, bank.timesOf("ada").length]).toEqual(["Cancelled", 2])
  })
)

it.live("a shutdown repeats no attempt whose failure is still passing through a guard", () =>
  play(function* ({ bank }) {
    const All = Batch.task("All", ({ run, to }) =>
      Effect.as(
        Effect.mapError(bank.pay("ada", run), () => new Rejected({ cause: new Error("503") })),
        to.Done()
      )
    )
      .guard((work) => Effect.tapError(work, () => Effect.sleep(2000)))
      .retry(everySecond(1))
      .catch(({ to }) => to.Cancelled())
    const workers = Durable.layer(Batch.implement({ All }), abruptly)
    bank.down.add("ada")
    const stop = yield* boot(workers)
    yield* Effect.all([Durable.start(Batch, [], { id: "b" }), Effect.delay(stop, 1000), boot(workers)])
    expect([(yield* batchAfter("1 minute")).state, bank.timesOf("ada").length]).toEqual(["Cancelled", 2])
  })
)

it.live("the end of a call of `work` does not repeat a failed item, and the join gets its stored error", () =>
  play(function* ({ bank }) {
    let causes: ReadonlyArray<unknown> = []
    const All = Batch.forEach(
      "All",
      ({ payload }) => payload,
      ({ item, run }) => Effect.delay(asHttpError(bank.pay(item, run)), 200),
      { concurrency: 1 }
    )
      .journal(Schema.String)
      .join(Join.allSettled, ({ results, to }) => {
        causes = results.failures.map(({ error }) => error.cause)
        return causes.length === 1 ? to.Done() : to.Cancelled()
      })
    const work = Durable.work(Layer.fresh(Durable.layer(Batch.implement({ All }))), { timeout: "2 seconds" })
    bank.down.add("a")
    yield* Durable.start(Batch, [..."abcdefghijkl"], { id: "b" })
    yield* Effect.repeat(work, { times: 3 })
    expect([(yield* batchAfter(0)).status, bank.timesOf("a").length]).toEqual(["done", 1])
    expect(causes).toMatchObject([{ message: "503" }])
    expect(causes[0]).not.toBeInstanceOf(HttpError)
  })
)
