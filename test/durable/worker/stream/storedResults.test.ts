/** An item whose result is stored is not called again, so its events must count exactly when its result does. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema, Stream } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, playWith } from "../../../support/business.ts"
import { keepUp } from "../../../support/processes.ts"
import { textsOf } from "../../../support/streams.ts"

class Payouts extends Workflow.durable("Payouts", { timeout: "1 day" })
  .event("Token", Schema.String, { keep: "all" })
  .state("Pay", Schema.Array(Schema.String), ["Paid"])
  .exit("Paid")
  .start("Pay") {}

const playPayouts = playWith(Durable.client(Payouts))

/** Each item emits its name before it pays. */
const itemsOf = (bank: Bank) =>
  Payouts.forEach(
    "Pay",
    ({ payload }) => payload,
    ({ emit, item, run }) => Effect.andThen(emit.Token(item), bank.pay(item, run)),
    { name: ({ item }) => item }
  ).journal(Schema.String)

const payOf = (bank: Bank) => itemsOf(bank).join(Join.all, ({ to }) => to.Paid())

const workersOf = (bank: Bank) => Durable.layer(Payouts.implement({ Pay: payOf(bank) }), abruptly)
const start = Durable.start(Payouts, ["ada", "bob"], { id: "p" })
const entries = Effect.delay(Stream.runCollect(Durable.stream(Payouts, "p")), "10 minutes")

it.live("a retry of the state keeps the events of a stored item once, and discards those of the failed item", () =>
  playPayouts(function* ({ bank }) {
    bank.down.add("bob")
    bank.slow.set("bob", 500)
    yield* boot(Durable.layer(Payouts.implement({ Pay: payOf(bank).retry({ times: 1, delay: 1000 }) })))
    yield* Effect.andThen(start, Effect.sleep(1000))
    bank.down.clear()
    expect(textsOf(yield* entries)).toEqual(["Kept ada", "Discarded bob", "Kept bob"])
    expect(bank.timesOf("ada")).toHaveLength(1)
  })
)

it.live.each(["block", "crash", "shutdown"] as const)(
  "a stored item's events are kept once if its run continues after a %s",
  (mishap) =>
    playPayouts(function* ({ bank, memory }) {
      bank.slow.set("bob", 5000)
      if (mishap === "block") bank.down.add("bob")
      const stop =
        mishap === "crash" ? Effect.sync(yield* keepUp(memory, workersOf(bank))) : yield* boot(workersOf(bank))
      yield* Effect.andThen(start, Effect.delay(stop, mishap === "block" ? 10_000 : 1000))
      bank.down.clear()
      if (mishap === "block") yield* Durable.retry(Payouts, "p")
      if (mishap !== "crash") yield* boot(workersOf(bank))
      expect(textsOf(yield* entries)).toEqual(["Kept ada", "Discarded bob", "Kept bob"])
      expect(bank.timesOf("ada")).toHaveLength(1)
    })
)

it.live.each([
  ["while it executes", true, false],
  ["while no worker has it", true, true],
  ["without a rollback", false, false],
  ["without a rollback, while no worker has it", false, true]
] as const)("a run that is cancelled %s discards a stored item's events once", ([, compensate, isUnloaded]) =>
  playPayouts(function* ({ bank }) {
    bank.slow.set("bob", 5000)
    const shutDown = yield* boot(workersOf(bank))
    yield* Effect.andThen(start, Effect.sleep(1000))
    if (isUnloaded) yield* shutDown
    yield* Durable.cancel(Payouts, "p", { compensate })
    if (isUnloaded) yield* boot(workersOf(bank))
    expect(textsOf(yield* entries)).toEqual(["Discarded ada", "Discarded bob"])
  })
)

it.live("a rollback that is restarted does not emit the discarded events again", () =>
  playPayouts(function* ({ bank }) {
    bank.slow.set("bob", 5000).set("refund", 60_000)
    const Pay = itemsOf(bank)
      .undo(bank.refund, { grace: 0 })
      .join(Join.all, ({ to }) => to.Paid())
    const workers = Durable.layer(Payouts.implement({ Pay }), abruptly)
    const shutDown = yield* boot(workers)
    yield* Effect.andThen(start, Effect.delay(Durable.cancel(Payouts, "p"), 1000))
    yield* Effect.andThen(Effect.delay(shutDown, 10_000), boot(workers))
    expect([textsOf(yield* entries), bank.statement]).toEqual([
      ["Discarded ada", "Discarded bob"],
      ["+ada", "-ada"]
    ])
  })
)

it.live("events that are too large for one batch all arrive, in order", () =>
  playPayouts(function* () {
    const tokens = ["a", "b", "c", "d"].map((letter) => letter.repeat(40_000))
    const Pay = Payouts.task("Pay", ({ emit, to }) => Effect.as(Effect.forEach(tokens, emit.Token), to.Paid()))
    yield* Effect.andThen(boot(Durable.layer(Payouts.implement({ Pay }))), start)
    expect(textsOf(yield* entries)).toEqual([`Kept ${tokens.join("")}`])
  })
)

it.live("an event that an item emits after it has returned is not stored", () =>
  playPayouts(function* () {
    const Pay = Payouts.forEach(
      "Pay",
      ({ payload }) => payload,
      function* ({ emit, item }) {
        yield* emit.Token(item)
        if (item === "ada") yield* Effect.forkDetach(Effect.delay(emit.Token(" too late"), 1000))
        else yield* Effect.sleep(5000)
      }
    ).join(Join.all, ({ to }) => to.Paid())
    yield* Effect.andThen(boot(Durable.layer(Payouts.implement({ Pay }))), start)
    expect(textsOf(yield* entries)).toEqual(["Kept ada", "Kept bob"])
  })
)

type Hedge = <A, E, R>(first: Effect.Effect<A, E, R>, second: Effect.Effect<A, E, R>) => Effect.Effect<A, unknown, R>

// The second attempt starts after 200 ms, and reuses Ada's stored result. One of the two attempts is then cut off.
it.live.each<[string, Hedge]>([
  ["loses the race", (first, second) => Effect.race(first, second)],
  ["times out", (first, second) => Effect.race(first, Effect.timeout(second, 500))],
  ["outlasts the first", (first, second) => Effect.race(Effect.timeout(first, 500), second)]
])("a stored item's events are kept once if a hedge's second attempt %s", ([, hedge]) =>
  playPayouts(function* ({ bank }) {
    bank.slow.set("bob", 1000)
    const Pay = payOf(bank).guard((work) => hedge(work, Effect.delay(work, 200)))
    yield* Effect.andThen(boot(Durable.layer(Payouts.implement({ Pay }))), start)
    expect(textsOf(yield* entries).toSorted()).toEqual(["Discarded bob", "Kept ada", "Kept bob"])
    expect(bank.timesOf("ada")).toHaveLength(1)
  })
)

it.live("a stored item's events are discarded if both attempts of a hedge are cut off", () =>
  playPayouts(function* ({ bank }) {
    bank.slow.set("bob", 1000)
    const Pay = payOf(bank)
      .guard((work) => Effect.timeout(Effect.race(work, Effect.delay(work, 200)), 500))
      .catch(({ to }) => to.Paid())
    yield* Effect.andThen(boot(Durable.layer(Payouts.implement({ Pay }))), start)
    expect(textsOf(yield* entries).toSorted()).toEqual(["Discarded ada", "Discarded bob", "Discarded bob"])
  })
)
