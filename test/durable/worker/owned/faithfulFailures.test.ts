/** A full worker parks a run only if the journal gives its failures back exactly, because nobody asked for that restart. */
import { Cause, DateTime } from "effect"
import { expect, it } from "vitest"
import { isStoredExactly } from "../../../../src/durable/worker/owned/faithfulFailures.ts"

type Codec = Parameters<typeof isStoredExactly>[0]

class Declined extends Error {
  readonly detail: unknown

  constructor(detail: unknown) {
    super("declined")
    this.detail = detail
  }
}

class Card {
  readonly last4 = "4242"
}

const cyclic: Record<string, unknown> = {}
cyclic.self = cyclic

const isExact = (error: unknown, readBack: unknown): boolean => {
  // The cast is safe because the check only decodes.
  const codec = { decodeWhole: () => Cause.fail(readBack) } as unknown as Codec
  return isStoredExactly(codec, Cause.fail(error), "")
}

it.each([
  ["a string", "down", "down"],
  ["nested data", { limits: [1, { max: Number.NaN }] }, { limits: [1, { max: Number.NaN }] }],
  ["an error with another stack trace", new Declined(new Card()), new Declined(new Card())],
  ["a date", new Declined(DateTime.makeUnsafe(5)), new Declined(DateTime.makeUnsafe(5))]
])("a failure counts as stored exactly if the same comes back for %s", (_, error, readBack) => {
  expect(isExact(error, readBack)).toBe(true)
})

it.each([
  ["another value", new Declined(1), new Declined(2)],
  ["a missing field", { code: 1 }, {}],
  ["an object that became a string", new Declined({}), new Declined("{}")],
  ["a string that became an object", new Declined("a"), new Declined(Object("a"))],
  ["an error that lost its class", new Declined(undefined), new Error("declined")],
  ["a field that lost its class", new Declined(new Card()), new Declined({ last4: "4242" })],
  ["another date", new Declined(DateTime.makeUnsafe(5)), new Declined(DateTime.makeUnsafe(6))],
  ["a cycle that was cut", cyclic, { self: { self: "[Circular]" } }]
])("a failure does not count as stored exactly with %s", (_, error, readBack) => {
  expect(isExact(error, readBack)).toBe(false)
})
