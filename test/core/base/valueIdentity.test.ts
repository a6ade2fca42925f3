/**
 * Tests value identities and fingerprints. Fingerprints are stored, so they must stay the same as in release 0.1.0c.
 */
import { assert, it } from "@effect/vitest"
import { onTestFinished, vi } from "vitest"
import { fingerprintOf, identityOf } from "../../../src/core/base/valueIdentity.ts"

const cycle: Record<string, unknown> = { id: 1 }
Object.assign(cycle, { self: cycle, l: [cycle, { a: cycle }] })

it.each<readonly [string, unknown, number]>([
  ["a Buffer", Buffer.from([0, 7, 255]), 1131972260814110],
  ["an empty Buffer", Buffer.alloc(0), 3611494052253142],
  ["a Uint8Array", Uint8Array.from({ length: 123 }, (_, at) => at * 7), 742658870675434],
  ["an empty Uint8Array", new Uint8Array(0), 2363542453319698],
  ["a Float64Array", new Float64Array([1.5, -0, Number.NaN]), 19826512351931],
  ["a cyclic object", cycle, 3230719748128367],
  ["an array with a hole", Object.assign([1], { 2: undefined, 3: () => 1 }), 3004562012176608],
  ["a Map that contains a Set", new Map([[1, new Set(["b", "a"])]]), 3268961847037896],
  ["an error", new TypeError("x"), 2429684301414564],
  ["a date", new Date(0), 125229287461665]
])(
  "`fingerprintOf` returns the same hash for a value as it did in release 0.1.0c (value: %s)",
  (_, value, fingerprint) => assert.strictEqual(fingerprintOf(value), fingerprint)
)

it.each([1, 9, 10, 11, 100, 101, 1234])(
  "`identityOf` treats a byte array as equal to a plain object with the same indexes and values (length: %d)",
  (length) => {
    const bytes = Uint8Array.from({ length }, (_, at) => at * 31)
    assert.strictEqual(identityOf(bytes), identityOf({ ...bytes }))
    assert.strictEqual(identityOf(Buffer.from(bytes)), identityOf({ toJSON: () => Buffer.from(bytes).toJSON() }))
  }
)

it("`identityOf` does not call `toJSON` on a Buffer, which would copy it into an array", () => {
  const toJSON = vi.spyOn(Buffer.prototype, "toJSON")
  onTestFinished(() => toJSON.mockRestore())
  identityOf(Buffer.alloc(10))
  assert.isEmpty(toJSON.mock.calls)
})

it("`identityOf` distinguishes two linked lists of 20,000 nodes that differ only in the last node", () => {
  const linked = (last: string) => Array.from({ length: 20_000 }).reduce<unknown>((next) => ({ next }), last)
  assert.strictEqual(identityOf(linked("a")), identityOf(linked("a")))
  assert.notStrictEqual(identityOf(linked("a")), identityOf(linked("b")))
})
