/** Unfinished children roll back together, so none waits for a lock that a sibling holds. */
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

it.live.each([undefined, "agents"] as const)("sales are refunded together (through: %s)", (through) =>
  playFair(function* ({ bank }) {
    bank.slow.set("refund", 20_000)
    const outcome = yield* cancelFair(bank, { through })
    expect([outcome, secondsOfRefunds(bank)]).toEqual([
      ["cancelled", all, "-a -b -c"],
      [5, 5, 5]
    ])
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

it.live.each(["a", "b"])("a refund that needs the lock of the sibling %s gets it immediately", (holder) =>
  playFair(function* ({ bank }) {
    expect(yield* cancelFair(bank, { refund: lockHeldBy(holder) })).toEqual(["cancelled", all, "-a -b -c"])
    expect(secondsOfRefunds(bank)).toEqual([5, 5, 5])
  })
)

it.live("under `Durable.work`, a refund that keeps failing gets the lock of a sibling", () =>
  playFair(function* ({ bank }) {
    const refund = (account: string) =>
      account === "c" && !bank.statement.includes("-a") ? Effect.fail("locked") : Effect.void
    const [status, , refunds] = yield* cancelFair(bank, { refund, isServerless: true, shipsAt: () => 30_000 })
    expect([status, refunds?.slice(0, 2), secondsOfRefunds(bank)[0]! < 45]).toEqual(["cancelled", "-a", true])
  })
)

it.live.each([undefined, "agents"] as const)(
  "`undoAgain` refunds the sales of a rollback that has timed out (through: %s)",
  (through) =>
    playFair(function* ({ bank }) {
      bank.slow.set("refund", 5000)
      const options = { through, compensationTimeout: 4000, shipsAt: () => 100_000 }
      expect((yield* cancelFair(bank, options))[0]).toBe("failed")
      bank.slow.clear()
      yield* Effect.andThen(Durable.undoAgain(Fair, "f"), Effect.sleep(20_000))
      expect(bank.statement.slice(3).sort()).toEqual(["-a", "-b", "-c"])
    })
)
