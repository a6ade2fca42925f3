/**
 * Checks for the parts of an Effect schema that would lose data in silence: `Any`, records, and unions whose members overlap. Other parts
 * get no check, so they cost nothing.
 */
import { Effect, Function, Predicate, Result, Schema, SchemaAST, SchemaParser } from "effect"
import { localPrototypeOf } from "../../core/base/realms.ts"
import { withChanges } from "../../core/base/withChanges.ts"
import {
  classLoss,
  type DataLoss,
  droppedPropertyLoss,
  extractData,
  findDataLoss,
  findJsonLoss,
  isOrdinaryObject,
  isPlainObject
} from "../../core/graph/jsonDataLoss.ts"
import { getSourceSchema } from "../../core/graph/standardSchema/convert.ts"
import { makeIssue } from "../../core/graph/standardSchema/safeCalls.ts"

type AST = SchemaAST.AST
type Codec = Schema.Codec<unknown, unknown>

/** Returns a schema that writes what a codec for JSON writes, and refuses a value that would be read as another one. It does not read. */
export const withLossChecks = (json: Codec): Codec => Schema.make<Codec>(checked.value(json.ast))

/**
 * What the encoded side of a part becomes: JSON, JSON that a conversion reads, a property of JSON that may be missing, or the input of a
 * further conversion.
 */
type Role = "value" | "exact" | "optional" | "converted"

const checker = (role: Role) => Function.memoize((ast: AST): AST => withChecks(ast, role))

const checked: Readonly<Record<Role, (ast: AST) => AST>> = {
  value: checker("value"),
  exact: checker("exact"),
  optional: checker("optional"),
  converted: checker("converted")
}

const withChecks = (ast: AST, role: Role): AST => {
  // A Standard Schema checks its own values.
  if (getSourceSchema(Schema.make(ast)) !== undefined) return ast
  const { context, encoding } = ast
  if (encoding === undefined) return withBody(ast, role)
  if (isUnknownAsJson(ast)) return withBody(withChanges(ast, { encoding: undefined }), role)
  const [first, ...rest] = encoding.map(({ to, transformation }, index) => {
    if (index < encoding.length - 1) return new SchemaAST.Link(checked.converted(to), transformation)
    const part = checked[role === "value" ? "exact" : role](to)
    return new SchemaAST.Link(isNullish(to) ? after(part, nullIfSame(ast, encoding)) : part, transformation)
  })
  const body = withBody(withChanges(ast, { encoding: undefined }), "converted")
  return withChanges(body, { encoding: [first!, ...rest], context })
}

const isUnknownAsJson = (ast: AST): boolean =>
  SchemaAST.isUnknown(ast) &&
  ast.encoding?.length === 1 &&
  ast.encoding[0].transformation === Schema.toCodecJson(Schema.Unknown).ast.encoding?.[0].transformation

const mayConvert = (ast: AST): boolean =>
  SchemaAST.isSuspend(ast) || (ast.encoding !== undefined && !isUnknownAsJson(ast))

/** Writes `null` for `undefined` if a conversion reads both as the same value, as `OptionFromNullishOr` does. */
const nullIfSame = (ast: AST, encoding: SchemaAST.Encoding): Check => {
  const [first, ...rest] = encoding.map((link, index) =>
    index < encoding.length - 1 ? link : new SchemaAST.Link(Schema.Unknown.ast, link.transformation)
  )
  const read = SchemaParser.decodeUnknownResult(Schema.make<Codec>(withChanges(ast, { encoding: [first!, ...rest] })))
  return (value) => {
    if (value !== undefined) return Result.succeed(value)
    const both = Result.all([read(undefined), read(null)])
    return Result.succeed(Result.isSuccess(both) && isSame(...both.success) ? null : undefined)
  }
}

/** Adds checks to a part without an encoding of its own. */
const withBody = (ast: AST, role: Role): AST => {
  const inner = checked[role === "converted" ? role : "value"]
  if (isUntyped(ast)) {
    if (role === "converted") return ast
    const takesDates = SchemaAST.isAny(ast) && ast.checks === undefined && role !== "exact"
    return after(ast, (value) =>
      value === undefined && role === "optional" ? omitted : unless(findJsonLoss(value, takesDates), value)
    )
  }
  switch (ast._tag) {
    case "Suspend":
      return withChanges(ast, { thunk: () => checked[role](ast.thunk()) })
    case "Declaration":
      return withChanges(ast, { typeParameters: ast.typeParameters.map(checked.converted) })
    case "Arrays":
      return withChanges(ast, { elements: ast.elements.map(inner), rest: ast.rest.map(inner) })
    case "Objects": {
      const property = (type: AST): AST =>
        role !== "converted" && SchemaAST.isOptional(SchemaAST.toEncoded(type)) ? checked.optional(type) : inner(type)
      // An entry that is `undefined` equals a missing one, unless a conversion has made it so.
      const entry = (type: AST): AST =>
        role !== "converted" && !mayConvert(type) ? checked.optional(type) : inner(type)
      const object = withChanges(ast, {
        propertySignatures: ast.propertySignatures.map((one) => withChanges(one, { type: property(one.type) })),
        indexSignatures: ast.indexSignatures.map((one) => withChanges(one, { type: entry(one.type) }))
      })
      return ast.indexSignatures.length === 0 ? object : after(object, recordCheck(ast))
    }
    case "Union": {
      const union = withChanges(ast, { types: ast.types.map(inner) })
      if (!mayOverlap(ast.types)) return union
      const lossIn = unionLoss(ast.types, role !== "converted")
      const mayOmit = role === "optional" && has(ast, SchemaAST.isUndefined)
      const isOnlyNull = overlapsOnlyInNull(ast.types)
      // A schema with both `null` and `undefined` reads either as the first of them.
      if (isOnlyNull && role === "value" && isNullish(ast)) return union
      return after(union, (value) => {
        const loss = isOnlyNull && Predicate.isNotNullish(value) ? undefined : lossIn(value)
        // `optional(NullOr(...))` would read `undefined` as `null`.
        return value === undefined && mayOmit && loss !== undefined ? omitted : unless(loss, value)
      })
    }
    default:
      return ast
  }
}

/** Whether a part passes on any object as it is. */
const isUntyped = (ast: AST): boolean =>
  SchemaAST.isAny(ast) ||
  SchemaAST.isUnknown(ast) ||
  (SchemaAST.isObjects(ast) && ast.propertySignatures.length + ast.indexSignatures.length === 0)

const has = (ast: AST, isMember: (ast: AST) => boolean): boolean =>
  isMember(ast) || (SchemaAST.isUnion(ast) && ast.types.some((type) => has(type, isMember)))

const isNullish = (ast: AST): boolean => has(ast, SchemaAST.isUndefined) && has(ast, SchemaAST.isNull)

/** Returns the value that a part writes in place of the given one, or what it would lose. */
type Check = (value: unknown) => Result.Result<unknown, DataLoss>

/** Result of a check for a property that is left out. */
const omitted: Result.Result<unknown, DataLoss> = Result.succeed(undefined)

const unless = (loss: DataLoss | undefined, value: unknown): Result.Result<unknown, DataLoss> =>
  loss === undefined ? Result.succeed(value) : Result.fail(loss)

/** Returns a part that writes its values after a check. */
const after = (ast: AST, check: Check): AST => {
  const part = Schema.make<Codec>(withChanges(ast, { context: undefined }))
  const declared = Schema.declareConstructor<unknown>()([part], ([flipped]) => {
    // Effect writes by reading with the flipped schema.
    const write = SchemaParser.decodeUnknownEffect(flipped)
    return (value, _, options) => {
      const result = check(value)
      if (result === omitted) return Effect.undefined
      return Result.isSuccess(result)
        ? write(result.success, options)
        : Effect.fail(makeIssue(result.failure.message, result.failure.path))
    }
  })
  return withChanges(declared.ast, { context: ast.context })
}

/** A record takes only the own properties of an object, and skips each key that fails a check. */
const recordCheck = ({ indexSignatures, propertySignatures }: SchemaAST.Objects): Check => {
  const names = propertySignatures.map(({ name }) => String(name))
  const keys = indexSignatures.map(({ parameter }) => SchemaAST.toType(parameter))
  const isKey = keys.every((key) => SchemaAST.isString(key) && key.checks !== undefined)
    ? Schema.is(Schema.Union(keys.map((key) => Schema.make<Codec>(key))))
    : undefined
  return (value) => {
    if (!Predicate.isObject(value)) return Result.succeed(value)
    const data = isOrdinaryObject(value) ? (extractData(value) ?? (names.length > 0 ? value : undefined)) : undefined
    if (data === undefined) return Result.fail(classLoss(value))
    const skipped = isKey && Object.keys(data).find((key) => !isKey(key) && !names.includes(key))
    if (skipped !== undefined) return Result.fail(droppedPropertyLoss([skipped]))
    if (isPlainObject(value)) return Result.succeed(value)
    const declared = names.filter((name) => name in value).map((name) => [name, value[name]])
    return Result.succeed({ ...data, ...Object.fromEntries(declared) })
  }
}

/** The first member of a union that fits writes a value, and the first that fits its JSON reads it. Either may be the wrong one. */
const unionLoss = (types: ReadonlyArray<AST>, isJson: boolean): ((value: unknown) => DataLoss | undefined) => {
  const members = types
    .map((type) => Schema.make<Codec>(type))
    .map((member) => ({
      write: SchemaParser.encodeUnknownResult(member),
      read: SchemaParser.decodeUnknownResult(member)
    }))
  return (value) => {
    const [first, ...later] = members.flatMap((member) => {
      const json = member.write(value)
      // The check of `Any` refuses what is not JSON, so a later member writes it.
      const isWritten = Result.isSuccess(json) && !(isJson && findJsonLoss(json.success))
      return isWritten ? [{ member, json: json.success }] : []
    })
    if (first === undefined) return undefined
    const path = later.map(({ json }) => missingIn(first.json, json, value)).find(Predicate.isNotUndefined)
    if (path !== undefined) return droppedPropertyLoss(path)
    const earlier = members.slice(0, members.indexOf(first.member))
    const misread = earlier.map(({ read }) => read(first.json)).find(Result.isSuccess)
    const meant = misread && first.member.read(first.json)
    if (misread === undefined || meant === undefined || Result.isFailure(meant)) return undefined
    return isSame(meant.success, misread.success) ? undefined : misreadLoss
  }
}

const isSame = (meant: unknown, read: unknown): boolean =>
  findDataLoss(meant, read, new Set()) === undefined && classOf(meant) === classOf(read)

const classOf = (value: unknown): unknown => (Predicate.isObject(value) ? localPrototypeOf(value) : undefined)

const misreadLoss: DataLoss = {
  message:
    "The stored value would be read by an earlier member of the union: give the members tags, or pass `null` for `undefined`",
  path: []
}

/** Returns the path of a property of a value that one member of a union writes, and the first one does not. */
const missingIn = (first: unknown, other: unknown, value: unknown): DataLoss["path"] | undefined => {
  if (first === other || ![first, other, value].every(Predicate.isObjectKeyword)) return undefined
  for (const [key, part] of Object.entries(Object(other))) {
    const given = Reflect.get(Object(value), key)
    if (given === undefined) continue
    const path = key in Object(first) ? missingIn(Reflect.get(Object(first), key), part, given) : []
    if (path !== undefined) return [key, ...path]
  }
  return undefined
}

/** Whether two members of a union may write the same JSON, or take the same object. */
const mayOverlap = (types: ReadonlyArray<AST>): boolean => {
  const members = types.map((type) => alternativesOf(SchemaAST.toEncoded(type)))
  return members.some((ones, index) =>
    members.slice(0, index).some((others) => ones.some((one) => others.some((other) => !areDisjoint(one, other))))
  )
}

/** Whether only `null` and `undefined` can be confused, as in `optional(NullOr(...))` or `optional(Unknown)`. */
const overlapsOnlyInNull = (types: ReadonlyArray<AST>): boolean => {
  const flat = (type: AST): ReadonlyArray<AST> =>
    SchemaAST.isUnion(type) && type.encoding === undefined ? type.types.flatMap(flat) : [type]
  const others = types.flatMap(flat).filter((type) => !SchemaAST.isNull(type) && !SchemaAST.isUndefined(type))
  return !mayOverlap(others) && !others.some((type) => alternativesOf(SchemaAST.toEncoded(type)).some(SchemaAST.isNull))
}

const alternativesOf = (ast: AST): ReadonlyArray<AST> => {
  const all = new Set([ast])
  for (const one of all) {
    if (SchemaAST.isSuspend(one)) all.add(one.thunk())
    if (SchemaAST.isUnion(one)) for (const type of one.types) all.add(type)
  }
  return [...all].filter((one) => !SchemaAST.isSuspend(one) && !SchemaAST.isUnion(one))
}

const areDisjoint = (one: AST, other: AST): boolean => {
  if (SchemaAST.isLiteral(one) && SchemaAST.isLiteral(other)) return one.literal !== other.literal
  if (SchemaAST.isObjects(one) && SchemaAST.isObjects(other))
    return one.propertySignatures.some(({ name, type }) => {
      const rival = other.propertySignatures.find((property) => property.name === name)?.type
      return rival !== undefined && isTag(type) && isTag(rival) && areDisjoint(type, rival)
    })
  const kinds = [kindOf(one), kindOf(other)]
  return !kinds.includes(undefined) && kinds[0] !== kinds[1]
}

const isTag = (ast: AST): boolean => SchemaAST.isLiteral(ast) && !SchemaAST.isOptional(ast)

/** Returns the kind of JSON that a part has; `undefined` if it may have several. */
const kindOf = (ast: AST): string | undefined => {
  if (SchemaAST.isLiteral(ast)) return typeof ast.literal
  const isOneKind = /^(String|Number|Boolean|Null|Undefined|Arrays|Objects)$/.test(ast._tag) && !isUntyped(ast)
  return isOneKind ? ast._tag.toLowerCase() : undefined
}
