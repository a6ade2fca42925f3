/** Items may share a large value. The list is then small in memory, but far too large to encode. */
import { afterEach, describe, expect, it, vi } from "@effect/vitest"
import { Array, Effect, Schema, Struct } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { readData, writeData } from "../../../../src/durable/encoding/schemalessCodec.ts"
import { boot, play } from "../../../support/business.ts"

/** Returns a function that tells how many characters of JSON have been produced since. */
const meter = () => {
  const { mock } = vi.spyOn(JSON, "stringify")
  return () => mock.results.reduce((sum, { value }) => sum + (value?.length ?? 0), 0)
}
afterEach(() => void vi.restoreAllMocks())

const size = 20_000
const bytes = Buffer.alloc(size, 1)
const large = {
  string: "x".repeat(size),
  Buffer: bytes,
  Uint8Array: new Uint8Array(size),
  Float64Array: new Float64Array(size / 8),
  ArrayBuffer: new ArrayBuffer(size),
  DataView: new DataView(new ArrayBuffer(size)),
  bigint: 10n ** BigInt(size),
  "property name": { ["x".repeat(size)]: 1 },
  "name of a lost property": { ["x".repeat(size)]: () => 1 },
  "key of a Map": new Map([[bytes, 1]]),
  "value of a Map": new Map([[1, bytes]]),
  Set: new Set([bytes]),
  "bytes in a lost property": [bytes, () => 1],
  numbers: Array.makeBy(size / 10, (n) => n)
}

describe.each(Struct.keys(large))("a shared value (%s)", (kind) => {
  const limit = 5 * size

  it("is not encoded for each reference once the limit is exceeded", () => {
    const encoded = meter()
    writeData(
      Array.makeBy(200, () => ({ shared: large[kind] })),
      limit
    )
    expect(encoded()).toBeLessThan(4 * limit)
  })

  it("is accepted if its encoding is exactly as long as the limit", () => {
    const value = [{ shared: large[kind] }, { shared: large[kind] }]
    const stored = writeData(value, Number.POSITIVE_INFINITY)!
    const { length } = JSON.stringify(stored.data)
    expect([writeData(value, length)?.isWhole, writeData(value, length - 1)]).toEqual([stored.isWhole, undefined])
    if (stored.isWhole) expect(readData(writeData(value, length)!.data)).toEqual(value)
  })
})

it("bytes that are lost with their property do not cost the item its other properties", () => {
  const item = { files: [bytes, bytes, bytes, () => 1], id: 7n, logo: bytes }
  const { id, logo } = Object(readData(writeData(item, 2 * size)!.data))
  expect({ id, logo }).toEqual({ id: 7n, logo: bytes })
})

class Mailing extends Workflow.durable("Mailing", { timeout: "1 day" })
  .state("Send", Schema.Void, ["Done"])
  .exit("Done")
  .start("Send") {}

it.live.each([false, true])("a forEach does not encode a shared attachment for each item (schema: %s)", (hasSchema) =>
  play(function* () {
    const mails = Mailing.forEach(
      "Send",
      () => Array.makeBy(200, (n) => ({ to: `${n}`, attachment: bytes })),
      ({ item }) => item.to,
      { name: ({ item }) => item.to }
    ).policy((mail) => mail.retry({ times: 3 }))
    const Send = hasSchema
      ? mails.journal(Schema.String).join(Join.all, ({ to }) => to.Done())
      : mails.join(Join.all, ({ to }) => to.Done())
    yield* boot(Durable.layer(Mailing.implement({ Send })))
    const encoded = meter()
    const mailing = Effect.flatMap(Durable.start(Mailing, undefined), (id) => Durable.wait(Mailing, id))
    yield* Effect.provide(mailing, Durable.client(Mailing))
    expect(encoded()).toBeLessThan(20 * size)
  })
)
