/** Work that keeps failing under a retry is visible in the log and in the run, but its message is not stored. */
import { expect, it } from "@effect/vitest"
import { Cause, Data, Effect, Layer, Logger, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Join, Rejected, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { formatRunLine } from "../../../src/operate/cli/describeRun.ts"
import { describeDelay } from "../../../src/operate/page/runLabels.ts"

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Charge", Schema.Void, ["Refunded"])
  .exit("Refunded", Schema.Void, { rollback: true })
  .start("Charge") {}

const everyMinute = { delay: "1 minute", maxDelay: "1 minute" } as const
const bug = new Rejected({ cause: new TypeError("no receipt for Ada") })

const failing = (times = Number.POSITIVE_INFINITY, error: unknown = bug) => {
  let calls = 0
  return Effect.suspend(() => (calls++ < times ? Effect.fail(error) : Effect.void))
}

const charge = (work: Effect.Effect<void, unknown>) => Order.task("Charge", ({ to }) => Effect.as(work, to.Refunded()))

const chargeEach = (...works: ReadonlyArray<Effect.Effect<void, unknown>>) =>
  Order.forEach(
    "Charge",
    () => [...works.keys()],
    ({ item }) => works[item]!
  )
    .policy((branch) => branch.retry(everyMinute))
    .join(Join.all, ({ to }) => to.Refunded())

/** Looks at a run after five and a half minutes, which is halfway between its sixth and seventh attempts. */
const observe = Effect.fnUntraced(function* (workflow: Workflow.Workflow<typeof Order, unknown, never>) {
  const warnings: Array<string> = []
  const logger = Logger.make(({ cause, logLevel, message }) => {
    if (logLevel === "Warn" && /retried/.test(`${message}`)) warnings.push(`${message} ${Cause.pretty(cause)}`)
  })
  const journal = make(new MemoryDatabase())
  const services = Layer.mergeAll(Layer.succeed(Durable.Journal, journal), Logger.layer([logger]))
  return yield* Effect.gen(function* () {
    yield* Durable.start(Order, undefined, { id: "o" })
    for (let n = 0; n < 33; n++) yield* TestClock.adjust("10 seconds")
    return { run: yield* Durable.get(Order, "o"), stored: (yield* journal.find("Order", "o"))!, warnings }
  }).pipe(Effect.provide(Layer.provideMerge(Durable.layer(workflow, { shutdownTimeout: 0 }), services)))
})

const refund = Order.task("Charge", ({ to }) => to.Refunded())

it.effect.each([
  ["State 'Charge'", Order.implement({ Charge: charge(failing()).retry(everyMinute) })],
  ["Branch '0' in state 'Charge'", Order.implement({ Charge: chargeEach(failing(), failing(), failing(1)) })],
  ["A compensation", Order.implement({ Charge: refund.undo(() => failing(), { retry: everyMinute }) })]
] as const)("work that is retried without end is logged once, and shown to operators (%#)", ([subject, workflow]) =>
  Effect.map(observe(workflow), ({ run, stored, warnings }) => {
    expect(warnings).toEqual([expect.stringContaining(`${subject} of run 'o' of workflow 'Order' has failed 4 times`)])
    expect(warnings[0]).toContain("TypeError: no receipt for Ada")
    expect(run.retrying).toEqual({ failedAttempts: 6, error: "TypeError" })
    expect(formatRunLine(stored, run)).toContain("6 failed attempts, last error: TypeError")
    // The cast only forgets the definition, as the dashboard does.
    expect(describeDelay(run as never)).toBe("6 failed attempts, last error: TypeError")
    expect(JSON.stringify(stored)).not.toContain("Ada")
  })
)

it.effect.each([
  [{ ...everyMinute, times: 9 }, "TypeError", 1],
  [{ delay: "200 millis", times: 20 }, "TypeError", 1],
  [{ delay: "30 seconds", times: 4 }, "TypeError", 1],
  [{ delay: "1 second", times: 4 }, undefined, 0],
  [{ delay: "10 millis", times: 8 }, undefined, 0],
  [{ ...everyMinute, times: 3 }, undefined, 0]
] as const)("a retry with `times` is logged too, unless it is about to give up (%#)", ([options, shown, logged]) =>
  Effect.map(observe(Order.implement({ Charge: charge(failing()).retry(options) })), ({ run, warnings }) => {
    expect(run.retrying?.error).toBe(shown)
    expect(warnings).toEqual(Array(logged).fill(expect.stringContaining("TypeError: no receipt for Ada")))
  })
)

it.effect.each([
  Order.implement({ Charge: refund.undo(() => failing()) }),
  Order.implement({
    Charge: charge(failing())
      .retry({ times: 5, delay: "3 seconds" })
      .undo(() => failing())
      .catch(({ to }) => to.Refunded())
  })
])("a failing undo is logged once, also after its step logged the same error (%#)", (workflow) =>
  Effect.map(observe(workflow), ({ warnings }) =>
    expect(warnings.filter((line) => line.startsWith("A compensation"))).toEqual([
      expect.stringContaining("no receipt for Ada")
    ])
  )
)

it.effect.each([
  Order.implement({ Charge: charge(failing(3)).retry(everyMinute) }),
  Order.implement({ Charge: charge(Effect.andThen(failing(3), Effect.never)).retry(everyMinute) }),
  Order.implement({ Charge: chargeEach(failing(3), Effect.andThen(failing(2), Effect.never)) })
])("work that recovers after three failures leaves no trace (%#)", (workflow) =>
  Effect.map(observe(workflow), ({ run, warnings }) => {
    expect(run).not.toHaveProperty("retrying")
    expect(warnings).toEqual([])
  })
)

class Declined extends Data.TaggedError("Declined") {}
class NoCustomer extends Data.Error<{ name: string }> {}
class Outage extends Error {}

it.effect.each([
  ["Declined", new Declined()],
  ["NoCustomer", new NoCustomer({ name: "Ada" })],
  ["Outage", new Outage("Ada")],
  ["TimeoutError", new DOMException("Ada", "TimeoutError")],
  ["Object", { name: "Ada" }],
  ["string", "Ada"]
] as const)("the last error is named by its tag or class, and never by its contents (%#)", ([name, error]) => {
  const Charge = charge(Effect.andThen(failing(2), failing(9, error))).retry(everyMinute)
  return Effect.map(observe(Order.implement({ Charge })), ({ run }) => expect(run.retrying?.error).toBe(name))
})
