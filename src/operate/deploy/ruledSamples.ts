/**
 * Puts the recorded patterns back into a published schema, for the check's own use. Without them, the check would make
 * up values such as `{"id":""}` that the old code never stored, and blame a correct migration for rejecting them.
 */
import { Array, Equal, Predicate, Schema, SchemaAST } from "effect"
import { withChanges } from "../../core/base/withChanges.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { placeholderCheck } from "../../durable/versions/schemaPlaceholders.ts"
import { astOf } from "./astOf.ts"
import { ruleCheckId } from "./compareSchemas.ts"
import { mapFields } from "./fieldPaths.ts"
import {
  type FieldRules,
  functionsIn,
  isStringRule,
  redefinedFormats,
  type StringRule,
  stringRulesIn
} from "./fieldRules.ts"
import { generateSamples } from "./sampleValues.ts"
import { makeTest, patternOf, suggestStrings } from "./stringRules.ts"

type AST = SchemaAST.AST
type Check = SchemaAST.Checks[number]

/**
 * Returns a schema's AST with a check for each string rule. If Zod has since redefined a named format, as `newRules`
 * shows, the old strings are assumed to pass both definitions.
 */
export const withRules = (schema: PayloadSchema, rules: FieldRules = {}, newRules: FieldRules = {}): AST => {
  if (stringRulesIn(rules).length === 0) return astOf(schema)
  const twins = new Map(redefinedFormats(stringRulesIn(rules), stringRulesIn(newRules)))
  const rulesAt = (path: string) => (rules[path] ?? []).filter(isStringRule)
  const checksFor = (ast: AST, rule: StringRule): ReadonlyArray<Check> => {
    const twin = Array.fromNullishOr(twins.get(rule))
    // The published schemas have always had the patterns of a few formats, such as `email`.
    const published = ast.checks?.map(descriptionOf).find((check) => check?.payload?.source === patternOf(rule)?.source)
    if (published?.id !== "effect/schema/isPattern") return [rule, ...twin].map(toCheck)
    return twin.map((now) => Schema.isPattern(new RegExp(patternOf(now)!.source, String(published.payload?.flags))))
  }
  // The published copy gets a placeholder only if samples of it can be generated, which depends on the formats' patterns.
  const mayLackPlaceholder = twins.size > 0 && Equal.equals(functionsIn(rules), functionsIn(newRules))
  const root = mayLackPlaceholder
    ? Schema.make<Schema.Schema<unknown>>(astOf(schema)).check(placeholderCheck()).ast
    : astOf(schema)
  return mapFields(root, (ast, path) => {
    const added = SchemaAST.isString(ast)
      ? rulesAt(path).flatMap((rule) => checksFor(ast, rule))
      : SchemaAST.isObjects(ast)
        ? rulesAt(`${path}{}`).map(toCheck)
        : []
    return Array.isArrayNonEmpty(added) ? withChanges(ast, { checks: Array.appendAll(ast.checks ?? [], added) }) : ast
  })
}

/** On a record, the check applies to the keys. */
const toCheck = (rule: StringRule): Check => {
  const test = makeTest(rule)
  return Schema.makeFilter((value) => (Predicate.isObject(value) ? Object.keys(value) : [String(value)]).every(test), {
    representation: { id: ruleCheckId, payload: { rule: JSON.stringify(rule) } }
  })
}

interface CheckDescription {
  readonly id: string
  readonly payload: Readonly<Record<string, unknown>> | null
}

const descriptionOf = ({ annotations }: Check): CheckDescription | undefined =>
  // The cast is safe because the payload of every check is an object or `null`.
  annotations?.representation as CheckDescription | undefined

export const matches = (ast: AST, text: string): boolean =>
  Schema.is(Schema.make<Schema.Schema<unknown>>(ast))(JSON.parse(text))

/** Like `generateSamples`, for sources that come from `ruled`, which is the result of `withRules` for the schema. */
export const generateRuledSamples = (
  schema: PayloadSchema,
  ruled: AST,
  sources: ReadonlyArray<AST>
): ReadonlyArray<string> => {
  const generable = sources.map(withSuggestedStrings)
  const samples = generateSamples(schema, generable)
  return ruled === astOf(schema) ? samples : samples.filter((text) => matches(ruled, text))
}

/** Returns values that the old code could have stored. Ignores the rules if no value that passes them is found. */
export const samplesOf = (schema: PayloadSchema, rules: FieldRules | undefined): ReadonlyArray<string> => {
  const ruled = withRules(schema, rules)
  const samples = generateRuledSamples(schema, ruled, [ruled])
  return samples.length > 0 || ruled === astOf(schema) ? samples : generateSamples(schema, [astOf(schema)])
}

const isRuleCheck = (check: Check): boolean => descriptionOf(check)?.id === ruleCheckId

/** Replaces each string that has rules with a choice of strings that pass them, because random strings rarely would. */
const withSuggestedStrings = (source: AST): AST => {
  let hasRules = false
  const replaced = mapFields(source, (ast) => {
    const checks = ast.checks ?? []
    if (!checks.some(isRuleCheck)) return ast
    hasRules = true
    const rules = checks.flatMap((check): ReadonlyArray<StringRule> => {
      const rule = descriptionOf(check)?.payload?.rule
      return Predicate.isString(rule) ? [JSON.parse(rule)] : []
    })
    if (SchemaAST.isObjects(ast)) return withSuggestedKeys(ast, rules)
    const others = checks.filter((check) => !isRuleCheck(check))
    const plain = withChanges(Schema.String.ast, { checks: Array.isArrayNonEmpty(others) ? others : undefined })
    const strings = [...new Set(suggestStrings(plain, rules))].filter(
      Schema.is(Schema.make<Schema.Schema<string>>(ast))
    )
    return withChanges<AST>(Schema.Literals(strings).ast, { context: ast.context })
  })
  return hasRules ? replaced : source
}

const withSuggestedKeys = (record: SchemaAST.Objects, rules: ReadonlyArray<StringRule>): AST => {
  const tests = rules.map(makeTest)
  const keys = new Set(suggestStrings(Schema.String.ast, rules).filter((key) => tests.every((test) => test(key))))
  const fields = record.indexSignatures.flatMap(({ type }) =>
    [...keys].slice(0, 20).map((key) => new SchemaAST.PropertySignature(key, Schema.optionalKey(Schema.make(type)).ast))
  )
  return withChanges(record, { propertySignatures: [...record.propertySignatures, ...fields], indexSignatures: [] })
}
