import { describe, expect, it } from "@effect/vitest"
import { Array, Chunk, DateTime, HashMap, Option } from "effect"
import {
  refersToPayload,
  UnstorableValue,
  ValueReader,
  ValueWriter,
  withoutShared
} from "../../../src/durable/encoding/storedValues.ts"

class Money {
  readonly cents: number

  constructor(cents: number) {
    this.cents = cents
  }
}

const decodePayload = () => ({
  lines: [
    { id: "b", price: new Money(2) },
    { id: "a", price: new Money(1) }
  ],
  byName: new Map([["tip", new Money(3)]]),
  set: new Set([new Money(4)]),
  chunk: Chunk.make(new Money(5)),
  table: HashMap.make(["fee", new Money(6)]),
  maybe: Option.some(new Money(7)),
  letter: "x".repeat(10_000)
})

type Payload = ReturnType<typeof decodePayload>

/** Stores what `pick` returns, and reads it as another process would. */
const roundTrip = (pick: (payload: Payload) => unknown) => {
  const payload = decodePayload()
  const writer = new ValueWriter(payload, decodePayload, 1)
  const value = pick(payload)
  const json = JSON.stringify(writer.write(value))
  return { value, json, read: new ValueReader(decodePayload).read(JSON.parse(json)) }
}

it.each<[string, unknown]>([
  ["primitives", [undefined, null, -0, Number.NaN, 1.5, 7n, true, "", "\0"]],
  ["dates and bytes", [new Date(5), DateTime.makeUnsafe(5), new Uint8Array([1]), Buffer.from("a")]],
  ["collections", new Map([[{ id: 1 }, new Set([["path", ["lines"]]])]])],
  ["a property named __proto__", JSON.parse('{"__proto__":{"isAdmin":true}}')],
  ["deep nesting", Array.range(1, 200).reduce<unknown>((inner) => ({ inner }), 1)]
])("plain data is restored exactly (%s)", (_, value) => {
  expect(roundTrip(() => value).read).toStrictEqual(value)
})

describe("a value from the payload", () => {
  it.each<[string, (payload: Payload) => unknown]>([
    ["the payload", (payload) => payload],
    ["an element", ({ lines }) => lines[1]],
    ["an element of a list that was sorted in place", ({ lines }) => lines.reverse()[0]],
    ["a property of a new object", ({ letter, lines }) => ({ letter, price: lines[0]!.price })],
    ["an entry of a Map", ({ byName }) => [...byName][0]],
    ["a member of a Set", ({ set }) => [...set][0]],
    ["an element of a Chunk", ({ chunk }) => [...chunk][0]],
    ["a value of a HashMap", ({ table }) => [...HashMap.values(table)][0]],
    ["the value of an Option", ({ maybe }) => Option.getOrThrow(maybe)],
    ["a plain object that was edited", ({ lines }) => Object.assign(lines[0]!, { id: "c" })]
  ])("is stored briefly, and keeps its class (%s)", (_, pick) => {
    const { json, read, value } = roundTrip(pick)
    expect(read).toStrictEqual(value)
    expect(json.length).toBeLessThan(150)
  })

  it("cannot be read once the payload lacks it", () => {
    const stored = JSON.parse(roundTrip(({ lines }) => lines[1]).json)
    expect(refersToPayload(stored)).toBe(true)
    expect(() => new ValueReader(() => ({ rows: [] })).read(stored)).toThrow("no longer has `lines.1`")
  })
})

it.each<[string, (payload: Payload) => unknown]>([
  ["a class instance", () => new Money(1)],
  ["a class instance at `.rows[0].price`", () => ({ rows: [{ price: new Money(1) }] })],
  ["a function at `.send`", () => ({ send: () => 1 })],
  ["a symbol", () => Symbol("id")],
  ["a class instance of the payload that was changed", ({ lines }) => Object.assign(lines[0]!.price, { cents: 9 })],
  [
    "a circular reference",
    () => {
      const node = { next: {} }
      return Object.assign(node, { next: node })
    }
  ]
])("a value that cannot be restored is rejected: %s", (message, pick) => {
  expect(() => roundTrip(pick)).toThrow(UnstorableValue)
  expect(() => roundTrip(pick)).toThrow(message)
})

it("a large value that many values share is stored at most twice", () => {
  const attachment = Buffer.alloc(9000, 1)
  const mails = Array.makeBy(100, (to) => ({ to, attachment }))
  const stored = new ValueWriter(undefined, () => undefined, 1).writeAll(mails)
  expect(JSON.stringify([stored[0]!.shared, stored.map(({ data }) => data)]).length).toBeLessThan(30_000)
  const reader = new ValueReader(() => undefined)
  expect([reader.read(stored[99]!), reader.read(withoutShared(stored[98]!))]).toEqual([mails[99], mails[98]])
  expect(refersToPayload(stored[99]!)).toBe(false)
})
