import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { open, work } from "sluice/promise"
import type { DurableOptions } from "sluice/types"
import { encodedJournal } from "../../../../src/durable/journal/encodedJournal.ts"
import { boot, connectTo, play, playWith } from "../../../support/business.ts"

class Payout extends Workflow.durable("Payout", { timeout: "7 days" })
  .tag("bank", Schema.String, { rate: { limit: 1, window: "90 minutes" } })
  .state("Pay", Schema.String, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

const tags = () => ({ bank: "north" })

const start = (id: string) => Effect.provide(Durable.start(Payout, id, { id }), Durable.client(Payout, { tags }))

it.live("a finished run counts towards a tag's rate for the whole window, even if `keep` is shorter", () =>
  play(function* ({ bank }) {
    const Pay = Payout.task("Pay", ({ payload, run, to }) => Effect.as(bank.pay(payload, run), to.Paid()))
    yield* boot(Durable.layer(Payout.implement({ Pay }), { tags, keep: { done: "1 minute" } }))
    yield* start("ada")
    // The worker deletes old runs once an hour.
    yield* Effect.delay(start("bob"), "70 minutes")
    yield* Effect.sleep("19 minutes")
    expect(bank.statement).toEqual(["+ada"])

    yield* Effect.sleep("2 minutes")
    expect(bank.statement).toEqual(["+ada", "+bob"])
  })
)

class Mail extends Workflow.durable("Mail", { timeout: "1 day" })
  .state("Send", Schema.Void, ["Sent"])
  .exit("Sent")
  .start("Send") {}

const mail = Mail.implement({ Send: ({ to }) => to.Sent() })

type Keep = DurableOptions["keep"]

const playWithMails = playWith(Durable.client(Mail), "59 days")

const serve = (keep?: Keep) => boot(Durable.layer(mail, { keep }))

const scripts = {
  "Durable.layer": (keep?: Keep) => Effect.flatMap(serve(keep), Effect.delay("1 second")),
  "Durable.work": (keep?: Keep) => Effect.asVoid(Durable.work(Durable.layer(mail, { keep })))
}

const countMails = Effect.map(Durable.list(Mail), ({ length }) => length)

for (const [name, runScript] of Object.entries(scripts))
  it.live.each<[earlier: ReadonlyArray<Keep>, given: Keep, days: number, left: number]>([
    [[], undefined, 29, 1],
    [[], undefined, 31, 0],
    [[{ done: "40 days" }], undefined, 39, 1],
    [[{ done: "40 days" }], undefined, 41, 0],
    [[{ done: Infinity }], { visits: 5 }, 50, 1],
    [[{ done: "40 days" }, undefined, { cancelled: "1 day" }], undefined, 39, 1],
    [[{ cancelled: "40 days" }], undefined, 31, 0],
    [[{ done: 0 }], undefined, 29, 1],
    [[{ done: "40 days" }], { done: "1 day" }, 2, 0],
    [[{ done: "40 days" }, { done: "30 days" }], undefined, 31, 0]
  ])(`after workers with %j, ${name} with %j finds a run of %i days, and leaves %i`, ([earlier, given, days, left]) =>
    playWithMails(function* () {
      for (const keep of earlier) yield* runScript(keep)
      yield* Durable.start(Mail, undefined)
      yield* runScript()
      yield* Effect.delay(runScript(given), { days })
      expect(yield* countMails).toBe(left)
    })
  )

it.live("a running service records its period again after a clean-up script has replaced it", () =>
  playWithMails(function* () {
    const stopService = yield* serve({ done: "40 days" })
    yield* Effect.delay(scripts["Durable.layer"]({ done: 0 }), "1 minute")
    yield* Durable.start(Mail, undefined)
    yield* Effect.delay(stopService, "61 minutes")
    yield* Effect.delay(scripts["Durable.layer"](), "39 days")
    expect(yield* countMails).toBe(1)
  })
)

it.each(["done", "undone", "failed", "cancelled"])("`keep.%s` rejects a number without a unit", async (status) => {
  for (const period of [30, 0.5, 30n]) {
    const [keep, message] = [
      { [status]: period } as Keep,
      `\`keep.${status}\` needs a unit, as in "${period} days" or "${period} millis"`
    ]
    expect(() => Durable.layer(mail, { keep })).toThrow(message)
    expect(() => Durable.group().add(mail, { keep }).layer()).toThrow(message)
    await expect(open(mail, { journal: MemoryJournal.layer, keep })).rejects.toThrow(message)
    await expect(work(mail, { journal: MemoryJournal.layer, keep })).rejects.toThrow(message)
  }
})

it.live("a worker records its period and its codec even if it is still waiting to own runs", () =>
  playWithMails(function* ({ memory }) {
    const waiting = { ...connectTo(memory), own: () => Effect.never }
    const journal = encodedJournal(waiting, { encode: encodeURIComponent, decode: decodeURIComponent })
    yield* Durable.start(Mail, undefined)
    yield* scripts["Durable.layer"]()
    const standby = Durable.layer(mail, { keep: { done: "40 days" } })
    yield* Effect.flatten(boot(Layer.provide(standby, Layer.succeed(Durable.Journal, journal))))
    const start = Effect.delay(Effect.exit(Durable.start(Mail, undefined)), "10 seconds")
    expect(String(yield* start)).toContain("would store plain text")
    yield* Effect.delay(scripts["Durable.layer"](), "39 days")
    expect(yield* countMails).toBe(1)
  })
)
