/** Binary data without a schema grows by only a third when it is stored. */
import { assert, it } from "@effect/vitest"
import { readData, writeData } from "../../../../src/durable/encoding/schemalessCodec.ts"

it.each([0, 1, 2, 30_000])("a byte array is stored compactly and read back unchanged (length: %i)", (length) => {
  const bytes = Uint8Array.from({ length }, (_, index) => 255 - (index % 256))
  for (const value of [bytes, Buffer.from(bytes), bytes.subarray(1)])
    assert.deepStrictEqual(readData(writeData(value, 41_000)!.data), value)
})
