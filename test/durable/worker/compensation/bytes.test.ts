/** Binary data without a schema grows by only a third when it is stored. */
import { assert, it } from "@effect/vitest"
import { readData, writeData } from "../../../../src/durable/encoding/schemalessCodec.ts"

it.each([0, 1, 2, 30_000])(
  "a byte array of length %i fits a 41,000-byte limit and is read back unchanged",
  (length) => {
    const bytes = Uint8Array.from({ length }, (_, index) => 255 - (index % 256))
    for (const value of [bytes, Buffer.from(bytes), bytes.subarray(1)])
      assert.deepStrictEqual(readData(writeData(value, 41_000)!.data), value)
  }
)
