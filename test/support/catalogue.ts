/**
 * The same booking schema in each schema library. It has a refinement that depends on external state, a conversion
 * after the refinement, and a computed default.
 */
import { toStandardJsonSchema } from "@valibot/to-json-schema"
import { type } from "arktype"
import { Effect, Schema } from "effect"
import * as v from "valibot"
import { z } from "zod"
import * as mini from "zod/mini"

const days = new Set<number>()

export const day = new Date("2099-03-04T00:00:00.000Z")
export const otherDay = new Date("2099-03-05T00:00:00.000Z")

/** Sets the only days that the refinement accepts. */
export const offer = (...offered: ReadonlyArray<Date>): void => {
  days.clear()
  for (const one of offered) days.add(one.getTime())
}

export const isOffered = (on: Date | string): boolean => days.has(new Date(on).getTime())

export interface Booking {
  readonly on: Date
  readonly seats: number
  readonly ref: string
}

/** The tests use one type for the schemas of all libraries. */
export type BookingSchema = Schema.Codec<Booking, unknown>

const ref = (): string => crypto.randomUUID()
const message = "is not offered"
const toDate = { decode: (text: string) => new Date(text), encode: (on: Date) => on.toISOString() }

const valibot = v.object({
  on: v.pipe(
    v.string(),
    v.check((on) => isOffered(on), message),
    v.toDate()
  ),
  seats: v.optional(v.pipe(v.number(), v.minValue(1)), 1),
  ref: v.optional(v.string(), ref)
})

export const bookings = Object.entries({
  Effect: Schema.Struct({
    on: Schema.DateFromString.check(Schema.makeFilter((on) => isOffered(on) || message)),
    seats: Schema.Finite.check(Schema.isGreaterThan(0)).pipe(Schema.withDecodingDefault(Effect.succeed(1))),
    ref: Schema.String.pipe(Schema.withDecodingDefault(Effect.sync(ref)))
  }),
  Zod: z.object({
    on: z.codec(z.string().refine(isOffered, message), z.date(), toDate),
    seats: z.number().min(1).default(1),
    ref: z.string().default(ref)
  }),
  "zod/mini": mini.object({
    on: mini.codec(mini.string().check(mini.refine(isOffered, message)), mini.date(), toDate),
    seats: mini._default(mini.number().check(mini.gte(1)), 1),
    ref: mini._default(mini.string(), ref)
  }),
  Valibot: valibot,
  "Valibot with a JSON Schema": toStandardJsonSchema(valibot),
  ArkType: type({
    on: type("string.date.iso.parse")
      .narrow((on, context) => isOffered(on) || context.reject({ message }))
      .pipe((on) => new Date(on)),
    seats: "number >= 1 = 1",
    ref: type("string").default(ref)
  })
}) as unknown as ReadonlyArray<readonly [library: string, schema: BookingSchema]>
