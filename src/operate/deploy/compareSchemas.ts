/**
 * Compares the structure of two schemas to decide whether the new one (`now`) can read every value that was stored with
 * the old one (`before`).
 *
 * The comparison is conservative. Wherever it cannot prove compatibility, it returns a narrowed version of the old
 * schema, from which the caller generates sample values to test.
 */
import { Predicate, Schema, SchemaAST, SchemaRepresentation } from "effect"

type AST = SchemaAST.AST

/** A part of the old schema that allows values which the new schema might reject. */
export interface PossibleIncompatibility {
  /** How deeply the mismatch is nested in objects and arrays. The top level is 0. */
  readonly depth: number
  /**
   * The old schema, narrowed as far as possible to the values that the new schema might reject. Samples generated from
   * it are likely to expose the problem.
   */
  readonly narrowed: AST
}

/**
 * Returns the parts of the old schema whose values the new schema might reject. If there are none, every stored value
 * is readable.
 */
export const compareSchemas = (before: AST, now: AST): ReadonlyArray<PossibleIncompatibility> =>
  new Comparison().compare(before, now, 0)

/**
 * Identifies the checks that random strings rarely pass, so that `ruledSamples.ts` must suggest some. They stand for a
 * pattern from the published file's table, or for the strings that a new pattern rejects.
 */
export const ruleCheckId = "sluice/rule"

class Comparison {
  /**
   * The pairs of schemas currently being compared. Tracking them stops the recursion for schemas that refer to
   * themselves.
   */
  private readonly inProgress = new Map<AST, Set<AST>>()

  /**
   * Compares two schemas. Pass `isChecked` if the refinements of `now` have already been compared, so that they are not
   * reported twice.
   */
  compare(before: AST, now: AST, depth: number, isChecked = false): ReadonlyArray<PossibleIncompatibility> {
    const partners = this.inProgress.get(before) ?? new Set()
    if (before === now || partners.has(now)) return []
    this.inProgress.set(before, partners.add(now))
    const incompatibilities = this.compareByKind(before, now, depth, isChecked)
    partners.delete(now)
    return incompatibilities
  }

  private compareByKind(
    before: AST,
    now: AST,
    depth: number,
    isChecked: boolean
  ): ReadonlyArray<PossibleIncompatibility> {
    if (SchemaAST.isSuspend(before)) return this.compare(before.thunk(), now, depth)
    if (SchemaAST.isSuspend(now)) return this.compare(before, now.thunk(), depth)
    // A `oneOf` union rejects a value that matches several members, so even making a member more lenient can cause
    // rejections. We therefore require identical members.
    if (SchemaAST.isUnion(now) && now.options?.mode === "oneOf") {
      const members = SchemaAST.isUnion(before) && before.options?.mode === "oneOf" ? before.types : []
      const isSame =
        members.length === now.types.length &&
        members.every(
          (had, n) =>
            [...this.compare(had, now.types[n]!, depth), ...this.compare(now.types[n]!, had, depth)].length === 0
        )
      return isSame ? this.compareChecks(before, now, depth) : [{ depth, narrowed: before }]
    }
    const isChoice = [before, now].some((ast) => SchemaAST.isUnion(ast) && ast.encoding === undefined)
    if (!isChoice && (now.encoding !== undefined || before.encoding !== undefined)) {
      return this.compareEncodings(before, now, depth)
    }
    if (SchemaAST.isUnion(before) && before.checks === undefined) {
      return before.types.flatMap((type) => this.compare(type, now, depth, isChecked))
    }
    const checkMismatches = isChecked ? [] : this.compareChecks(before, now, depth)
    if (SchemaAST.isUnion(before)) {
      return [...checkMismatches, ...before.types.flatMap((type) => this.compare(type, now, depth, true))]
    }
    if (SchemaAST.isUnknown(now) || SchemaAST.isAny(now)) return checkMismatches
    if (SchemaAST.isUnion(now)) return [...checkMismatches, ...this.compareWithUnion(before, now.types, depth)]
    if (SchemaAST.isLiteral(before)) return literalFits(before, now) ? [] : [{ depth, narrowed: before }]
    if (SchemaAST.isTemplateLiteral(before) && SchemaAST.isString(now)) return checkMismatches
    if (before._tag !== now._tag) return [{ depth, narrowed: before }]
    return [...checkMismatches, ...this.compareContents(before, now, depth)]
  }

  private compareChecks(before: AST, now: AST, depth: number): ReadonlyArray<PossibleIncompatibility> {
    return newChecks(before, now).map((check) => ({ depth, narrowed: narrowToRejected(check, before) }))
  }

  /**
   * Compares schemas that transform their values. If both use the same transformations, it is enough to compare their
   * encoded sides.
   */
  private compareEncodings(before: AST, now: AST, depth: number): ReadonlyArray<PossibleIncompatibility> {
    const [had = [], has = []] = [before.encoding, now.encoding]
    const isSame = had.length === has.length && has.every((link, n) => link.transformation === had[n]!.transformation)
    const last = had.at(-1)
    // Only the old schema has a transformation. The new schema reads the stored JSON as it is, so compare it with the
    // old schema's encoded side.
    if (last !== undefined && has.length === 0) return this.attributeTo(before, this.compare(last.to, now, depth))
    if (!isSame || before._tag !== now._tag) return [{ depth, narrowed: before }]
    return [
      ...this.compareChecks(before, now, depth),
      ...has.flatMap((link, n) => this.compare(had[n]!.to, link.to, depth))
    ]
  }

  /**
   * The old schema is compatible with a new union if it is compatible with any member. If no member is compatible,
   * returns the mismatches of the most similar member.
   */
  private compareWithUnion(
    before: AST,
    types: ReadonlyArray<AST>,
    depth: number
  ): ReadonlyArray<PossibleIncompatibility> {
    const results = types.map((type) => ({ type, incompatibilities: this.compare(before, type, depth) }))
    if (results.some(({ incompatibilities }) => incompatibilities.length === 0)) return []
    const sameKind = results.filter(({ type }) => type._tag === before._tag && !SchemaAST.isLiteral(type))
    const shallowest = (incompatibilities: ReadonlyArray<PossibleIncompatibility>) =>
      Math.min(...incompatibilities.map(({ depth }) => depth))
    const [closest] = sameKind.toSorted((a, b) => shallowest(b.incompatibilities) - shallowest(a.incompatibilities))
    return closest?.incompatibilities ?? [{ depth, narrowed: before }]
  }

  /** Compares the contents of two schemas of the same kind, such as the properties of two structs. */
  private compareContents(before: AST, now: AST, depth: number): ReadonlyArray<PossibleIncompatibility> {
    if (SchemaAST.isObjects(before) && SchemaAST.isObjects(now)) return this.compareObjects(before, now, depth + 1)
    if (SchemaAST.isArrays(before) && SchemaAST.isArrays(now)) return this.compareArrays(before, now, depth + 1)
    if (SchemaAST.isDeclaration(before) && SchemaAST.isDeclaration(now)) {
      const id = declarationId(now)
      if (id === undefined || id !== declarationId(before)) {
        return haveSameStructure(before, now) ? [] : [{ depth, narrowed: before }]
      }
      return now.typeParameters.flatMap((type, n) => this.compare(before.typeParameters[n]!, type, depth + 1))
    }
    const isNamed = SchemaAST.isEnum(now) || SchemaAST.isTemplateLiteral(now) || SchemaAST.isUniqueSymbol(now)
    return isNamed && !haveSameStructure(before, now) ? [{ depth, narrowed: before }] : []
  }

  private compareObjects(
    before: SchemaAST.Objects,
    now: SchemaAST.Objects,
    depth: number
  ): ReadonlyArray<PossibleIncompatibility> {
    const { indexSignatures, propertySignatures } = before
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
    const nestInProperty = (
      name: PropertyKey,
      incompatibilities: ReadonlyArray<PossibleIncompatibility>
    ): ReadonlyArray<PossibleIncompatibility> =>
      incompatibilities.map((incompatibility) => ({
        ...incompatibility,
        narrowed: withProperty(name, incompatibility.narrowed)
      }))
    return [
      ...now.propertySignatures.flatMap(({ name, type }): ReadonlyArray<PossibleIncompatibility> => {
        const had = propertySignatures.find((property) => property.name === name)
        if (had !== undefined) {
          const isMissing = mayBeMissing(had.type) && !mayBeMissing(type)
          return [
            ...(isMissing ? [{ depth, narrowed: withProperty(name) }] : []),
            ...nestInProperty(name, this.compare(had.type, type, depth))
          ]
        }
        if (!mayBeMissing(type)) return [{ depth, narrowed: before }]
        // The property is new and optional. But if the old schema was a record, stored values may already have a key
        // with the property's name.
        return indexSignatures.flatMap((index) => this.attributeTo(before, this.compare(index.type, type, depth)))
      }),
      ...now.indexSignatures.flatMap(({ parameter, type }) => [
        ...indexSignatures.flatMap((index) =>
          this.attributeTo(before, this.compare(index.parameter, parameter, depth))
        ),
        ...indexSignatures.flatMap((index) => this.attributeTo(before, this.compare(index.type, type, depth))),
        ...propertySignatures
          .filter(({ name }) => !now.propertySignatures.some((property) => property.name === name))
          .flatMap((had) => nestInProperty(had.name, this.compare(had.type, type, depth)))
      ])
    ]
  }

  private compareArrays(
    before: SchemaAST.Arrays,
    now: SchemaAST.Arrays,
    depth: number
  ): ReadonlyArray<PossibleIncompatibility> {
    const hadMore = before.rest.length > 0 || before.elements.length > now.elements.length
    if (now.rest.length === 0 && hadMore) return [{ depth, narrowed: before }]
    if (now.rest.length > 1) {
      const [had, has] = [
        [...before.elements, ...before.rest],
        [...now.elements, ...now.rest]
      ]
      if (before.rest.length !== now.rest.length || had.length !== has.length) return [{ depth, narrowed: before }]
      return has.flatMap((type, n) => this.attributeTo(before, this.compare(had[n]!, type, depth)))
    }
    const [rest] = now.rest
    return [
      ...now.elements.flatMap((type, n) => {
        const had = before.elements[n]
        if ((had === undefined || mayBeMissing(had)) && !mayBeMissing(type)) return [{ depth, narrowed: before }]
        const oldTypes = had === undefined ? before.rest : [had]
        return oldTypes.flatMap((had) => this.attributeTo(before, this.compare(had, type, depth)))
      }),
      ...(rest === undefined
        ? []
        : [...before.elements.slice(now.elements.length), ...before.rest].flatMap((type) =>
            this.compare(type, rest, depth).map((incompatibility) => ({
              ...incompatibility,
              // Make every sample array start with an element that the new schema might reject.
              narrowed: new SchemaAST.Arrays(false, [incompatibility.narrowed], before.rest, undefined, before.checks)
            }))
          ))
    ]
  }

  /**
   * Makes each mismatch generate its samples from `narrowed`. Callers pass the whole enclosing schema if they cannot
   * build a schema for just the failing values.
   */
  private attributeTo(
    narrowed: AST,
    incompatibilities: ReadonlyArray<PossibleIncompatibility>
  ): ReadonlyArray<PossibleIncompatibility> {
    return incompatibilities.map((incompatibility) => ({ ...incompatibility, narrowed }))
  }
}

const mayBeMissing = (type: AST): boolean => SchemaAST.isOptional(SchemaAST.toEncoded(type))

const literalFits = (before: SchemaAST.Literal, now: AST): boolean =>
  Schema.is(Schema.make<Schema.Schema<unknown>>(SchemaAST.toType(now)))(before.literal)

/** Returns the refinements of the new schema that the old schema's refinements do not already guarantee. */
const newChecks = (before: AST, now: AST): ReadonlyArray<SchemaAST.Filter<never>> => {
  const had = flattenChecks(before.checks)
  const has = flattenChecks(now.checks)
  const customChecks = (checks: ReadonlyArray<SchemaAST.Filter<never>>) =>
    checks.filter((check) => describeBuiltIn(check) === undefined)
  // Custom checks are opaque functions that cannot be compared, so we only notice when there are more of them than
  // before.
  const hasNewCustomCheck = customChecks(has).length > customChecks(had).length
  return has.filter((check) =>
    describeBuiltIn(check) === undefined ? hasNewCustomCheck : !had.some((oldCheck) => implies(oldCheck, check))
  )
}

const flattenChecks = (checks: SchemaAST.Checks | undefined): ReadonlyArray<SchemaAST.Filter<never>> =>
  (checks ?? []).flatMap(
    (check): ReadonlyArray<SchemaAST.Filter<never>> =>
      check._tag === "FilterGroup" ? flattenChecks(check.checks) : [check as SchemaAST.Filter<never>]
  )

/** Effect's description of a built-in check or type: its id, such as `effect/schema/isMaxLength`, and its arguments. */
interface BuiltInDescription {
  readonly id: string
  readonly payload: Readonly<Record<string, unknown>> | null
  readonly schemas?: ReadonlyArray<AST>
}

const describeBuiltIn = ({ annotations }: { readonly annotations?: unknown }): BuiltInDescription | undefined =>
  Predicate.hasProperty(annotations, "representation") ? (annotations.representation as BuiltInDescription) : undefined

const declarationId = (declaration: SchemaAST.Declaration): string | undefined => {
  const description = describeBuiltIn(declaration)
  return description && JSON.stringify([description.id, description.payload])
}

/**
 * Whether every value that passes `oldCheck` also passes `newCheck`. For example, a maximum length of 10 implies one of
 * 20.
 */
const implies = (oldCheck: SchemaAST.Filter<never>, newCheck: SchemaAST.Filter<never>): boolean => {
  const [had, has] = [describeBuiltIn(oldCheck), describeBuiltIn(newCheck)]
  if (had === undefined || has === undefined) return false
  if (has.id === "effect/schema/isFinite" && had.id === "effect/schema/isInt") return true
  if (had.id !== has.id) return false
  if (has.schemas?.some((now, n) => compareSchemas(had.schemas![n]!, now).length > 0)) return false
  return Object.entries(has.payload ?? {}).every(([name, value]) => {
    const before = had.payload?.[name]
    if (typeof before !== "number" || typeof value !== "number") return JSON.stringify(before) === JSON.stringify(value)
    if (/^(exclusiveM|m)in/.test(name)) return before >= value
    return /^(exclusiveM|m)ax/.test(name) ? before <= value : before === value
  })
}

/**
 * Narrows the old schema to the values that a new check rejects. For a maximum length of 10, that means a minimum
 * length of 11. Returns the schema unchanged for checks that we do not know how to invert.
 */
const narrowToRejected = (check: SchemaAST.Filter<never>, before: AST): AST => {
  const { id, payload } = describeBuiltIn(check) ?? {}
  const numberArgument = (name: string) => payload?.[name] as number
  // The cast is safe because the inverted check applies to the same type of value as the original check.
  const withCheck = (invertedCheck: unknown) =>
    Schema.make<Schema.Schema<unknown>>(before).check(invertedCheck as SchemaAST.Check<unknown>).ast
  switch (id) {
    case "effect/schema/isMaxLength":
      return withCheck(Schema.isMinLength(numberArgument("maxLength") + 1))
    case "effect/schema/isMinLength":
      return withCheck(Schema.isMaxLength(numberArgument("minLength") - 1))
    case "effect/schema/isMaxCodePoints":
      return withCheck(Schema.isMinCodePoints(numberArgument("maxCodePoints") + 1))
    case "effect/schema/isInt":
      return Schema.Literal(0.5).ast
    case "effect/schema/isGreaterThanOrEqualTo":
      return withCheck(Schema.isLessThan(numberArgument("minimum")))
    case "effect/schema/isLessThanOrEqualTo":
      return withCheck(Schema.isGreaterThan(numberArgument("maximum")))
    case "effect/schema/isPattern":
    case ruleCheckId: {
      if (id !== ruleCheckId && !SchemaAST.isString(before)) return before
      const passes = Schema.is(Schema.Unknown.check(check as SchemaAST.Check<unknown>))
      return withCheck(
        Schema.makeFilter((value) => !passes(value), { representation: { id: ruleCheckId, payload: null } })
      )
    }
    default:
      return before
  }
}

const descriptions = new WeakMap<AST, string>()

/**
 * Serializes a schema's structure so that two schemas can be compared as strings. Annotations are omitted, because they
 * only affect error messages.
 */
const describe = (ast: AST): string => {
  const cached = descriptions.get(ast)
  if (cached !== undefined) return cached
  const text = JSON.stringify(
    SchemaRepresentation.toRepresentation(ast, { referencePolicy: () => undefined }),
    (key, value) => {
      if (key === "annotations") return undefined
      return key === "checks"
        ? value.map((check: BuiltInDescription & { representation?: unknown }) => check.representation ?? "own")
        : value
    }
  )
  descriptions.set(ast, text)
  return text
}

const haveSameStructure = (before: AST, now: AST): boolean => describe(before) === describe(now)
