/** A value that is copied often is analysed once, into a template. Copies made from the template share no objects. */
import { Array } from "effect"
import { expect, it } from "vitest"
import { templateOf } from "../../../src/durable/encoding/CopyTemplate.ts"
import { nestedObjects } from "../../../src/durable/encoding/objectTraversal.ts"

const prepared = (value: unknown) => Array.makeBy(10, () => templateOf(value)).at(-1)
const row = { n: 1 }
const table = (size: number) => Object.fromEntries(Array.makeBy(size, (n) => [n === 0 ? "__proto__" : `k${n}`, { n }]))

// The function also pairs each copied object with its original.
it.each(
  Object.entries({
    rows: [{ n: 1 }, null, 2, { tags: [{ at: new Date(5) }], bytes: Uint8Array.of(1) }],
    collections: new Map([["a", new Set([{ n: 1 }])]]),
    "a small table": table(3),
    "a large table": table(200)
  })
)("`templateOf` returns a function that makes independent deep copies of a value (value: %s)", (_, value) => {
  const [template, paired] = [prepared(value)!, new Map<object, object>()]
  const pairs = template()!
  const [one, other] = [pairs.value, template()!.value]
  expect(one).toStrictEqual(value)
  const parts = nestedObjects(value, 9)
  expect(new Set([...parts, ...nestedObjects(one, 9), ...nestedObjects(other, 9)]).size).toBe(3 * parts.length)
  pairs.forEach((copy, part) => void paired.set(copy, part))
  for (const [at, copy] of nestedObjects(one, 9).entries()) expect(paired.get(copy)).toBe(parts[at])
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

// A template can recycle the objects of a copy that is passed back to it, provided they are unchanged.
it.each<[string, (row: { n: number; tags: Array<object>; at: Date }) => unknown]>([
  ["a field", (row) => row.n++],
  ["a list", (row) => row.tags.pop()],
  ["a Date", (row) => row.at.setTime(1)],
  ["an inner object", (row) => Object.assign(row.tags[0]!, { more: 1 })],
  ["the identity of a nested object", (row) => row.tags.fill({})]
])(
  "a template for copying values refuses to recycle an earlier copy that has been mutated (mutated part: %s)",
  (_, change) => {
    const value = [{ n: 1, tags: [{}], at: new Date(0) }]
    const template = prepared(value)!
    const first = template()!
    const second = template(first)!
    // The casts are sound because a copy has the same shape as its original.
    const [one, other] = [first.value as typeof value, second.value as typeof value]
    expect(one.pop()).toBe(other[0])
    expect(template(() => undefined)).toBeUndefined()
    change(other[0]!)
    expect(template(second)).toBeUndefined()
  }
)
