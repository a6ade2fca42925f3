/**
 * A failure is stored before its catch, so whenever the process dies, a customer never gets both the room and the voucher.
 * The catch has one key of its own, so the voucher is neither ignored as a duplicate nor sent twice.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Fiber, Struct } from "effect"
import * as Durable from "sluice/durable"
import { Bank, boot, playWith } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import { keepUp } from "../../../support/processes.ts"
import { type Form, inMemory, Trip, tripsOf } from "./catches.ts"

const playTrip = playWith(Durable.client(Trip))

const startTrip = Effect.all([
  Durable.start(Trip, undefined, { id: "t" }),
  Durable.signal(Trip, "t", { signal: "Hello" }),
  Durable.signal(Trip, "t", { signal: "Go" })
])

const tripLater = Effect.delay(Durable.get(Trip, "t"), "5 minutes")

const keysOf = ({ calls }: Bank, account: string) => calls.flatMap(({ key, to }) => (to === account ? key : []))

interface InMemoryTrip {
  run(input: undefined, options: { readonly id: string }): Effect.Effect<unknown, unknown>
  signal(id: string, name: string): Effect.Effect<unknown, unknown>
}

const suffixes: Partial<Record<Form, string>> = { "task with a tag": "/catch/Down", "second catch": "/catch.2" }

describe.each(Struct.keys(tripsOf(new Bank())))("a catch (failed work: %s)", (form) => {
  const expectOwnKey = (bank: Bank) => {
    const [firstKey] = keysOf(bank, "hotel")
    // A wait's catch belongs to the state, whichever of its handlers has failed.
    const base = form.endsWith("wait") ? firstKey!.replace(/signal\/\d+$/, "0") : firstKey
    expect(new Set(keysOf(bank, "voucher"))).toEqual(new Set([base + (suffixes[form] ?? "/catch")]))
  }

  it.live("a kill before or after any write repeats no work once the catch has begun", () =>
    Effect.gen(function* () {
      for (let [target, hasDied] = [0, true]; hasDied; target++)
        yield* playTrip(function* ({ bank, memory }) {
          let boundaries = 0
          const workKeys: Array<string> = []
          bank.losing.add("hotel")
          const workers = Durable.layer(tripsOf(bank, workKeys)[form]())
          yield* keepUp(memory, workers, undefined, ({ call }) => call === "commit" && boundaries++ === target)
          yield* startTrip
          const { status, store } = yield* tripLater

          const where = `boundary ${target}`
          expect([status, store.vouchers], where).toEqual(["done", form === "activity" ? 0 : 1])
          expect(Math.max(...bank.timesOf("hotel")), where).toBeLessThan(bank.timesOf("voucher")[0]!)
          expectOwnKey(bank)
          expect(new Set(workKeys), where).toEqual(new Set(keysOf(bank, "hotel").slice(-1)))
          hasDied = boundaries > target
        })
    })
  )

  it.live("an operator's retry changes the key of the undone work, but not of the catch", () =>
    playTrip(function* ({ bank }) {
      const workKeys: Array<string> = []
      bank.losing.add("hotel").add("voucher")
      yield* Effect.andThen(boot(Durable.layer(tripsOf(bank, workKeys)[form]())), startTrip)
      expect((yield* tripLater).status).toBe("blocked")
      bank.losing.delete("voucher")
      yield* Durable.retry(Trip, "t")

      expect((yield* tripLater).status).toBe("done")
      expect(bank.statement.filter((entry) => entry === "+voucher")).toHaveLength(1)
      expect(workKeys.at(-1)).toBe(keysOf(bank, "hotel").at(-1))
      expectOwnKey(bank)
    })
  )

  it.live("in memory, the catch has the same keys", () =>
    playTrip(function* ({ bank }) {
      const workKeys: Array<string> = []
      bank.losing.add("hotel")
      const trip = untyped<InMemoryTrip>(tripsOf(bank, workKeys, inMemory)[form]())
      const running = yield* Effect.forkChild(trip.run(undefined, { id: "t" }))
      yield* Effect.delay(Effect.andThen(trip.signal("t", "Hello"), trip.signal("t", "Go")), 1)
      yield* Fiber.join(running)
      expect(workKeys).toEqual(keysOf(bank, "hotel").slice(-1))
      expectOwnKey(bank)
    })
  )
})

it.live.each<[Form, string]>([
  ["task", "/0"],
  ["undone task", "/0.2"],
  ["item", "/0/1.a"]
])("a step that 0.12.0 began keeps its catch's key through a kill (failed work: %s)", ([form, key]) =>
  playTrip(function* ({ bank, memory }) {
    const workKeys: Array<string> = []
    bank.losing.add("hotel")
    bank.slow.set("voucher", 2000)
    yield* startTrip
    for (const run of memory.runs.values()) Object.assign(run, { oldSeq: 0 })
    const kill = yield* keepUp(memory, Durable.layer(tripsOf(bank, workKeys)[form]()))
    yield* Effect.delay(Effect.sync(kill), 1000)

    expect((yield* tripLater).status).toBe("done")
    const [workKey] = keysOf(bank, "hotel")
    const oldKey = workKey!.split("/", 2).join("/") + key
    expect([keysOf(bank, "voucher"), workKeys]).toEqual([
      [oldKey, oldKey],
      [workKey, workKey]
    ])
  })
)
