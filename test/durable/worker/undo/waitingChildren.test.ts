/** Children wait for their turn to be undone. They start no step meanwhile, and none is left waiting for ever. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, playWith } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import { untilSecond } from "../stopping/family.ts"

class Sale extends Workflow.durable("Sale", { timeout: "1 day" })
  .state("Charge", Schema.String, ["Ship"])
  .state("Ship", Schema.String, ["Done"])
  .exit("Done")
  .start("Charge") {}

class Agent extends Workflow.durable("Agent", { timeout: "2 days" })
  .state("Order", Schema.String, ["Done"])
  .exit("Done")
  .start("Order") {}

class Fair extends Workflow.durable("Fair", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Sell", Schema.Void, ["Done"])
  .exit("Done")
  .start("Sell") {}

const playFair = playWith(Layer.mergeAll(Durable.client(Fair), Durable.client(Sale)))

interface Options {
  readonly through?: "agents" | undefined
  readonly refund?: (account: string) => Effect.Effect<void, string>
  readonly shipsAt?: (account: string) => number

  readonly compensationTimeout?: number
  /** Calls of `Durable.work` execute the runs, and a failed refund is retried. */
  readonly isServerless?: boolean
}

/** Three sales are charged, and would ship in the tenth second. The fair is cancelled in the fifth. */
const cancelFair = (bank: Bank, options: Options) =>
  Effect.gen(function* () {
    const { compensationTimeout, isServerless, refund, shipsAt, through } = options
    const sale = Sale.implement({
      Charge: Sale.task("Charge", ({ payload, run, to }) =>
        Effect.as(bank.pay(payload, run), to.Ship.after(shipsAt?.(payload) ?? 10_000, payload))
      ).undo((context) => Effect.andThen(refund?.(context.input) ?? Effect.void, bank.refund(context)), {
        retry: { times: isServerless ? 10 : 0, delay: 25_000, maxDelay: 25_000 }
      }),
      Ship: ({ payload, run, to }) => Effect.as(bank.pay(`parcel ${payload}`, run), to.Done())
    })
    const agent = Agent.implement({
      Order: Workflow.call(Sale, ({ payload }) => payload, { Done: ({ to }) => to.Done() })
    })
    const Child = through ? untyped<typeof Sale>(Agent) : Sale
    const Sell = Fair.forEach(
      "Sell",
      () => ["a", "b", "c"],
      Workflow.call(Child, ({ item }) => item)
    ).join(Join.all, ({ to }) => to.Done())
    const workers = Durable.group().add(sale).add(agent).add(Fair.implement({ Sell })).layer(abruptly)
    yield* Durable.start(Fair, undefined, { id: "f", compensationTimeout })
    yield* isServerless
      ? Effect.forkScoped(Effect.forever(Effect.tap(Durable.work(workers), Effect.sleep(4000))))
      : boot(workers)
    yield* Effect.all([untilSecond(5), Durable.cancel(Fair, "f"), untilSecond(200)])
    const statuses = (yield* Durable.list(Sale)).map(({ status }) => status).sort()
    return [(yield* Durable.get(Fair, "f")).status, statuses.join(" "), bank.statement.slice(3).join(" ")]
  })

const all = "cancelled cancelled cancelled"
const secondsOfRefunds = (bank: Bank) => bank.timesOf("refund").map((millis) => Math.floor(millis / 1000))

it.live.each([undefined, "agents"] as const)(
  "sales are paused while the others are refunded (through: %s)",
  (through) =>
    playFair(function* ({ bank }) {
      bank.slow.set("refund", 20_000)
      const paused = Effect.delay(Durable.list(Sale, { status: "paused" }), 8000)
      const [outcome, { length }] = yield* Effect.all([cancelFair(bank, { through }), paused], { concurrency: 2 })
      expect([outcome, length, secondsOfRefunds(bank)]).toEqual([["cancelled", all, "-c -b -a"], 2, [5, 25, 45]])
    })
)

/** The refund of "c" hangs until `holder` has been refunded. */
const lockHeldBy = (holder: string) => {
  let isHeld = true
  return (account: string) =>
    account === "c"
      ? Effect.asVoid(Effect.repeat(Effect.sleep(500), { while: () => isHeld }))
      : Effect.sync(() => {
          isHeld &&= account !== holder
        })
}

it.live.each<[string, string, Options, string, ReadonlyArray<number>]>([
  ["after 30 seconds, the oldest first", "a", {}, "-a -c -b", [35, 35, 35]],
  ["one per second", "b", {}, "-a -b -c", [35, 36, 36]],
  ["after half of `compensationTimeout`", "a", { compensationTimeout: 20_000 }, "-a -c -b", [15, 15, 15]],
  [
    "only if they have work due",
    "b",
    { shipsAt: (name) => (name === "a" ? 900_000 : 10_000) },
    "-b -c -a",
    [35, 35, 35]
  ],
  ["at doubling intervals while none is due", "a", { shipsAt: () => 70_000 }, "-a -c -b", [125, 125, 125]]
])("a stalled refund cancels waiting children %s", ([, holder, options, refunds, seconds]) =>
  playFair(function* ({ bank }) {
    expect(yield* cancelFair(bank, { ...options, refund: lockHeldBy(holder) })).toEqual(["cancelled", all, refunds])
    expect(secondsOfRefunds(bank)).toEqual(seconds)
  })
)

it.live("under `Durable.work`, a refund that keeps failing cancels the child that holds its lock", () =>
  playFair(function* ({ bank }) {
    const refund = (account: string) =>
      account === "c" && !bank.statement.includes("-a") ? Effect.fail("locked") : Effect.void
    const [status, , refunds] = yield* cancelFair(bank, { refund, isServerless: true, shipsAt: () => 30_000 })
    expect([status, refunds?.slice(0, 2), secondsOfRefunds(bank)[0]! < 45]).toEqual(["cancelled", "-a", true])
  })
)

it.live.each<[string, number, number, Record<string, number>, string, string]>([
  ["gets a second try after the others", 8000, 10_000, { c: 1 }, "cancelled", "c b a c"],
  ["gets only one second try", 8000, 10_000, { c: 9 }, "failed", "c b a c"],
  ["shares its second try with a child that failed meanwhile", 8000, 10_000, { c: 1, b: 1 }, "cancelled", "c b a c b"],
  ["gets none if it failed immediately", 900, 5500, { c: 1 }, "failed", "c b a"],
  ["gets none if no waiting child has work due", 8000, 900_000, { c: 1 }, "failed", "c b a"]
])("a failed refund %s", ([, millis, shipsAt, failures, status, order]) =>
  playFair(function* ({ bank }) {
    const tries: Array<string> = []
    const refund = (account: string) => {
      tries.push(account)
      const fails = tries.filter((tried) => tried === account).length <= (failures[account] ?? 0)
      return fails ? Effect.delay(Effect.fail("locked"), millis) : Effect.void
    }
    const [ended] = yield* cancelFair(bank, { refund, shipsAt: () => shipsAt })
    expect([ended, tries.join(" ")]).toEqual([status, order])
  })
)

it.live.each([undefined, "agents"] as const)(
  "a rollback that times out ends the sales that still wait, and `undoAgain` refunds them (through: %s)",
  (through) =>
    playFair(function* ({ bank }) {
      bank.slow.set("refund", 3000)
      const options = { through, compensationTimeout: 4000, shipsAt: () => 100_000 }
      expect(yield* cancelFair(bank, options)).toEqual(["failed", all, "-c -b"])
      yield* Effect.andThen(Durable.undoAgain(Fair, "f"), Effect.sleep(20_000))
      expect(bank.statement.slice(3)).toEqual(["-c", "-b", "-a"])
    })
)
