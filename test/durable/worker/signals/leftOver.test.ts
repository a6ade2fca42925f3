/** A durable run either handles a signal that it has accepted, or lists it in `leftOver` and logs it. */
import { expect, it } from "@effect/vitest"
import { DateTime, Effect, Layer, Logger, Redacted, References, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { untyped } from "../../../support/loose.ts"
import { passing } from "../../../support/processes.ts"

const Order = Workflow.durable("Order", { timeout: "1 day" })
  .signal("Payment", Schema.Int)
  .signal("Approval")
  .signal("Card", Schema.Redacted(Schema.String))
  .state("Open", Schema.Void, ["Rest"])
  .state("Rest", Schema.Void, ["Done"])
  .exit("Done")
  .start("Open")

type Context = Pick<Workflow.Context<typeof Order, "Open">, "to">
const rest = ({ to }: Context) => to.Rest()
const Rest = Order.wait("Rest", {}).after("1 hour", ({ to }) => to.Done())
const down = () => Effect.fail("down")
const working = Order.task("Open", (context) => Effect.as(Effect.sleep("1 minute"), rest(context)))
const both = Order.split("Open", { payment: Workflow.signal("Payment"), approval: Workflow.signal("Approval") })
const payments = (count: number) =>
  Order.forEach(
    "Open",
    () => Array.from({ length: count }, (_, index) => index),
    Workflow.signal("Payment", ({ item, signal }) => item === signal)
  )

const pay = (cents: number, id?: string) => Durable.signal(Order, "o", { signal: "Payment", payload: cents, id })
const approve = Durable.signal(Order, "o", { signal: "Approval" })
const start = Durable.start(Order, undefined, { id: "o" })

const listed = Effect.map(Durable.get(Order, "o"), ({ leftOver = [] }) =>
  leftOver.map(({ payload, reason, signal }) => `${signal} ${payload} ${reason}`)
)

/** Runs `steps` beside a new worker, which stops two seconds later. */
const withWorker = <A, E, R>(Open: unknown, steps: Effect.Effect<A, E, R>) =>
  Effect.provide(
    Effect.andThen(steps, Effect.sleep("2 seconds")),
    Layer.fresh(Durable.layer(Order.implement({ Open: untyped(Open), Rest }), { shutdownTimeout: 0 }))
  )

/** The scenario gets the warnings `signals-left-over` so far. */
const scenario = (
  body: (warnings: ReadonlyArray<string>) => Generator<Effect.Effect<unknown, unknown, unknown>, void>
) => {
  const warnings: Array<string> = []
  const logger = Logger.make(({ fiber, message }) => {
    if (Object.values(fiber.getRef(References.CurrentLogAnnotations)).includes("signals-left-over"))
      warnings.push(String(message))
  })
  const layers = Layer.mergeAll(Layer.provideMerge(Durable.client(Order), MemoryJournal.layer), Logger.layer([logger]))
  return passing(
    untyped<Effect.Effect<void>>(
      Effect.provide(
        Effect.gen(() => body(warnings)),
        layers
      )
    )
  )
}

it.live.each<readonly [string, unknown, string]>([
  ["a catch takes over from its handler", working.on({ Payment: down }).catch(rest), "failed"],
  ["a timer ends its split", both.join(Join.all, rest).after("1 minute", rest), "unjoined"],
  ["its split times out", both.join(Join.all, rest).timeout("1 minute").catch(rest), "unjoined"],
  [
    "a catch takes over from its join function",
    Order.split("Open", { payment: Workflow.signal("Payment") })
      .join(Join.all, untyped(down))
      .catch(rest),
    "unjoined"
  ],
  ["no item accepts it", payments(1).join(Join.all, rest).after("1 minute", rest), "unaccepted"]
])("a signal is listed and logged once if %s", ([, Open, reason]) =>
  scenario(function* (warnings) {
    yield* withWorker(Open, Effect.andThen(start, Effect.delay(pay(40, "p"), "1 second")))
    yield* withWorker(Open, Effect.sleep("2 minutes"))
    expect(yield* Durable.get(Order, "o")).toMatchObject({
      state: "Rest",
      leftOver: [{ signal: "Payment", payload: 40, reason, at: DateTime.makeUnsafe(1001) }]
    })

    // Its id stays in use.
    yield* withWorker(Open, Effect.andThen(pay(40, "p"), Effect.sleep("2 hours")))
    expect(yield* listed).toEqual([`Payment 40 ${reason}`])
    expect(warnings).toEqual([expect.stringMatching(/1 signal left over in state 'Open'.*'Payment'/)])
  })
)

it.live.each<readonly [string, unknown]>([
  ["its handler succeeds before a catch", working.on({ Payment: rest, Approval: ({ stay }) => stay() }).catch(rest)],
  ["the join function uses it", both.join(Join.all, rest).after("1 minute", rest)],
  ["the join function is async", both.join(Join.all, async (context) => rest(context)).catch(rest)]
])("a signal is not listed if %s", ([, Open]) =>
  scenario(function* (warnings) {
    yield* withWorker(Open, Effect.andThen(start, pay(40)))
    expect(yield* listed).toEqual([])
    yield* withWorker(Open, approve)
    expect([yield* listed, (yield* Durable.get(Order, "o")).state, warnings]).toEqual([[], "Rest", []])
  })
)

it.live("a signal that goes to its branch's undo is not listed", () =>
  scenario(function* (warnings) {
    const refunds: Array<unknown> = []
    const Open = both
      .undo({ payment: ({ result }) => void refunds.push(result) })
      .join(Join.all, rest)
      .after("1 minute", rest)
    yield* withWorker(Open, Effect.all([start, pay(40), Effect.sleep("2 minutes")]))
    expect([refunds, yield* listed, warnings]).toEqual([[40], [], []])
  })
)

it.live.each([
  [40, 0],
  [41, 40]
] as const)("a forEach of %d items that gets 40 signals across a restart lists %d", ([size, count]) =>
  scenario(function* () {
    const Open = payments(size).join(Join.all, rest).after("1 minute", rest)
    const cents = Array.from({ length: 40 }, (_, index) => index)
    yield* withWorker(
      Open,
      Effect.andThen(
        start,
        Effect.forEach(cents.slice(0, 36), (amount) => pay(amount))
      )
    )
    yield* withWorker(
      Open,
      Effect.andThen(
        Effect.forEach(cents.slice(36), (amount) => pay(amount)),
        Effect.sleep("2 minutes")
      )
    )
    expect(yield* listed).toEqual(cents.slice(0, count).map((amount) => `Payment ${amount} unjoined`))
  })
)

it.live("a cancellation lists the signals of branches and those still pending, oldest first", () =>
  scenario(function* (warnings) {
    const Open = both.join(Join.all, rest)
    yield* withWorker(Open, Effect.all([start, pay(40), pay(50)]))
    yield* withWorker(Open, Durable.cancel(Order, "o"))
    expect(yield* listed).toEqual(["Payment 40 unjoined", "Payment 50 ended"])
    expect(warnings).toHaveLength(2)
  })
)

it.live("a signal is listed if a deploy removes the branch that had taken it", () =>
  scenario(function* (warnings) {
    yield* withWorker(both.join(Join.all, rest), Effect.andThen(start, pay(40)))
    yield* withWorker(Order.split("Open", { approval: Workflow.signal("Approval") }).join(Join.all, rest), approve)
    expect([yield* listed, warnings.length]).toEqual([["Payment 40 unjoined"], 1])
  })
)

it.live("a signal that an operator skips is listed", () =>
  scenario(function* (warnings) {
    const Open = working.on({ Payment: down })
    yield* withWorker(Open, Effect.andThen(start, pay(40)))
    yield* withWorker(Open, Durable.retry(Order, "o", { skipSignal: true }))
    expect([yield* listed, warnings.length]).toEqual([["Payment 40 skipped"], 1])
  })
)

it.live("a secret payload is hidden", () =>
  scenario(function* () {
    const sending = Durable.signal(Order, "o", { signal: "Card", payload: Redacted.make("4242") })
    yield* withWorker(working.on({ Card: down }).catch(rest), Effect.andThen(start, sending))
    expect(yield* listed).toEqual(["Card <redacted> failed"])
  })
)

it.live("the signals that a migration removes are listed, without their secrets", () =>
  scenario(function* (warnings) {
    const Next = Workflow.durable("Order", { timeout: "1 day", version: 2 })
      .signal("Approval")
      .state("Open", Schema.Void, ["Rest"])
      .state("Rest", Schema.Void, ["Done"])
      .exit("Done")
      .start("Open")
    const next = Next.implement({
      Open: Next.wait("Open", { Approval: ({ to }) => to.Rest() }),
      Rest: ({ to }) => to.Done()
    })
    const card = Durable.signal(Order, "o", { signal: "Card", payload: Redacted.make("4242") })
    yield* withWorker(Order.wait("Open", { Approval: rest }), Effect.all([start, pay(40), card]))
    yield* approve
    const migrations = [Durable.migrate(Order, Next, {})]
    const read = Effect.delay(Durable.get(Next, "o"), "2 seconds")
    expect(yield* Effect.provide(read, Durable.layer(next, { migrations }))).toMatchObject({
      status: "done",
      leftOver: [
        { signal: "Payment", payload: 40, reason: "removed" },
        { signal: "Card", payload: "<redacted>", reason: "removed" }
      ]
    })
    expect(warnings).toHaveLength(1)
  })
)
