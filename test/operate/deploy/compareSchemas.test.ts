/**
 * Checks that `compareSchemas` is sound: if it finds no possible incompatibility, the new schema decodes every sampled
 * value of the old one. The test applies many changes to every schema of several workflows.
 */
import { Arbitrary, Array, Effect, Option, Result, Schema, SchemaAST } from "effect"
import { Workflow } from "sluice"
import { describe, expect, it } from "vitest"
import { adExchange } from "../../../examples/ad-exchange/handlers.ts"
import { Order as DurableOrder } from "../../../examples/durable-orders/order.ts"
import { Onboarding } from "../../../examples/onboarding/onboarding.ts"
import { textCodec } from "../../../src/durable/encoding/codecs.ts"
import { compareSchemas } from "../../../src/operate/deploy/compareSchemas.ts"
import { isLong } from "../../support/long.ts"
import { Order } from "../../support/order-saga/order.ts"
import { Trip } from "../../support/travel-booking/trip.ts"

const Party = Schema.Struct({ opening: Schema.Int, limit: Schema.Int, concession: Schema.Number })
const Talks = Schema.Struct({ bids: Schema.NonEmptyArray(Schema.Int), asks: Schema.NonEmptyArray(Schema.Int) })

/** Definition with the kinds of schemas that the others lack: literals, and arrays that are not empty. */
class Negotiation extends Workflow.define("Negotiation")
  .state("Open", Schema.Struct({ item: Schema.String, rounds: Schema.Int, buyer: Party, seller: Party }), ["Talk"])
  .state("Talk", Talks, ["Agreed", "NoDeal"])
  .exit("Agreed", Schema.Struct({ price: Schema.Int, talks: Talks }))
  .exit("NoDeal", Schema.Struct({ reason: Schema.Literals(["buyer", "seller", "rounds"]), talks: Talks }))
  .start("Open") {}

const others = [DurableOrder, Negotiation, Onboarding, Order, Trip]

const schemas = Array.dedupe(
  // The OpenRTB schemas are large and take a minute, so only the long tests include them.
  [...(isLong ? [adExchange] : []), ...others].flatMap(({ graph }) =>
    [...graph.places, ...graph.signals].flatMap(({ payload }) => (Schema.isSchema(payload) ? [payload] : []))
  )
)

const make = (ast: SchemaAST.AST) => Schema.make<Schema.Schema<unknown>>(ast)

const struct = (ast: SchemaAST.Objects, properties: ReadonlyArray<SchemaAST.PropertySignature>) =>
  new SchemaAST.Objects(properties, ast.indexSignatures, undefined, ast.checks)

/** Returns changed variants of a schema. Some accept all of the original's values, and some do not. */
const changesOf = (ast: SchemaAST.AST): ReadonlyArray<SchemaAST.AST> => {
  if (ast.encoding !== undefined) return []
  if (SchemaAST.isString(ast)) {
    return [
      Schema.Finite.ast,
      Schema.NullOr(make(ast)).ast,
      Schema.Literals(["a", "b"]).ast,
      ...[1, 3].map((length) => make(ast).check(Schema.isMinLength(length) as never).ast),
      make(ast).check(Schema.isMaxLength(2) as never).ast
    ]
  }
  if (SchemaAST.isNumber(ast)) {
    return [Schema.Int.ast, Schema.Finite.ast, Schema.String.ast, Schema.Int.check(Schema.isGreaterThan(0)).ast]
  }
  if (SchemaAST.isLiteral(ast)) return [Schema.String.ast, Schema.Literal("another").ast]
  if (SchemaAST.isUnion(ast)) {
    return [
      ...ast.types,
      ...ast.types.flatMap((type, n) =>
        changesOf(type).map((changed) => Schema.Union(ast.types.with(n, changed).map(make)).ast)
      )
    ]
  }
  if (SchemaAST.isArrays(ast) && ast.elements.length === 0) {
    const [item] = ast.rest
    return [
      Schema.Array(make(item!)).check(Schema.isMinLength(1)).ast,
      ...changesOf(item!).map((changed) => Schema.Array(make(changed)).ast)
    ]
  }
  if (!SchemaAST.isObjects(ast)) return []
  const { propertySignatures: all } = ast
  return [
    struct(ast, [...all, new SchemaAST.PropertySignature("isNew", Schema.String.ast)]),
    struct(ast, [...all, new SchemaAST.PropertySignature("isNew", Schema.optionalKey(Schema.String).ast)]),
    ...all.map((one) => struct(ast, Array.remove(all, all.indexOf(one)))),
    ...all.flatMap((one, n) =>
      changesOf(one.type).map((changed) => {
        const type = SchemaAST.isOptional(one.type) ? Schema.optionalKey(make(changed)).ast : changed
        return struct(ast, all.with(n, new SchemaAST.PropertySignature(one.name, type)))
      })
    )
  ]
}

const texts = (before: Schema.Schema<unknown>, ast: SchemaAST.AST) => {
  const values = Result.try(() =>
    Effect.runSync(Arbitrary.sampleEffect(Arbitrary.schema(make(ast)), { count: 30, seed: 7 }))
  )
  return Result.getOrElse(values, () => []).flatMap((value) =>
    Option.toArray(Result.getSuccess(Result.try(() => textCodec(before).encode(value))))
  )
}

const isRead = (now: SchemaAST.AST) => {
  const codec = textCodec(make(now))
  return (text: string) => Result.isSuccess(Result.try(() => codec.decode(text)))
}

describe("`compareSchemas`", () => {
  it("a schema change is never declared compatible if the new schema rejects a sampled value of the old one", () => {
    const found = { known: 0, broken: 0, open: 0 }
    for (const schema of schemas) {
      for (const now of changesOf(schema.ast)) {
        const incompatibilities = compareSchemas(schema.ast, now)
        const candidates = [...incompatibilities.map(({ narrowed }) => narrowed), schema.ast].flatMap((ast) =>
          texts(schema, ast)
        )
        const broken = candidates.find((text) => !isRead(now)(text))
        if (incompatibilities.length === 0) expect({ schema, now, broken }).toEqual({ schema, now, broken: undefined })
        found[incompatibilities.length === 0 ? "known" : broken === undefined ? "open" : "broken"]++
      }
    }
    expect(found.known).toBeGreaterThan(100)
    // For almost every change that is not declared compatible, a sampled value proves the incompatibility.
    expect(found.broken).toBeGreaterThan(10 * found.open)
  })
})
