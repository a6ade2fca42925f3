/** Under Jest, `response.json()` and `structuredClone` return objects from another realm. They must behave like this realm's. */
import { runInNewContext } from "node:vm"
import { describe, expect, it } from "@effect/vitest"
import { Effect, Result, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import { open, toPromise } from "sluice/promise"
import { deepCopy } from "../../src/core/base/deepCopy.ts"
import { isMap, localPrototypeOf } from "../../src/core/base/realms.ts"
import { identityOf } from "../../src/core/base/valueIdentity.ts"
import { freezeCopy, readFrozen } from "../../src/core/graph/frozenValues.ts"
import { templateOf } from "../../src/durable/encoding/CopyTemplate.ts"
import { writeData } from "../../src/durable/encoding/schemalessCodec.ts"
import { isSame } from "../../src/testing/compareValues.ts"

const foreign = (source: string) => runInNewContext(`(${source})`)
const local = (source: string) => new Function(`return (${source})`)()

describe.each([
  ["an object", "{ price: { cents: 1 } }", "value.price.cents++"],
  ["an array", "[[1]]", "value[0].push(2)"],
  ["a Map", "new Map([['a', { cents: 1 }]])", "value.get('a').cents++"],
  ["a Set", "new Set([1])", "value.add(2)"],
  ["a Date", "new Date(5)", "value.setTime(6)"],
  ["a Uint8Array", "new Uint8Array([1, 2])", "value[0]++"]
])("values from another JavaScript realm (value: %s)", (kind, source, statement) => {
  const change = new Function("value", statement)

  it("`deepCopy` makes an equal copy, and changing the copy leaves the original unchanged", () => {
    const value = foreign(source)
    const copy = deepCopy(value)
    expect(identityOf(copy)).toBe(identityOf(local(source)))
    change(copy)
    expect(identityOf(value)).toBe(identityOf(local(source)))
    expect(identityOf(value)).not.toBe(identityOf(copy))
  })

  // `templateOf` returns a template only after repeated calls with the same value.
  it("`templateOf` builds a template that produces an equal copy of the value", () => {
    const value = foreign(source)
    const template = Array.from({ length: 10 }, () => templateOf(value)).at(-1)
    expect(identityOf(template?.())).toBe(identityOf(value))
  })

  it("the value is serialized exactly like the same value from this realm", () => {
    expect(writeData({ part: foreign(source) }, 1000)).toEqual(writeData({ part: local(source) }, 1000))
  })

  if (kind === "a Uint8Array") return

  it("the test kit compares the value by its contents", () => {
    const changed = foreign(source)
    change(changed)
    expect([isSame(foreign(source), local(source)), isSame(foreign(source), changed)]).toEqual([true, false])
  })

  it("the store's copy is affected neither by the original nor by a reader", () => {
    const value = foreign(source)
    const stored = freezeCopy(value)
    change(value)
    // Changing a frozen object may throw.
    Result.try(() => change(readFrozen(stored)))
    expect(identityOf(readFrozen(stored))).toBe(identityOf(local(source)))
  })
})

it.each([
  "new (class Money {})()",
  "new (class Map {})()",
  "new (class Object {})()",
  "new (class Date extends globalThis.Date {})()",
  "Object.create(Object.create(null))"
])("`localPrototypeOf` does not mistake an object's custom prototype for a built-in one (object: %s)", (source) => {
  for (const value of [foreign(source), local(source)])
    expect(localPrototypeOf(value)).toBe(Object.getPrototypeOf(value))
})

it('`isMap` rejects a plain object whose `Symbol.toStringTag` is "Map"', () => {
  expect(isMap({ [Symbol.toStringTag]: "Map" })).toBe(false)
})

const lines = () => foreign("[{ sku: 'a', price: { cents: 100 } }, { sku: 'b', price: { cents: 200 } }]")

it("a rollback compensates streamed `forEach` items that come from another JavaScript realm", async () => {
  class Pay extends Workflow.durable("Pay", { timeout: Infinity })
    .state("Charge", Schema.Null, ["Undone"])
    .exit("Undone", Schema.Null, { rollback: true })
    .failure(CompensationFailed)
    .start("Charge") {}
  let balance = 0
  const pay = Pay.implement({
    Charge: Pay.forEach(
      "Charge",
      async function* (): AsyncGenerator<{ sku: string; price: { cents: number } }> {
        yield* lines()
      },
      ({ item }) => Effect.sync(() => (balance += item.price.cents)),
      { name: ({ item }) => item.sku }
    )
      .journal(Schema.Int)
      .undo(({ item }) => Effect.asVoid(Effect.sync(() => (balance -= item.price.cents))))
      .join(Join.all, ({ to }) => to.Undone(null))
  })
  await using runs = await open(pay, { journal: MemoryJournal.layer, logger: false })
  await runs.wait(await runs.start(null), { unlessBlocked: true })
  expect(balance).toBe(0)
})

it("a timer accepts a `Date` from another JavaScript realm", async () => {
  class Wait extends Workflow.define("Wait")
    .signal("Go")
    .state("Wait", Schema.Null, ["Done"])
    .exit("Done")
    .start("Wait") {}
  const wait = Wait.implement({
    Wait: Wait.wait("Wait", { Go: ({ to }) => to.Done() }).after(
      (): Date => foreign("new Date(0)"),
      ({ to }) => to.Done()
    )
  })
  expect((await toPromise(wait.run(null)))._tag).toBe("Done")
})
