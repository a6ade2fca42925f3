/** Release 0.8.0, from its own sources, and this build share runs around a timeout, a lost race and a failed refund. */
import { mkdtempSync, rmSync, symlinkSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, everySecond } from "../../../support/business.ts"
import { extract } from "../../../support/commits.ts"
import { bootUntil, mishaps } from "../decisions/mishaps.ts"
import { untilSecond } from "../stopping/family.ts"
import { buy, downUntil, ledgerOf, playPurchase, retryAt, statusAt } from "./parcels.ts"

const folder = mkdtempSync(join(tmpdir(), "sluice-release-"))
afterAll(() => rmSync(folder, { recursive: true }))
extract("e2a42f9f", ["src", "package.json"], folder)
symlinkSync(join(import.meta.dirname, "../../../../node_modules"), join(folder, "node_modules"))
const load = (path: string) => import(join(folder, "src", path))

const current = { Durable, Join, Workflow }
const older: typeof current = { ...(await load("index.ts")), Durable: await load("durable/index.ts") }

const forms = ["batch", "race", "caught race", "stored race"] as const

const layersOf = ({ Durable, Join, Workflow }: typeof current, bank: Bank, form: (typeof forms)[number]) => {
  class Supply extends Workflow.durable("Supply", { timeout: "1 day" })
    .state("Charge", Schema.String, ["Ship"])
    .state("Ship", Schema.String, ["Sent"])
    .exit("Sent")
    .start("Charge") {}
  const supply = Supply.implement({
    Charge: Supply.task("Charge", ({ payload, run, to }) => Effect.as(bank.pay(payload, run), to.Ship(payload))).undo(
      bank.refund,
      { retry: everySecond(2) }
    ),
    Ship: Supply.task("Ship", ({ payload, run, to }) => Effect.as(bank.pay(`parcel ${payload}`, run), to.Sent())).retry(
      { delay: 9000, maxDelay: 9000, times: 99 }
    )
  })
  class Purchase extends Workflow.durable("Purchase", { timeout: "7 days" })
    .state("Buy", Schema.Array(Schema.String), ["Done"])
    .exit("Done")
    .start("Buy") {}
  const done = ({ to }: Pick<Workflow.Context<typeof Purchase, "Buy">, "to">) => to.Done()
  const each = Purchase.forEach(
    "Buy",
    ({ payload }) => payload,
    Workflow.call(Supply, ({ item }) => item),
    { concurrency: 1 }
  ).policy((call) => call.timeout(50_000))
  const purchase: Workflow.Workflow<typeof Purchase, unknown, Supply> = {
    batch: Purchase.implement({ Buy: each.join(Join.allSettled, done) }),
    race: Purchase.implement({ Buy: each.join(Join.any, done) }),
    "caught race": Purchase.implement({ Buy: each.join(Join.any, done).catch(done) }),
    "stored race": Purchase.implement({ Buy: each.journal(Schema.Any).join(Join.any, done) })
  }[form]
  const [parent, child] = [Durable.layer(purchase, abruptly), Durable.layer(supply, abruptly)]
  return { child, parent: Layer.provide(parent, Durable.client(Supply)), both: Layer.provide(parent, child) }
}

/** The supplier "a" times out after 50 seconds, and "b" ships half a minute later. */
const buyInTurn = (bank: Bank) => {
  bank.down.add("parcel a")
  bank.slow.set("refund", 4000)
  return Effect.andThen(downUntil(bank, 75, "parcel b"), buy("a", "b"))
}

const expectOneParcel = (bank: Bank) =>
  Effect.map(statusAt(400), (status) => expect([status, ledgerOf(bank)]).toEqual(["done", "+a +b +parcel b -a"]))

describe.each([
  ["0.8.0, then this build", older, current],
  ["this build, then 0.8.0", current, older]
])("%s", (_, first, second) => {
  describe.each(mishaps)("after %s", (mishap) => {
    const handOverAt = (at: number, form: (typeof forms)[number], world: Parameters<typeof bootUntil>[1]) =>
      Effect.gen(function* () {
        // The memory journal does not tell one release of a run that the other has started, so start it first.
        yield* buyInTurn(world.bank)
        let release = first
        const restart = yield* bootUntil(
          mishap,
          world,
          Layer.suspend(() => layersOf(release, world.bank, form).both)
        )
        yield* untilSecond(at)
        expect(world.bank.statement).toContain("+a")
        release = second
        yield* restart
      })

    it.live.each(forms.flatMap((form) => [45, 50.5, 56, 79].map((at) => ({ form, at }))))(
      "a $form that is handed over at second $at ships once",
      ({ at, form }) =>
        playPurchase(function* (world) {
          yield* Effect.andThen(handOverAt(at, form, world), expectOneParcel(world.bank))
        })
    )

    it.live("a blocked race with stored results keeps its winner", () =>
      playPurchase(function* (world) {
        yield* downUntil(world.bank, 150, "refund")
        yield* Effect.all([retryAt(179.9), handOverAt(180, "stored race", world)], { concurrency: 2 })
        yield* expectOneParcel(world.bank)
      })
    )
  })

  it.live.each(forms)("a %s ships once if one release executes the parent, and the other its children", (form) =>
    playPurchase(function* ({ bank }) {
      const parent = first.Durable.work(layersOf(first, bank, form).parent, { timeout: 2000 })
      const child = second.Durable.work(layersOf(second, bank, form).child, { timeout: 20_000 })
      yield* Effect.forkScoped(Effect.forever(Effect.all([parent, child, Effect.sleep(2000)])))
      yield* Effect.andThen(buyInTurn(bank), expectOneParcel(bank))
    })
  )
})
