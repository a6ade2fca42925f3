/** A worker lists the changes to a definition at startup, but asks for a new version only if stored data may not fit. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as z from "zod"
import { fingerprint, needsNewVersion } from "../../../src/durable/versions/fingerprint.ts"
import { boot, play } from "../../support/business.ts"

const define = (payload: unknown) =>
  Workflow.durable("Plan", { timeout: Infinity })
    .state("Hold", payload as Schema.Codec<unknown>, ["Done"])
    .exit("Done")

const needsVersion = (before: { readonly graph: Parameters<typeof fingerprint>[0] }, now: typeof before) =>
  needsNewVersion(fingerprint(before.graph), fingerprint(now.graph))

const [card, cash] = [z.object({ t: z.literal("card") }), z.object({ t: z.literal("cash") })]

it.each([
  ["an enum member", z.enum(["a"]), z.enum(["a", "b"])],
  ["a literal", Schema.Literal("a"), Schema.Literals(["a", "b"])],
  ["a union member", z.discriminatedUnion("t", [card]), z.discriminatedUnion("t", [card, cash])],
  ["null", Schema.Array(Schema.String), Schema.Array(Schema.NullOr(Schema.String))],
  ["an optional field", z.object({ a: z.int() }), z.object({ a: z.int(), b: z.int().optional() })],
  ["a missing field", z.object({ a: z.int() }), z.object({ a: z.int().optional() })],
  ["longer strings", z.string().max(5), z.string().max(9)],
  ["fractions", Schema.Int, Schema.Finite]
])("a payload that newly allows %s needs no new version, but the reverse change does", (_, narrow, wide) => {
  const [before, now] = [define(narrow).start("Hold"), define(wide).start("Hold")]
  expect([needsVersion(before, now), needsVersion(now, before)]).toEqual([false, true])
})

it("a new signal, store key or first state needs no new version, unless that state rejects the old inputs", () => {
  const plain = define(Schema.Int)
  const before = plain.start("Hold")
  const additions = [
    plain.signal("Go").start("Hold"),
    plain.store({ n: Schema.Int }).start("Hold"),
    plain.state("Screen", Schema.Int, ["Hold"]).start("Screen")
  ]
  expect(additions.map((now) => needsVersion(before, now))).toEqual([false, false, false])
  expect(additions.map((now) => needsVersion(now, before))).toEqual([true, true, true])
  expect(needsVersion(before, plain.state("Screen", Schema.String, ["Hold"]).start("Screen"))).toBe(true)
})

it.live("a worker lists a new state without asking for a new version", () =>
  play(function* ({ warnings }) {
    class Old extends define(Schema.Int).start("Hold") {}
    class New extends define(Schema.Int).state("Screen", Schema.Int, ["Hold"]).start("Screen") {}
    const stop = yield* boot(Durable.layer(Old.implement({ Hold: ({ to }) => to.Done() })))
    yield* Effect.delay(stop, "1 second")
    yield* boot(Durable.layer(New.implement({ Screen: ({ to }) => to.Hold(1), Hold: ({ to }) => to.Done() })))
    yield* Effect.sleep("1 second")
    expect(warnings).toEqual([
      "The definition of 'Plan' changed within version 1\n  - it starts at 'Screen', not at 'Hold'\n  - 'Screen' is new"
    ])
  })
)
