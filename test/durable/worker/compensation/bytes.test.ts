/** Bytes without a schema take a third more room than they have. */
import { assert, it } from "@effect/vitest"
import { readData, writeData } from "../../../../src/durable/encoding/schemalessCodec.ts"

it.each([0, 1, 2, 30_000])("%i bytes are stored within a limit of 41,000, and read as they were", (length) => {
  const bytes = Uint8Array.from({ length }, (_, index) => 255 - (index % 256))
  for (const value of [bytes, Buffer.from(bytes), bytes.subarray(1)])
    assert.deepStrictEqual(readData(writeData(value, 41_000)!.data), value)
})
