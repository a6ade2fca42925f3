/**
 * A run sees the same values and idempotency keys whether it runs straight through, parks, or restarts at every write.
 */
import { inspect } from "node:util"
import { Effect, Layer, Logger, Schedule, Schema } from "effect"
import * as fc from "fast-check"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { expect, it } from "vitest"
import { z } from "zod"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { Deeds, everywhere, keepUp, passing, patientClock } from "../../support/processes.ts"
import { numberOf, seeds } from "../../support/seeds.ts"

/** The same type as an Effect schema and a Zod schema, with a generator of realistic values. */
interface Shape {
  readonly effect: Schema.Codec<unknown, unknown>
  readonly zod: z.ZodType
  readonly values: fc.Arbitrary<unknown>
}

const isoDate = z.codec(z.iso.datetime(), z.date(), {
  decode: (text) => new Date(text),
  encode: (date) => date.toISOString()
})

const setOfTexts = z.codec(z.array(z.string()), z.set(z.string()), {
  decode: (texts) => new Set(texts),
  encode: (texts) => [...texts]
})

const leaves: ReadonlyArray<Shape> = [
  { effect: Schema.Int, zod: z.int(), values: fc.integer() },
  { effect: Schema.String, zod: z.string(), values: fc.string({ unit: "grapheme", maxLength: 30 }) },
  { effect: Schema.NullOr(Schema.Boolean), zod: z.boolean().nullable(), values: fc.option(fc.boolean()) },
  { effect: Schema.Date, zod: isoDate, values: fc.nat().map((seconds) => new Date(seconds * 1000)) },
  {
    effect: Schema.ReadonlySet(Schema.String),
    zod: setOfTexts,
    values: fc.array(fc.constantFrom("a", "b", "c")).map((texts) => new Set(texts))
  }
]

class Entity {}

/** Generates rows that may have extra columns, have their columns in a different order, or be class instances. */
const rowOf = (fields: ReadonlyArray<Shape>): Shape => {
  const each = <A>(part: (field: Shape) => A) => Object.fromEntries(fields.map((field, n) => [`f${n}`, part(field)]))
  const rows = fc.tuple(fc.record(each(({ values }) => values)), fc.boolean(), fc.boolean(), fc.boolean())
  return {
    effect: Schema.Struct(each(({ effect }) => effect)),
    zod: z.object(each(({ zod }) => zod)),
    values: rows.map(([row, hasMore, isReversed, hasClass]) => {
      const columns = [...Object.entries(row), ...(hasMore ? [["id", 7]] : [])]
      return Object.assign(hasClass ? new Entity() : {}, Object.fromEntries(isReversed ? columns.reverse() : columns))
    })
  }
}

const listOf = ({ effect, values, zod }: Shape): Shape => ({
  effect: Schema.Array(effect),
  zod: z.array(zod),
  values: fc.array(values, { minLength: 1, maxLength: 3 })
})

const shapes = (depth: number): fc.Arbitrary<Shape> =>
  depth === 0 ? fc.constantFrom(...leaves) : fc.oneof(shapes(0), rows(depth), shapes(depth - 1).map(listOf))

const rows = (depth: number) => fc.array(shapes(depth - 1), { minLength: 1, maxLength: 3 }).map(rowOf)

const cases = fc.tuple(rows(2), fc.constantFrom("effect", "zod")).chain(([row, library]) =>
  listOf(row).values.map((values) => ({
    // The casts are sound because the workflow below treats the values as unknown.
    row: row[library] as typeof Schema.Unknown,
    list: listOf(row)[library] as Schema.$Array<typeof Schema.Unknown>,
    values: values as ReadonlyArray<unknown>
  }))
)

type Case = typeof cases extends fc.Arbitrary<infer A> ? A : never

/** Mutates a list, as careless user code might. */
const spoil = (list: ReadonlyArray<unknown>) => void (list as Array<unknown>).splice(0, 1)

const runPayouts = ({ list, row, values }: Case, pause: "1 second" | "1 minute", dies: boolean) => {
  const seen = new Set<string>()
  const see = (where: string, value: unknown, key = "") =>
    seen.add(`${where} ${key.replace(/^p\/\w+/, "")} ${inspect(value, { depth: null })}`)

  class Payouts extends Workflow.durable("Payouts", { timeout: Infinity })
    .failure(Schema.String)
    .signal("More", list)
    .store({ kept: list, lines: list }, { lines: [] })
    .state("Load", list, ["Pay"])
    .state("Pay", list, ["Wait"])
    .state("Wait", list, ["Done"])
    .exit("Done", list)
    .start("Load") {}

  let opensAt = Number.POSITIVE_INFINITY
  const payouts = Payouts.implement({
    *Load({ input, payload, store, to }) {
      see("input", input)
      see("first payload", payload)
      spoil(input)
      yield* store.set("kept", values)
      return to.Pay(values)
    },
    Pay: Payouts.forEach(
      "Pay",
      ({ payload }) => payload,
      function* ({ index, input, item, run, store }) {
        see(`item ${index}`, item, run.idempotencyKey)
        see("input of an item", input)
        const kept = yield* store.getOption("kept")
        see("store", kept)
        if (kept._tag === "Some") spoil(kept.value)
        return values[index]
      }
    )
      .journal(row)
      .join(Join.all, function* ({ attempt, payload, results, store, to }) {
        see("results", results)
        see("payload of an attempt", payload)
        spoil(payload)
        const now = yield* Effect.clockWith((clock) => clock.currentTimeMillis)
        if (attempt === 1) opensAt = Math.min(opensAt, now + 500)
        if (now < opensAt) return yield* Effect.fail("busy")
        yield* store.append("lines", ...values)
        return to.Wait(values)
      })
      .retry({ schedule: Schedule.spaced(pause) }),
    Wait: Payouts.wait("Wait", {
      *More({ payload, signal, stay, store, to }) {
        const lines = yield* store.get("lines")
        see("handler", { lines, payload, signal })
        spoil(payload)
        if (lines.length > values.length) return to.Done(lines)
        yield* store.set("lines", [...values, ...values])
        return stay()
      }
    })
  })

  return Effect.gen(function* () {
    const memory = new MemoryDatabase()
    yield* keepUp(memory, Durable.layer(payouts), new Deeds(), dies ? everywhere() : undefined)
    const outcome = yield* Effect.gen(function* () {
      yield* Durable.start(Payouts, values, { id: "p" })
      for (const _ of [1, 2]) yield* Payouts.signal("p", "More", values)
      return yield* Durable.wait(Payouts, "p")
    }).pipe(Effect.provide(Layer.provide(Durable.client(Payouts), Layer.succeed(Durable.Journal, make(memory)))))
    see("outcome", outcome)
    return [...seen].sort()
  }).pipe(passing, Effect.scoped, Effect.provide([patientClock, Logger.layer([])]), Effect.runPromise)
}

// The run restarts after a crash, or after it is removed from memory during a long wait.
it.each(seeds)(
  "restarting a run does not change the data or idempotency keys that its handlers see (seed: %s)",
  (seed) =>
    fc.assert(
      fc.property(cases, async (given) => {
        const undisturbed = await runPayouts(given, "1 second", false)
        expect(undisturbed?.filter((line) => line.startsWith("item"))).toHaveLength(given.values.length)
        expect(await runPayouts(given, "1 minute", false)).toEqual(undisturbed)
        expect(await runPayouts(given, "1 second", true)).toEqual(undisturbed)
      }),
      { seed, numRuns: Math.min(numberOf("SLUICE_CASES") ?? 15, 300) }
    )
)
