/** A run that is reloaded during an undo still knows why it is undoing the work, and does not start that work again. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { BranchContext } from "sluice/types"
import { abruptly, type Bank, boot, Down, everySecond, play } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import { keepUp } from "../../../support/processes.ts"
import { done, type Form, giveUp, items, outcomeOf, playShop, Shop, shopsOf, startShop, task } from "../limits/shop.ts"
import * as family from "../stopping/family.ts"
import { keepingAsides, rowsOf } from "../writing/wrappedJournals.ts"
import { bootUntil, mishaps, untilRequest } from "./mishaps.ts"

const failures: ReadonlyArray<readonly [string, Form, string]> = [
  ["a task's catch", (bank) => task(bank).undo(bank.refund).catch(giveUp), "GaveUp +a -a"],
  ["a catch for one tag", (bank) => task(bank).undo(bank.refund).catchTag("Down", giveUp), "GaveUp +a -a"],
  ["a timeout's catch", (bank) => task(bank).timeout(500).undo(bank.refund).catch(giveUp), "GaveUp +a -a"],
  [
    "a retry after the undo",
    (bank) => task(bank).undo(bank.refund).retry({ times: 1, delay: "1 minute" }).catch(giveUp),
    "GaveUp +a +a -a -a"
  ],
  [
    "a join's catch",
    (bank) => items(bank, "ba").undo(bank.refund).join(Join.all, done).catch(giveUp),
    "GaveUp +a +b -a -b"
  ],
  [
    "a join that tolerates it",
    (bank) => items(bank, "ab").undo(bank.refund).join(Join.allSettled, done),
    "Done +a +b -a"
  ],
  [
    "an item's catch",
    (bank) =>
      items(bank, "ab")
        .policy((item) => item.catch(() => "none"))
        .undo(bank.refund)
        .join(Join.all, done),
    "Done +a +b -a"
  ],
  [
    "the catches of two items that fail together",
    (bank) => {
      bank.losing.add("b")
      return items(bank, "ab")
        .policy((item) => item.catch(() => "none"))
        .undo(bank.refund)
        .join(Join.all, done)
    },
    "Done +a +b -a -b"
  ]
]

it.live.each(failures)("a kill at any write charges nobody again if a failure goes to %s", ([, form, expected]) =>
  Effect.gen(function* () {
    for (let [target, hasDied] = [0, true]; hasDied; target++)
      yield* playShop(function* ({ bank, memory }) {
        let boundaries = 0
        bank.losing.add("a")
        yield* keepUp(
          memory,
          shopsOf(form(bank)),
          undefined,
          ({ call }) => call === "commit" && boundaries++ === target
        )
        yield* startShop()
        expect(yield* outcomeOf(bank), `boundary ${target}`).toBe(expected)
        expect(boundaries).toBeGreaterThan(4)
        hasDied = boundaries > target
      })
  })
)

describe.each(mishaps)("after %s during a refund", (mishap) => {
  it.live("a race of children keeps its winner, and calls no loser again", () =>
    family.playFamily(function* (world) {
      const { bank } = world
      const { Cart, line } = family
      bank.slow.set("refund", 1000)
      const cart = Cart.implement({ Buy: family.eachSale().join(Join.any, family.done) })
      const restart = yield* bootUntil(mishap, world, family.bothOf(bank, cart))
      yield* Durable.start(Cart, [line("a", 9), line("b", 9), line("c", 1)], { id: "c" })
      yield* Effect.andThen(untilRequest(world, "refund"), restart)
      expect(yield* family.resultOf(bank)).toEqual(["Done", "c", "parcel c"])
      expect(yield* Durable.list(family.Sale)).toHaveLength(3)
    })
  )

  it.live.each([false, true])("a request that has ended the state gets its reply (pause pending: %s)", (pauses) =>
    playShop(function* (world) {
      const { bank } = world
      bank.down.add("refund")
      const Pay = task(bank)
        .undo(bank.refund, { retry: { delay: 20_000 } })
        .on({ Halt: ({ to }) => to.GaveUp().reply("ok") })
      const restart = yield* bootUntil(mishap, world, shopsOf(Pay))
      yield* Effect.andThen(startShop(), untilRequest(world, "a"))
      const halt = yield* Effect.forkChild(Durable.signal(Shop, "s", { signal: "Halt" }))
      yield* untilRequest(world, "refund")
      if (pauses) yield* Durable.pause(Shop, "s")
      yield* Effect.andThen(restart, Effect.sleep("1 minute"))
      bank.down.clear()
      expect([yield* Fiber.join(halt), bank.statement]).toEqual(["ok", ["+a", "-a"]])
    })
  )
})

it.live("a branch that a late join has skipped is not repeated after two kills during its refund", () =>
  playShop(function* (world) {
    const { bank } = world
    bank.slow.set("b", 60_000)
    bank.down.add("refund")
    const shops = shopsOf(
      items(bank, "ab")
        .undo(bank.refund, { grace: 0, retry: { delay: 20_000 } })
        .join(Join.allSettled({ within: "10 seconds" }), done)
    )
    const shutDown = yield* boot(shops)
    yield* Effect.all([startShop(), Effect.sleep(3000), shutDown, Effect.sleep("1 minute")])
    const kill = yield* bootUntil("a kill", world, shops)
    yield* Effect.all([untilRequest(world, "refund"), kill, Effect.sleep("15 seconds"), kill])
    bank.down.clear()
    expect([yield* outcomeOf(bank), bank.timesOf("b").length]).toEqual(["Done +a", 1])
  })
)

it.live("a shutdown during a refund does not send the run back into a guarded delay that a signal has ended", () =>
  playShop(function* (world) {
    const { bank } = world
    bank.losing.add("a")
    bank.slow.set("refund", 5000)
    const Pay = task(bank)
      .retry({ times: 1, delay: "1 hour", maxDelay: "1 hour" })
      .guard((work) => work)
      .undo(bank.refund)
      .on({ Halt: ({ to }) => to.GaveUp().reply("ok") })
    const restart = yield* bootUntil("a shutdown", world, shopsOf(Pay))
    yield* Effect.andThen(startShop(), Effect.sleep(3000))
    yield* Effect.forkChild(Durable.signal(Shop, "s", { signal: "Halt" }))
    yield* Effect.andThen(untilRequest(world, "refund"), restart)
    expect(yield* outcomeOf(bank)).toBe("GaveUp +a -a")
  })
)

it.live("an operator's retry starts a loser again if the join function has blocked the run", () =>
  playShop(function* ({ bank }) {
    bank.losing.add("a")
    const Pay = items(bank, "ab")
      .undo(bank.refund)
      .join(Join.allSettled, ({ results, to }) =>
        results.failures.length > 0 ? Effect.fail(new Down()) : Effect.succeed(to.Done())
      )
    yield* Effect.andThen(boot(shopsOf(Pay)), startShop())
    expect(yield* outcomeOf(bank)).toBe("blocked +a +b -a")
    bank.losing.clear()
    yield* Durable.retry(Shop, "s")
    expect(yield* outcomeOf(bank)).toBe("Done +a +a +b -a")
  })
)

const refusing = (bank: Bank) => (context: Parameters<typeof done>[0]) =>
  bank.down.has("join") ? Effect.fail(new Down()) : Effect.succeed(done(context))

/** The answer for "a" is lost. In a race, "b" wins, and "c" is too slow. */
const blockingJoins = {
  "a join that tolerates failures": (bank) => items(bank, "ab").undo(bank.refund).join(Join.allSettled, refusing(bank)),
  "a race": (bank) => items(bank, "bc").undo(bank.refund, { grace: 0 }).join(Join.any, refusing(bank))
} satisfies Record<string, Form>

it.live.each<[keyof typeof blockingJoins, string, string]>([
  ["a join that tolerates failures", "this release", "Done +a +a +b -a"],
  ["a join that tolerates failures", "an older release", "Done +a +a +b -a"],
  ["a race", "this release", "Done +b"]
])("when %s is blocked by %s, its reasons for an undo no longer count", ([form, release, outcome]) =>
  playShop(function* ({ bank }) {
    bank.losing.add("a")
    bank.slow.set("c", 5000)
    bank.down.add("join")
    const shops = shopsOf(blockingJoins[form](bank))
    yield* startShop()
    const stop = yield* boot(release === "this release" ? shops : Layer.provide(shops, keepingAsides()))
    expect(yield* outcomeOf(bank)).toMatch(/^blocked/)
    expect(/aside|work/.test(yield* rowsOf("Shop", "s"))).toBe(release !== "this release")
    for (const accounts of [bank.losing, bank.down]) accounts.clear()
    yield* Effect.all([stop, Durable.retry(Shop, "s"), boot(shops), Effect.sleep(500)])
    expect(yield* rowsOf("Shop", "s")).not.toMatch(/aside|work/)
    expect(yield* outcomeOf(bank)).toBe(outcome)
  })
)

const noRetry = { grace: 0, retry: { times: 0 } }

/** The answer for "a" is lost after a second. "b" succeeds after two, and the others are slow. */
const undoingJoins = {
  "a race": (bank) => items(bank, "bcd").undo(bank.refund, noRetry).join(Join.any, done),
  "a race with an item's catch": (bank) =>
    items(bank, "abc")
      .policy((item) => item.catch(() => Effect.fail(new Down())))
      .undo(bank.refund, noRetry)
      .join(Join.any, done),
  "a race that undoes its winner for a catch": (bank) => {
    let calls = 0
    bank.down.delete("refund")
    return items(bank, "bc")
      .undo(bank.refund, noRetry)
      .join(Join.any, (context) => {
        if (calls++ > 0) return Effect.succeed(done(context))
        bank.down.add("refund")
        return Effect.fail(new Down())
      })
      .catch(giveUp)
  },
  "a join that tolerates failures": (bank) => items(bank, "ab").undo(bank.refund, noRetry).join(Join.allSettled, done),
  "a join with `within`": (bank) =>
    items(bank, "bc")
      .undo(bank.refund, noRetry)
      .join(Join.allSettled({ within: 3000 }), done)
} satisfies Record<string, Form>

const disturb = (bank: Bank) => {
  bank.losing.add("a")
  bank.slow.set("b", 2000).set("c", 9000).set("d", 9000)
}

/** The accounts of all payment requests, as "abb". */
const requestsOf = ({ calls }: Bank) => calls.flatMap(({ to }) => (to === "refund" ? [] : to)).join("")

it.live.each<[keyof typeof undoingJoins, string, string, string, boolean]>([
  ["a race", "this release", "bcd", "Done +b", true],
  ["a race with an item's catch", "this release", "abcabc", "Done +a +a -a", false],
  ["a race with an item's catch", "an older release", "abcabc", "Done +a +a -a", true],
  ["a race that undoes its winner for a catch", "this release", "bcbc", "Done +b +b -b", false],
  ["a join that tolerates failures", "this release", "aba", "Done +a +a +b -a", false],
  ["a join with `within`", "this release", "bcc", "Done +b", false],
  ["a join with `within`", "an older release", "bcc", "Done +b", true]
])("a retry spares only the losers of a race: a failed refund has blocked %s under %s", (row) =>
  playShop(function* ({ bank }) {
    const [form, release, requests, outcome, keepsReasons] = row
    disturb(bank)
    bank.down.add("refund")
    const shops = shopsOf(undoingJoins[form](bank))
    yield* startShop()
    const stop = yield* boot(release === "this release" ? shops : Layer.provide(shops, keepingAsides()))
    yield* Effect.sleep(60_000)
    expect(/aside|work/.test(yield* rowsOf("Shop", "s"))).toBe(keepsReasons)
    for (const accounts of [bank.losing, bank.down]) accounts.clear()
    yield* Effect.all([stop, Durable.retry(Shop, "s"), boot(shops)])
    expect([yield* outcomeOf(bank), requestsOf(bank)]).toEqual([outcome, requests])
  })
)

it.live.each<[keyof typeof undoingJoins, string, string, string]>([
  ["a race", "1 item, 1 list, 1 over, 2 unfinished, 2 work", "Done +b", "bcd"],
  ["a race with an item's catch", "1 list, 1 over, 3 unfinished, 1 work", "Done +a +b -a", "abcbc"],
  ["a join with `within`", "1 item, 1 list, 1 over, 1 unfinished, 1 work", "Done +b", "bc"]
])("%s that is killed during its refunds starts no undone item again", ([form, ...expected]) =>
  playShop(function* (world) {
    const { bank } = world
    disturb(bank)
    bank.slow.set("refund", 500)
    const kill = yield* bootUntil("a kill", world, shopsOf(undoingJoins[form](bank)))
    yield* Effect.andThen(startShop(), untilRequest(world, "refund"))
    const rows = yield* rowsOf("Shop", "s")
    yield* Effect.andThen(kill, Effect.forkScoped(Effect.andThen(untilRequest(world, "refund", 3), kill)))
    expect([rows, yield* outcomeOf(bank), requestsOf(bank)]).toEqual(expected)
  })
)

it.live("a catch gets the failure that was undone after a kill, and not an earlier one that had nothing to undo", () =>
  playShop(function* (world) {
    const { bank } = world
    let attempts = 0
    bank.losing.add("a")
    bank.slow.set("refund", 5000)
    const Pay = task(bank)
      .undo(bank.refund)
      .guard((work) =>
        Effect.suspend(() => (attempts++ === 0 ? Effect.fail("busy") : Effect.mapError(work, () => "lost")))
      )
      .catch(({ error, to }) => (error === "lost" ? Effect.succeed(to.GaveUp()) : Effect.fail(new Down())))
      .retry(everySecond(1))
    const kill = yield* bootUntil("a kill", world, shopsOf(Pay))
    yield* Effect.all([startShop(), untilRequest(world, "a"), Effect.sleep(2000), kill])
    expect(yield* outcomeOf(bank)).toBe("GaveUp +a -a")
  })
)

it.live("a failure that exceeds `payloadLimit` is stored too", () =>
  playShop(function* ({ bank }) {
    bank.slow.set("refund", 5000)
    const Pay = Shop.task("Pay", ({ run, to }) =>
      Effect.as(Effect.andThen(bank.pay("a", run), Effect.fail("x".repeat(3000))), to.Done())
    )
      .undo(bank.refund)
      .catch(giveUp)
    yield* Effect.all([boot(shopsOf(Pay, { payloadLimit: 4000 })), startShop(), Effect.sleep(3000)])
    expect([yield* rowsOf("Shop", "s"), yield* outcomeOf(bank)]).toEqual([
      "1 over, 1 unfinished, 1 work",
      "GaveUp +a -a"
    ])
  })
)

class Tally extends Workflow.durable("Tally", { timeout: "1 day" })
  .store({ count: Schema.Finite }, { count: 0 })
  .state("Pay", Schema.Void, ["Done"])
  .exit("Done", Schema.Finite)
  .start("Pay") {}

const talliesOf = (bank: Bank) => {
  const Pay = Tally.forEach(
    "Pay",
    () => ["a", "b"],
    ({ item, run, store }) =>
      Effect.andThen(
        store.update("count", (count) => count + 1),
        bank.pay(item, run)
      )
  )
    .policy((item) =>
      item.catch(({ store }) =>
        Effect.as(
          store.update("count", (count) => count + 1),
          "none"
        )
      )
    )
    .undo(bank.refund)
    .journal(Schema.String)
    .join(Join.all, ({ store, to }) => Effect.map(store.get("count"), (count) => to.Done(count)))
  return Durable.layer(Tally.implement({ Pay }), abruptly)
}

it.live.each(["a", "b"])(
  "a write that an outage delays overwrites no later store change (failing item: %s)",
  (failing) =>
    play(function* (world) {
      const { bank } = world
      bank.losing.add(failing)
      bank.slow.set("b", 500).set("refund", 1000)
      const written: Array<string> = []
      let rejections = 0
      const flaky = Effect.map(
        Durable.Journal,
        (journal): Durable.Journal => ({
          ...journal,
          commit: (change) =>
            Effect.suspend(() => {
              const count = change.cells?.count
              if (count === "1" && rejections++ < 6)
                return Effect.fail(new Durable.JournalUnavailable({ reason: "down" }))
              if (typeof count === "string") written.push(count)
              return journal.commit(change)
            })
        })
      )
      const kill = yield* bootUntil(
        "a kill",
        world,
        Layer.provide(talliesOf(bank), Layer.effect(Durable.Journal, flaky))
      )
      const running = yield* Effect.forkChild(Effect.provide(Tally.run(undefined), Durable.client(Tally)))
      yield* Effect.all([untilRequest(world, "refund"), Effect.sleep(15_000), kill])
      expect([(yield* Fiber.join(running)).payload, written]).toEqual([2, ["1", "2"]])
    })
)

const counted = (bank: Bank, account: string, { run, store }: BranchContext<typeof Tally, "Pay">) =>
  Effect.andThen(
    store.update("count", (count) => count + 1),
    bank.pay(account, run)
  )

const report = ({ store, to }: Pick<Workflow.Context<typeof Tally, "Pay">, "store" | "to">) =>
  Effect.map(store.get("count"), (count) => to.Done(count))

const countedItems = (bank: Bank) =>
  Tally.forEach(
    "Pay",
    () => ["a", "b"],
    (context) => counted(bank, context.item, context)
  )
    .journal(Schema.String)
    .undo(bank.refund)

it.live.each<[string, Form, number]>([
  [
    "a task's catch",
    (bank) =>
      Tally.task("Pay", (context) => Effect.andThen(counted(bank, "a", context), report(context)))
        .undo(bank.refund)
        .catch(report),
    0
  ],
  ["a join's catch", (bank) => countedItems(bank).join(Join.all, report).catch(report), 1],
  ["a join that tolerates it", (bank) => countedItems(bank).join(Join.allSettled, report), 1]
])(
  "the store changes of undone work do not reach %s, although the process is killed during the refund",
  ([, form, count]) =>
    play(function* (world) {
      const { bank } = world
      bank.losing.add("a")
      bank.slow.set("a", 500).set("refund", 5000)
      const tally = Tally.implement({ Pay: untyped<typeof report>(form(bank)) })
      const kill = yield* bootUntil("a kill", world, Durable.layer(tally, abruptly))
      const running = yield* Effect.forkChild(Effect.provide(Tally.run(undefined), Durable.client(Tally)))
      yield* Effect.andThen(untilRequest(world, "refund"), kill)
      expect([(yield* Fiber.join(running)).payload, bank.timesOf("a").length]).toEqual([count, 1])
    })
)

it.live("after a deploy, the undo of a failed item spares an unfinished item that still waits for its turn", () =>
  playShop(function* ({ bank }) {
    bank.losing.add("a")
    const shopsWith = (concurrency: number) =>
      shopsOf(
        items(bank, "ab", concurrency)
          .policy((item) => item.catch(() => "none"))
          .undo(bank.refund)
          .join(Join.all, done)
      )
    yield* Effect.all([startShop(), Effect.flatMap(boot(shopsWith(2)), Effect.delay(500)), boot(shopsWith(1))])
    expect([yield* outcomeOf(bank), bank.timesOf("refund").length]).toEqual(["Done +a +b -a", 1])
  })
)

it.live("an item's failure still counts after a kill if a sibling has stored its result during the refund", () =>
  playShop(function* (world) {
    const { bank } = world
    bank.losing.add("a")
    bank.slow.set("b", 2000).set("refund", 5000)
    const Pay = items(bank, "ab")
      .policy((item) => item.catch(() => "none"))
      .undo(bank.refund)
      .join(Join.all, done)
    const kill = yield* bootUntil("a kill", world, shopsOf(Pay))
    yield* Effect.all([startShop(), untilRequest(world, "refund"), Effect.sleep(2000), kill])
    expect([yield* outcomeOf(bank), requestsOf(bank)]).toEqual(["Done +a +b -a", "ab"])
  })
)
