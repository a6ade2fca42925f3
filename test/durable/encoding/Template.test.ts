/** A value that is copied often is analysed once, into a template. Copies made from the template share no objects. */
import { Array } from "effect"
import { expect, it } from "vitest"
import { templateOf } from "../../../src/durable/encoding/CopyTemplate.ts"

const prepared = (value: unknown) => Array.makeBy(10, () => templateOf(value)).at(-1)
const nestedObjects = (value: unknown): ReadonlyArray<object> => {
  if (typeof value !== "object" || value === null) return []
  const members = value instanceof Map || value instanceof Set ? [...value.values()] : Object.values(value)
  return [value, ...members.flatMap(nestedObjects)]
}
const row = { n: 1 }
const table = (size: number) => Object.fromEntries(Array.makeBy(size, (n) => [n === 0 ? "__proto__" : `k${n}`, { n }]))

it.each(
  Object.entries({
    rows: [{ n: 1 }, null, 2, { tags: [{ at: new Date(5) }], bytes: Uint8Array.of(1) }],
    collections: new Map([["a", new Set([{ n: 1 }])]]),
    "a small table": table(3),
    "a large table": table(200)
  })
)("`templateOf` returns a function that makes independent deep copies of a value (value: %s)", (_, value) => {
  const template = prepared(value)!
  const [one, other] = [template(), template()]
  expect(one).toStrictEqual(value)
  const parts = nestedObjects(value)
  expect(new Set([...parts, ...nestedObjects(one), ...nestedObjects(other)]).size).toBe(3 * parts.length)
})

// A template can copy a tree of plain data, but nothing else.
it.each(
  Object.entries({
    "the same object twice": [row, row],
    "a class instance": [new Error("no data")],
    "a method": [{ f: () => 1 }],
    "an object as a Map key": new Map([[row, 1]])
  })
)(
  "`templateOf` returns `undefined` for a value that is too complex to copy from a template (content of the value: %s)",
  (_, value) => {
    expect(prepared(value)).toBeUndefined()
  }
)
