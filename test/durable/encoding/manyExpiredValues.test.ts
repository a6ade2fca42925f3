/** Errors list only the first problems of a value. A run must still know every problem that it has accepted. */
import type { Schema } from "effect"
import { expect, it } from "vitest"
import * as z from "zod"
import { toEffectSchema } from "../../../src/core/graph/standardSchema/convert.ts"
import { textCodec } from "../../../src/durable/encoding/codecs.ts"
import { ValidatedValues } from "../../../src/durable/encoding/ValidatedValues.ts"

it.each([150, 9000])(
  "a run can pass on any of %i values whose refinement has expired, but cannot add one",
  (length) => {
    const isInFuture = (_day: number) => false
    // The cast is safe because `toEffectSchema` converts every Standard Schema.
    const codec = textCodec(toEffectSchema<unknown>(z.array(z.int().refine(isInFuture))) as Schema.Top)
    const days = Array.from({ length }, (_, day) => day)
    const validated = new ValidatedValues(
      () => [[codec, JSON.stringify(days)]],
      () => 0
    )
    expect(validated.encode(codec, days.slice(1))).toBe(JSON.stringify(days.slice(1)))
    expect(() => validated.encode(codec, [...days, -1])).toThrow("Invalid input")
  }
)
