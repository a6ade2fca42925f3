/** An invoice that is listed twice under one name is not paid twice. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema, Struct } from "effect"
import { Join } from "sluice"
import * as Durable from "sluice/durable"
import { type Bank, boot } from "../../../support/business.ts"
import { Bill, billAfter, byId, playBills, sources } from "./invoices.ts"

const workersOf = (bank: Bank, source: keyof typeof sources, ids: string) => {
  const items = () => sources[source](Array.from(ids, (id) => ({ id, account: id })))
  const Pay = Bill.forEach("Pay", items, ({ item, run }) => bank.pay(item.account, run), { ...byId, concurrency: 1 })
    .journal(Schema.String)
    .join(Join.all, ({ results, to }) => to.Paid(results))
  return Layer.fresh(Durable.layer(Bill.implement({ Pay })))
}

const start = Durable.start(Bill, undefined, { id: "b" })

it.live.each(Struct.keys(sources))("a duplicate blocks the run until a deploy removes it (source: %s)", (source) =>
  playBills(function* ({ bank }) {
    const stop = yield* boot(workersOf(bank, source, "abac"))
    yield* start
    expect(yield* billAfter(5)).toMatchObject({
      status: "blocked",
      reason: expect.stringContaining("Items 0 and 2 of state 'Pay' in workflow 'Bill' have the same `name`")
    })
    expect(bank.statement).toEqual(source === "array" ? [] : ["+a", "+b"])

    yield* Effect.andThen(stop, boot(workersOf(bank, source, "abc")))
    yield* Durable.retry(Bill, "b")
    expect([(yield* billAfter(5)).status, bank.statement]).toEqual(["done", ["+a", "+b", "+c"]])
  })
)

it.live.each(Struct.keys(sources))("a step that 0.12.0 began keeps its numbered names (source: %s)", (source) =>
  playBills(function* ({ bank, memory }) {
    yield* start
    for (const run of memory.runs.values()) Object.assign(run, { oldSeq: 0 })
    yield* boot(workersOf(bank, source, "aba"))
    expect((yield* billAfter(5)).status).toBe("done")
    expect(bank.calls.map(({ key }) => key.split(".").at(-1))).toEqual(["a", "b", "a~2"])
  })
)
