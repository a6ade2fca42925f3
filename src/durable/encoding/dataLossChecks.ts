/**
 * Stops an Effect schema from silently losing data when a value is stored as JSON. For example, `Schema.Any` would
 * store a Map as `{}`. Only `Any`, records, options and unions with overlapping members are checked, so other schemas cost
 * nothing extra.
 */
import { Effect, Function, Option, Predicate, Result, Schema, SchemaAST, SchemaParser } from "effect"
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

/**
 * Returns a schema that encodes like `json`, but rejects any value that would not survive a round trip. It cannot be
 * used for decoding.
 */
export const withLossChecks = (json: Codec): Codec => Schema.make<Codec>(checked.value(json.ast))

/**
 * What happens to a schema node's encoded output:
 *
 * - `value`: it is stored as JSON.
 * - `exact`: it is stored as JSON, and a transformation will decode it.
 * - `optional`: it is stored as a property that may be omitted.
 * - `converted`: it is passed to another transformation.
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
  // Standard Schemas do their own data loss checks.
  if (getSourceSchema(Schema.make(ast)) !== undefined) return ast
  const { context, encoding } = ast
  if (encoding === undefined) return withStructureChecks(ast, role)
  if (isUnknownAsJson(ast)) return withStructureChecks(withChanges(ast, { encoding: undefined }), role)
  const [first, ...rest] = encoding.map(({ to, transformation }, index) => {
    if (index < encoding.length - 1) return new SchemaAST.Link(checked.converted(to), transformation)
    const part = checked[role === "value" ? "exact" : role](to)
    return new SchemaAST.Link(isNullish(to) ? withPrecheck(part, nullIfSame(ast, encoding)) : part, transformation)
  })
  const body = withStructureChecks(withChanges(ast, { encoding: undefined }), "converted")
  const mayBeOption = SchemaAST.isDeclaration(ast) && ast.typeParameters.length === 1
  const checks: SchemaAST.Checks | undefined = mayBeOption ? [someCheck(ast), ...(body.checks ?? [])] : body.checks
  return withChanges(body, { checks, encoding: [first!, ...rest], context })
}

/** Rejects a `Some` that is stored like `None`, as `Option.some(null)` is under `OptionFromNullOr(NullOr(...))`. */
const someCheck = (ast: AST): SchemaAST.Check<unknown> => {
  // Some of these schemas store `None` by omitting the property, so they need a struct around them.
  const struct = Schema.Struct({ option: Schema.make<Codec>(ast) })
  const [write, read] = [SchemaParser.encodeUnknownResult(struct), SchemaParser.decodeUnknownResult(struct)]
  return Schema.makeFilter((option) => {
    if (!Option.isOption(option) || Option.isNone(option)) return undefined
    if (Predicate.isNotNullish(option.value) && !Option.isOption(option.value)) return undefined
    const copy = Result.getOrUndefined(Result.flatMap(write({ option }), read))?.option
    return Option.isOption(copy) && Option.isNone(copy)
      ? "The schema would read this `Some` back as `None`: use `Schema.Option`, which stores them differently"
      : undefined
  })
}

const isUnknownAsJson = (ast: AST): boolean =>
  SchemaAST.isUnknown(ast) &&
  ast.encoding?.length === 1 &&
  ast.encoding[0].transformation === Schema.toCodecJson(Schema.Unknown).ast.encoding?.[0].transformation

const mayConvert = (ast: AST): boolean =>
  SchemaAST.isSuspend(ast) || (ast.encoding !== undefined && !isUnknownAsJson(ast))

/**
 * Encodes `undefined` as `null` if the schema's transformation decodes both to the same value, as `OptionFromNullishOr`
 * does.
 */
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

const withStructureChecks = (ast: AST, role: Role): AST => {
  const inner = checked[role === "converted" ? role : "value"]
  if (isUntyped(ast)) {
    if (role === "converted") return ast
    const takesDates = SchemaAST.isAny(ast) && ast.checks === undefined && role !== "exact"
    return withPrecheck(ast, (value) =>
      value === undefined && role === "optional" ? omitted : failOnLoss(findJsonLoss(value, takesDates), value)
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
      // An `undefined` record value may be omitted, unless a transformation produced it.
      const entry = (type: AST): AST =>
        role !== "converted" && !mayConvert(type) ? checked.optional(type) : inner(type)
      const object = withChanges(ast, {
        propertySignatures: ast.propertySignatures.map((signature) =>
          withChanges(signature, { type: property(signature.type) })
        ),
        indexSignatures: ast.indexSignatures.map((signature) => withChanges(signature, { type: entry(signature.type) }))
      })
      return ast.indexSignatures.length === 0 ? object : withPrecheck(object, recordCheck(ast))
    }
    case "Union": {
      const union = withChanges(ast, { types: ast.types.map(inner) })
      if (!mayOverlap(ast.types)) return union
      const lossIn = unionLoss(ast.types, role !== "converted")
      const mayOmit = role === "optional" && hasMember(ast, SchemaAST.isUndefined)
      const isOnlyNull = overlapsOnlyInNull(ast.types)
      // A worker rejects such a schema (see `nullishFields.ts`), but an earlier version in a migration may have one. It
      // decodes both `null` and `undefined` as whichever it lists first.
      if (isOnlyNull && role === "value" && isNullish(ast)) return union
      return withPrecheck(union, (value) => {
        const loss = isOnlyNull && Predicate.isNotNullish(value) ? undefined : lossIn(value)
        // Omit the property, because `optional(NullOr(...))` would read a stored `undefined` back as `null`.
        return value === undefined && mayOmit && loss !== undefined ? omitted : failOnLoss(loss, value)
      })
    }
    default:
      return ast
  }
}

/** Whether the schema node accepts any object and passes it through unchanged. */
const isUntyped = (ast: AST): boolean =>
  SchemaAST.isAny(ast) ||
  SchemaAST.isUnknown(ast) ||
  (SchemaAST.isObjects(ast) && ast.propertySignatures.length + ast.indexSignatures.length === 0)

const hasMember = (ast: AST, isMember: (ast: AST) => boolean): boolean =>
  isMember(ast) || (SchemaAST.isUnion(ast) && ast.types.some((type) => hasMember(type, isMember)))

const isNullish = (ast: AST): boolean => hasMember(ast, SchemaAST.isUndefined) && hasMember(ast, SchemaAST.isNull)

/**
 * Inspects a value before it is encoded. Returns the value to encode instead, or fails with the data that would be
 * lost.
 */
type Check = (value: unknown) => Result.Result<unknown, DataLoss>

/** A `Check` returns this to have the property left out of the JSON. */
const omitted: Result.Result<unknown, DataLoss> = Result.succeed(undefined)

const failOnLoss = (loss: DataLoss | undefined, value: unknown): Result.Result<unknown, DataLoss> =>
  loss === undefined ? Result.succeed(value) : Result.fail(loss)

const withPrecheck = (ast: AST, check: Check): AST => {
  const part = Schema.make<Codec>(withChanges(ast, { context: undefined }))
  const declared = Schema.declareConstructor<unknown>()([part], ([flipped]) => {
    // Effect encodes a value by decoding it with the flipped schema.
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

/** Detects the data that a record schema would drop: inherited properties, and keys that fail the key schema. */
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

/**
 * A union encodes with the first member that matches the value, and decodes with the first that matches the JSON. The
 * returned function detects when either choice loses data.
 */
const unionLoss = (types: ReadonlyArray<AST>, isJson: boolean): ((value: unknown) => DataLoss | undefined) => {
  const members = types
    .map((type) => Schema.make<Codec>(type))
    .map((member) => ({
      write: SchemaParser.encodeUnknownResult(member),
      read: SchemaParser.decodeUnknownResult(member),
      type: SchemaAST.toType(member.ast)
    }))
  return (value) => {
    const [first, ...later] = members.flatMap((member) => {
      const json = member.write(value)
      // Skip a member whose output is not valid JSON, such as `Any` given a Map. The real encoder rejects that output
      // too, and tries the next member.
      const isWritten = Result.isSuccess(json) && !(isJson && findJsonLoss(json.success))
      return isWritten ? [{ member, json: json.success }] : []
    })
    if (first === undefined) return undefined
    const path = later.map(({ json }) => findDroppedPath(first.json, json, value)).find(Predicate.isNotUndefined)
    if (path !== undefined) return droppedPropertyLoss(path)
    const lostPath = findLostField(first.member, first.json, members, value)
    if (lostPath !== undefined) return { message: invalidFieldMessage, path: lostPath }
    const earlier = members.slice(0, members.indexOf(first.member))
    const misread = earlier.map(({ read }) => read(first.json)).find(Result.isSuccess)
    const intended = misread && first.member.read(first.json)
    if (misread === undefined || intended === undefined || Result.isFailure(intended)) return undefined
    return isSame(intended.success, misread.success) ? undefined : misreadLoss
  }
}

interface Member {
  readonly type: AST
  readonly read: (json: unknown) => Result.Result<unknown, unknown>
}

const invalidFieldMessage =
  "The union would drop this property, because the value does not match the member that declares it: correct the value, leave the property out, or give the members tags"

/**
 * Finds a field that is lost because its member rejected the value, and a smaller member accepted it. For example,
 * `{ charge, cents: 333.33 }` fails `{ charge, cents: Int }`, and would be stored as `{ charge }`: a full refund.
 */
const findLostField = (
  chosen: Member,
  json: unknown,
  members: ReadonlyArray<Member>,
  value: unknown
): DataLoss["path"] | undefined => {
  const missingIn = (copy: unknown) =>
    members
      .map((member) => (member === chosen ? undefined : findMissingField(member.type, value, copy)))
      .find(Predicate.isNotUndefined)
  // A transformation may store a field under another name, so only the decoded copy proves a loss.
  return missingIn(json) && Result.getOrUndefined(Result.map(chosen.read(json), missingIn))
}

/** Returns the path of a field that `type` declares and `value` has, but `copy` lacks. */
const findMissingField = (type: AST, value: unknown, copy: unknown): DataLoss["path"] | undefined => {
  if (value === copy || !Predicate.isObjectKeyword(value) || !Predicate.isObjectKeyword(copy)) return undefined
  for (const alternative of alternativesOf(type))
    for (const [key, fieldType] of declaredFields(alternative, value, copy)) {
      const field: unknown = Reflect.get(value, key)
      if (field === undefined) continue
      const path = key in copy ? findMissingField(fieldType, field, Reflect.get(copy, key)) : []
      if (path !== undefined) return [key, ...path]
    }
  return undefined
}

/** Returns no fields if a literal field, such as `kind: "card"`, shows that the value is not meant for this type. */
const declaredFields = (type: AST, value: object, copy: object): ReadonlyArray<readonly [key: string, type: AST]> => {
  if (SchemaAST.isArrays(type) && Array.isArray(value))
    return value.flatMap((_, index) => {
      const item = type.elements[index] ?? type.rest[0]
      return item === undefined ? [] : [[String(index), item] as const]
    })
  if (!SchemaAST.isObjects(type) || Array.isArray(value)) return []
  const { indexSignatures, propertySignatures } = type
  if (propertySignatures.some(({ name, type }) => isOtherLiteral(type, Reflect.get(value, name)))) return []
  // A record declares no particular key, but the structs inside it declare theirs.
  const keys = Object.keys(value).filter((key) => key in copy)
  const entries = indexSignatures.flatMap(({ type }) => keys.map((key) => [key, type] as const))
  return [...propertySignatures.map(({ name, type }) => [String(name), type] as const), ...entries]
}

const isOtherLiteral = (type: AST, value: unknown): boolean => {
  if (value === undefined && SchemaAST.isOptional(type)) return false
  const literals = alternativesOf(type).filter((node) => !SchemaAST.isUndefined(node))
  return (
    literals.length > 0 &&
    literals.every((node) =>
      SchemaAST.isLiteral(node)
        ? node.literal !== value
        : SchemaAST.isEnum(node) && node.enums.every(([, member]) => member !== value)
    )
  )
}

const isSame = (intended: unknown, read: unknown): boolean =>
  findDataLoss(intended, read, new Set()) === undefined && classOf(intended) === classOf(read)

const classOf = (value: unknown): unknown => (Predicate.isObject(value) ? localPrototypeOf(value) : undefined)

const misreadLoss: DataLoss = {
  message:
    "The stored value would be decoded as an earlier member of the union: give the members tags, or pass `null` instead of `undefined`",
  path: []
}

/**
 * Returns the path of a property that `other` has but `first` has lost. Both are encodings of `value`, by different
 * members of a union.
 */
const findDroppedPath = (first: unknown, other: unknown, value: unknown): DataLoss["path"] | undefined => {
  if (first === other || ![first, other, value].every(Predicate.isObjectKeyword)) return undefined
  for (const [key, part] of Object.entries(Object(other))) {
    const original = Reflect.get(Object(value), key)
    if (original === undefined) continue
    const path = key in Object(first) ? findDroppedPath(Reflect.get(Object(first), key), part, original) : []
    if (path !== undefined) return [key, ...path]
  }
  return undefined
}

/** Whether two members of a union might produce the same JSON, or accept the same object. */
const mayOverlap = (types: ReadonlyArray<AST>): boolean => {
  const members = types.map((type) => alternativesOf(SchemaAST.toEncoded(type)))
  return members.some((alternatives, index) =>
    members
      .slice(0, index)
      .some((others) => alternatives.some((left) => others.some((right) => !areDisjoint(left, right))))
  )
}

/**
 * Whether `null` and `undefined` are the only values that the union could confuse, as in `optional(NullOr(...))` or
 * `optional(Unknown)`.
 */
const overlapsOnlyInNull = (types: ReadonlyArray<AST>): boolean => {
  const flat = (type: AST): ReadonlyArray<AST> =>
    SchemaAST.isUnion(type) && type.encoding === undefined ? type.types.flatMap(flat) : [type]
  const others = types.flatMap(flat).filter((type) => !SchemaAST.isNull(type) && !SchemaAST.isUndefined(type))
  return !mayOverlap(others) && !others.some((type) => alternativesOf(SchemaAST.toEncoded(type)).some(SchemaAST.isNull))
}

const alternativesOf = Function.memoize((ast: AST): ReadonlyArray<AST> => {
  const all = new Set([ast])
  for (const node of all) {
    if (SchemaAST.isSuspend(node)) all.add(node.thunk())
    if (SchemaAST.isUnion(node)) for (const type of node.types) all.add(type)
  }
  return [...all].filter((node) => !SchemaAST.isSuspend(node) && !SchemaAST.isUnion(node))
})

const areDisjoint = (left: AST, right: AST): boolean => {
  if (SchemaAST.isLiteral(left) && SchemaAST.isLiteral(right)) return left.literal !== right.literal
  if (SchemaAST.isObjects(left) && SchemaAST.isObjects(right))
    return left.propertySignatures.some(({ name, type }) => {
      const counterpart = right.propertySignatures.find((property) => property.name === name)?.type
      return counterpart !== undefined && isTag(type) && isTag(counterpart) && areDisjoint(type, counterpart)
    })
  const kinds = [jsonTypeOf(left), jsonTypeOf(right)]
  return !kinds.includes(undefined) && kinds[0] !== kinds[1]
}

const isTag = (ast: AST): boolean => SchemaAST.isLiteral(ast) && !SchemaAST.isOptional(ast)

/** Returns the JSON type that a schema node encodes to, or `undefined` if there could be several. */
const jsonTypeOf = (ast: AST): string | undefined => {
  if (SchemaAST.isLiteral(ast)) return typeof ast.literal
  const isOneKind = /^(String|Number|Boolean|Null|Undefined|Arrays|Objects)$/.test(ast._tag) && !isUntyped(ast)
  return isOneKind ? ast._tag.toLowerCase() : undefined
}
