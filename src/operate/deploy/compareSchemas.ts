/** Compares two schemas by their structure: can the later schema read all values that were stored with the earlier one? */
import { Predicate, Schema, SchemaAST, SchemaRepresentation } from "effect"

type AST = SchemaAST.AST

/** Part of the earlier schema whose values may be unreadable. */
export interface Doubt {
  /** Depth of the part within the schema. */
  readonly depth: number
  /** Earlier schema, reduced to the values in doubt as far as its structure allows. */
  readonly narrowed: AST
}

/** Returns the parts of the earlier schema that the later one may not read. If there are none, the later schema reads all values. */
export const doubtsOf = (before: AST, now: AST): ReadonlyArray<Doubt> => new Comparison().compare(before, now, 0)

class Comparison {
  /** Pairs of schemas that are being compared. They end the recursion, because a schema may contain itself. */
  private readonly open = new Map<AST, Set<AST>>()

  /** Compares two schemas. `isChecked` says whether the checks of the later schema were already compared. */
  compare(before: AST, now: AST, depth: number, isChecked = false): ReadonlyArray<Doubt> {
    const open = this.open.get(before) ?? new Set()
    if (before === now || open.has(now)) return []
    this.open.set(before, open.add(now))
    const doubts = this.differing(before, now, depth, isChecked)
    open.delete(now)
    return doubts
  }

  private differing(before: AST, now: AST, depth: number, isChecked: boolean): ReadonlyArray<Doubt> {
    if (SchemaAST.isSuspend(before)) return this.compare(before.thunk(), now, depth)
    if (SchemaAST.isSuspend(now)) return this.compare(before, now.thunk(), depth)
    // A value that fits a second member is rejected.
    if (SchemaAST.isUnion(now) && now.options?.mode === "oneOf") {
      const members = SchemaAST.isUnion(before) && before.options?.mode === "oneOf" ? before.types : []
      const isSame =
        members.length === now.types.length &&
        members.every(
          (had, n) =>
            [...this.compare(had, now.types[n]!, depth), ...this.compare(now.types[n]!, had, depth)].length === 0
        )
      return isSame ? this.checks(before, now, depth) : [{ depth, narrowed: before }]
    }
    const isChoice = [before, now].some((ast) => SchemaAST.isUnion(ast) && ast.encoding === undefined)
    if (!isChoice && (now.encoding !== undefined || before.encoding !== undefined)) {
      return this.encodings(before, now, depth)
    }
    if (SchemaAST.isUnion(before) && before.checks === undefined) {
      return before.types.flatMap((type) => this.compare(type, now, depth, isChecked))
    }
    const refused = isChecked ? [] : this.checks(before, now, depth)
    if (SchemaAST.isUnion(before)) {
      return [...refused, ...before.types.flatMap((type) => this.compare(type, now, depth, true))]
    }
    if (SchemaAST.isUnknown(now) || SchemaAST.isAny(now)) return refused
    if (SchemaAST.isUnion(now)) return [...refused, ...this.members(before, now.types, depth)]
    if (SchemaAST.isLiteral(before)) return literalFits(before, now) ? [] : [{ depth, narrowed: before }]
    if (SchemaAST.isTemplateLiteral(before) && SchemaAST.isString(now)) return refused
    if (before._tag !== now._tag) return [{ depth, narrowed: before }]
    return [...refused, ...this.parts(before, now, depth)]
  }

  private checks(before: AST, now: AST, depth: number): ReadonlyArray<Doubt> {
    return newChecks(before, now).map((check) => ({ depth, narrowed: refusedBy(check, before) }))
  }

  /** Compares two schemas with conversion functions. If both have the same functions, the schemas of the encoded values decide. */
  private encodings(before: AST, now: AST, depth: number): ReadonlyArray<Doubt> {
    const [had = [], has = []] = [before.encoding, now.encoding]
    const isSame = had.length === has.length && has.every((link, n) => link.transformation === had[n]!.transformation)
    const last = had.at(-1)
    // The later schema reads the encoded values as they are.
    if (last !== undefined && has.length === 0) return this.whole(before, this.compare(last.to, now, depth))
    if (!isSame || before._tag !== now._tag) return [{ depth, narrowed: before }]
    return [...this.checks(before, now, depth), ...has.flatMap((link, n) => this.compare(had[n]!.to, link.to, depth))]
  }

  /** A value fits a union if it fits one of its members. If it fits none, the doubt is about the most similar member. */
  private members(before: AST, types: ReadonlyArray<AST>, depth: number): ReadonlyArray<Doubt> {
    const found = types.map((type) => ({ type, doubts: this.compare(before, type, depth) }))
    if (found.some(({ doubts }) => doubts.length === 0)) return []
    const alike = found.filter(({ type }) => type._tag === before._tag && !SchemaAST.isLiteral(type))
    const shallowest = (doubts: ReadonlyArray<Doubt>) => Math.min(...doubts.map(({ depth }) => depth))
    const [closest] = alike.toSorted((one, other) => shallowest(other.doubts) - shallowest(one.doubts))
    return closest?.doubts ?? [{ depth, narrowed: before }]
  }

  /** Compares the parts of two schemas of one kind. */
  private parts(before: AST, now: AST, depth: number): ReadonlyArray<Doubt> {
    if (SchemaAST.isObjects(before) && SchemaAST.isObjects(now)) return this.objects(before, now, depth + 1)
    if (SchemaAST.isArrays(before) && SchemaAST.isArrays(now)) return this.arrays(before, now, depth + 1)
    if (SchemaAST.isDeclaration(before) && SchemaAST.isDeclaration(now)) {
      const id = nameOf(now)
      if (id === undefined || id !== nameOf(before)) {
        return isDescribedAlike(before, now) ? [] : [{ depth, narrowed: before }]
      }
      return now.typeParameters.flatMap((type, n) => this.compare(before.typeParameters[n]!, type, depth + 1))
    }
    const isNamed = SchemaAST.isEnum(now) || SchemaAST.isTemplateLiteral(now) || SchemaAST.isUniqueSymbol(now)
    return isNamed && !isDescribedAlike(before, now) ? [{ depth, narrowed: before }] : []
  }

  private objects(before: SchemaAST.Objects, now: SchemaAST.Objects, depth: number): ReadonlyArray<Doubt> {
    const { indexSignatures, propertySignatures } = before
    /** Returns the earlier object with another schema for one property, or without this property. */
    const withProperty = (name: PropertyKey, type?: AST): AST =>
      new SchemaAST.Objects(
        propertySignatures.flatMap((property) => {
          if (property.name !== name) return [property]
          return type === undefined ? [] : [new SchemaAST.PropertySignature(name, type)]
        }),
        indexSignatures,
        undefined,
        before.checks
      )
    const within = (name: PropertyKey, doubts: ReadonlyArray<Doubt>): ReadonlyArray<Doubt> =>
      doubts.map((doubt) => ({ ...doubt, narrowed: withProperty(name, doubt.narrowed) }))
    return [
      ...now.propertySignatures.flatMap(({ name, type }): ReadonlyArray<Doubt> => {
        const had = propertySignatures.find((property) => property.name === name)
        if (had !== undefined) {
          const isMissing = mayBeMissing(had.type) && !mayBeMissing(type)
          return [
            ...(isMissing ? [{ depth, narrowed: withProperty(name) }] : []),
            ...within(name, this.compare(had.type, type, depth))
          ]
        }
        if (!mayBeMissing(type)) return [{ depth, narrowed: before }]
        // A record may contain a property of any name.
        return indexSignatures.flatMap((index) => this.whole(before, this.compare(index.type, type, depth)))
      }),
      ...now.indexSignatures.flatMap(({ parameter, type }) => [
        ...indexSignatures.flatMap((index) => this.whole(before, this.compare(index.parameter, parameter, depth))),
        ...indexSignatures.flatMap((index) => this.whole(before, this.compare(index.type, type, depth))),
        ...propertySignatures
          .filter(({ name }) => !now.propertySignatures.some((property) => property.name === name))
          .flatMap((had) => within(had.name, this.compare(had.type, type, depth)))
      ])
    ]
  }

  private arrays(before: SchemaAST.Arrays, now: SchemaAST.Arrays, depth: number): ReadonlyArray<Doubt> {
    const hadMore = before.rest.length > 0 || before.elements.length > now.elements.length
    if (now.rest.length === 0 && hadMore) return [{ depth, narrowed: before }]
    if (now.rest.length > 1) {
      const [had, has] = [
        [...before.elements, ...before.rest],
        [...now.elements, ...now.rest]
      ]
      if (before.rest.length !== now.rest.length || had.length !== has.length) return [{ depth, narrowed: before }]
      return has.flatMap((type, n) => this.whole(before, this.compare(had[n]!, type, depth)))
    }
    const [rest] = now.rest
    return [
      ...now.elements.flatMap((type, n) => {
        const had = before.elements[n]
        if ((had === undefined || mayBeMissing(had)) && !mayBeMissing(type)) return [{ depth, narrowed: before }]
        const there = had === undefined ? before.rest : [had]
        return there.flatMap((had) => this.whole(before, this.compare(had, type, depth)))
      }),
      ...(rest === undefined
        ? []
        : [...before.elements.slice(now.elements.length), ...before.rest].flatMap((type) =>
            this.compare(type, rest, depth).map((doubt) => ({
              ...doubt,
              // In the narrowed schema, the first item is always a value in doubt.
              narrowed: new SchemaAST.Arrays(false, [doubt.narrowed], before.rest, undefined, before.checks)
            }))
          ))
    ]
  }

  /** Returns doubts about a part for which no narrower schema can be made. */
  private whole(narrowed: AST, doubts: ReadonlyArray<Doubt>): ReadonlyArray<Doubt> {
    return doubts.map((doubt) => ({ ...doubt, narrowed }))
  }
}

const mayBeMissing = (type: AST): boolean => SchemaAST.isOptional(SchemaAST.toEncoded(type))

const literalFits = (before: SchemaAST.Literal, now: AST): boolean =>
  Schema.is(Schema.make<Schema.Schema<unknown>>(SchemaAST.toType(now)))(before.literal)

/** Returns the checks of the later schema that the earlier one does not imply. */
const newChecks = (before: AST, now: AST): ReadonlyArray<SchemaAST.Filter<never>> => {
  const had = flat(before.checks)
  const has = flat(now.checks)
  const own = (checks: ReadonlyArray<SchemaAST.Filter<never>>) => checks.filter((check) => limitOf(check) === undefined)
  // Functions of the program cannot be compared. Only their number shows a difference.
  const hasNewOwn = own(has).length > own(had).length
  return has.filter((check) => (limitOf(check) === undefined ? hasNewOwn : !had.some((other) => implies(other, check))))
}

const flat = (checks: SchemaAST.Checks | undefined): ReadonlyArray<SchemaAST.Filter<never>> =>
  (checks ?? []).flatMap(
    (check): ReadonlyArray<SchemaAST.Filter<never>> =>
      check._tag === "FilterGroup" ? flat(check.checks) : [check as SchemaAST.Filter<never>]
  )

/** Check that Effect has a name for, with its arguments. */
interface Limit {
  readonly id: string
  readonly payload: Readonly<Record<string, unknown>> | null
  readonly schemas?: ReadonlyArray<AST>
}

const limitOf = ({ annotations }: { readonly annotations?: unknown }): Limit | undefined =>
  Predicate.hasProperty(annotations, "representation") ? (annotations.representation as Limit) : undefined

const nameOf = (declaration: SchemaAST.Declaration): string | undefined => {
  const limit = limitOf(declaration)
  return limit && JSON.stringify([limit.id, limit.payload])
}

/** Returns whether all values that pass one check also pass another. */
const implies = (one: SchemaAST.Filter<never>, other: SchemaAST.Filter<never>): boolean => {
  const [had, has] = [limitOf(one), limitOf(other)]
  if (had === undefined || has === undefined) return false
  if (has.id === "effect/schema/isFinite" && had.id === "effect/schema/isInt") return true
  if (had.id !== has.id) return false
  if (has.schemas?.some((now, n) => doubtsOf(had.schemas![n]!, now).length > 0)) return false
  return Object.entries(has.payload ?? {}).every(([name, value]) => {
    const before = had.payload?.[name]
    if (typeof before !== "number" || typeof value !== "number") return JSON.stringify(before) === JSON.stringify(value)
    if (/^(exclusiveM|m)in/.test(name)) return before >= value
    return /^(exclusiveM|m)ax/.test(name) ? before <= value : before === value
  })
}

/**
 * Returns the earlier schema, reduced to the values that a check rejects. This needs a known name of the check; otherwise the schema stays
 * as it is.
 */
const refusedBy = (check: SchemaAST.Filter<never>, before: AST): AST => {
  const { id, payload } = limitOf(check) ?? {}
  const number = (name: string) => payload?.[name] as number
  // A schema has a check only if the check applies to its kind of values.
  const having = (refused: unknown) =>
    Schema.make<Schema.Schema<unknown>>(before).check(refused as SchemaAST.Check<unknown>).ast
  switch (id) {
    case "effect/schema/isMaxLength":
      return having(Schema.isMinLength(number("maxLength") + 1))
    case "effect/schema/isMinLength":
      return having(Schema.isMaxLength(number("minLength") - 1))
    case "effect/schema/isInt":
      return Schema.Literal(0.5).ast
    case "effect/schema/isGreaterThanOrEqualTo":
      return having(Schema.isLessThan(number("minimum")))
    case "effect/schema/isLessThanOrEqualTo":
      return having(Schema.isGreaterThan(number("maximum")))
    default:
      return before
  }
}

const descriptions = new WeakMap<AST, string>()

/** Describes the stored form of a schema as text, without its annotations for errors. */
const describe = (ast: AST): string => {
  const known = descriptions.get(ast)
  if (known !== undefined) return known
  const text = JSON.stringify(
    SchemaRepresentation.toRepresentation(ast, { referencePolicy: () => undefined }),
    (key, value) => {
      if (key === "annotations") return undefined
      return key === "checks"
        ? value.map((check: Limit & { representation?: unknown }) => check.representation ?? "own")
        : value
    }
  )
  descriptions.set(ast, text)
  return text
}

const isDescribedAlike = (before: AST, now: AST): boolean => describe(before) === describe(now)
