/**
 * 0.12.0 was killed after its in-memory child had notified (step 0) and paid (step 1). A durable child continues the call
 * under the same keys, unless a key could go to other work.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Latch, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { quietly } from "./continued.ts"
import { inFile } from "./copies.ts"
import { savedFrom } from "./manifest.ts"

const id = "MemoryParent-afterPayment"

const parentNamed = (name: string) =>
  // The cast is sound because nothing depends on the type of a name.
  Workflow.durable(name as "Parent", { timeout: "100 days" })
    .signal("Go")
    .state("Work", Schema.Void, ["Done"])
    .exit("Done", Schema.Void, { final: true })
    .start("Work")

interface Variant {
  /** Where `Notify` may go, besides `Pay`. */
  readonly afterNotify?: "Ship" | "Done"
  /** Where `Pay` may go, besides `Ship`. */
  readonly afterPay?: "Pay" | "Done"
  readonly final?: "Pay" | "Ship"
  readonly catches?: true
  readonly hangsIn?: "notify" | "ship"
  readonly input?: string
  readonly parent?: string
}

const setUp = ({ afterNotify, afterPay, catches, final, hangsIn, input, parent = "MemoryParent" }: Variant) => {
  const Parent = parentNamed(parent)
  const runId = parent === "MemoryParent" ? id : `${parent}-running`
  const requests: Array<string> = []
  const answer = Latch.makeUnsafe()
  const send = (what: string, { idempotencyKey: key }: { readonly idempotencyKey: string }) =>
    Effect.suspend(() => {
      if (key.startsWith(`${runId}/`)) requests.push(`${what} ${key.split("/").slice(2).join("/")}`)
      return what === hangsIn ? answer.await : Effect.void
    })
  // The casts give all variants one type. The handlers only take the transitions that every variant has.
  const Child = Workflow.durable(`${parent}Child` as "Child", { timeout: "100 days" })
    .state("Notify", Schema.UndefinedOr(Schema.String), (afterNotify ? ["Pay", afterNotify] : ["Pay"]) as ["Pay"])
    .state("Pay", Schema.Void, (afterPay ? ["Ship", afterPay] : ["Ship"]) as ["Ship"], { final: final === "Pay" })
    .state("Ship", Schema.Void, ["Done"], { final: final === "Ship" })
    .exit("Done")
    .start("Notify")
  const Pay = Child.task("Pay", ({ run, to }) => Effect.as(send("pay", run), to.Ship())).undo(
    ({ run }) => send("refund", run),
    { grace: 0 }
  )
  const child = Child.implement({
    Notify: ({ run, to }) => Effect.as(send("notify", run), to.Pay()),
    Pay: catches ? Pay.catch(({ to }) => to.Ship()) : Pay,
    Ship: ({ run, to }) => Effect.as(send("ship", run), to.Done())
  })
  const workflow = Parent.implement({ Work: Workflow.call(Child, () => input, { Done: ({ to }) => to.Done() }) })
  const options = { shutdownTimeout: 0 }
  const workers = Layer.provide(Durable.layer(workflow, options), Durable.layer(child, options))
  const until = <E, R>(holds: Effect.Effect<boolean, E, R>) =>
    Effect.repeat(Effect.delay(holds, "20 millis"), { until: Boolean })
  const get = Durable.get(Parent, runId)
  return {
    requests,
    answer,
    get,
    untilStatus: (status: string) => until(Effect.map(get, (run) => run.status === status)),
    untilSent: (request: string) => until(Effect.sync(() => requests.includes(request))),
    cancel: Durable.cancel(Parent, runId),
    toUndo: Durable.toUndo(Parent, runId),
    upgraded: <A, E, R>(test: Effect.Effect<A, E, R>) =>
      Effect.flatMap(inFile(savedFrom("inFlight")[0]!, "1 day"), (journal) =>
        Effect.provide(test, Layer.provide(workers, journal))
      ).pipe(quietly)
  }
}

describe("a call that 0.12.0 began in memory", () => {
  it.live.each<Variant>([{}, { afterPay: "Done" }, { final: "Ship" }])("continues under its keys (%j)", (variant) => {
    const { requests, toUndo, untilStatus, upgraded } = setUp(variant)
    return Effect.gen(function* () {
      yield* untilStatus("done")
      expect(requests).toEqual(["notify 0/1/0", "pay 0/1/1", "ship 0/1/2"])
      expect(yield* toUndo).toEqual([])
    }).pipe(upgraded)
  })

  it.live.each<Variant>([
    { afterNotify: "Ship" },
    { afterNotify: "Done" },
    { afterPay: "Pay" },
    { final: "Pay" },
    { catches: true },
    { input: "another order" }
  ])("blocks before any request if a key could go to other work, and can be cancelled (%j)", (variant) => {
    const { cancel, get, requests, untilStatus, upgraded } = setUp(variant)
    return Effect.gen(function* () {
      yield* untilStatus("blocked")
      expect(String((yield* get).reason)).toContain("began the child 'MemoryParentChild' of state 'Work' in memory")
      expect(requests).toEqual([])
      yield* Effect.andThen(cancel, untilStatus("cancelled"))
      expect(requests).toEqual(["refund 0/1/1/refund"])
    }).pipe(upgraded)
  })

  it.live("refunds the second payment of a child that had been called twice", () => {
    const { cancel, requests, untilStatus, upgraded } = setUp({ parent: "MemoryRepeater" })
    return Effect.gen(function* () {
      yield* untilStatus("blocked")
      yield* Effect.andThen(cancel, untilStatus("cancelled"))
      expect(requests).toEqual(["refund 0/1/1.2/refund"])
    }).pipe(upgraded)
  })

  it.live("refunds the old payment if the run is cancelled before the new child has paid", () => {
    const { cancel, requests, untilSent, untilStatus, upgraded } = setUp({ hangsIn: "notify" })
    return Effect.gen(function* () {
      yield* untilSent("notify 0/1/0")
      yield* Effect.andThen(cancel, untilStatus("cancelled"))
      expect(requests).toEqual(["notify 0/1/0", "refund 0/1/1/refund"])
    }).pipe(upgraded)
  })

  it.live("keeps the old payment if the run is cancelled after the new child has passed a final state", () => {
    const { answer, cancel, requests, untilSent, untilStatus, upgraded } = setUp({ hangsIn: "ship", final: "Ship" })
    return Effect.gen(function* () {
      yield* untilSent("ship 0/1/2")
      yield* Effect.andThen(cancel, untilStatus("undoing"))
      yield* Effect.andThen(answer.open, untilStatus("cancelled"))
      expect(requests).toEqual(["notify 0/1/0", "pay 0/1/1", "ship 0/1/2"])
    }).pipe(upgraded)
  })
})
