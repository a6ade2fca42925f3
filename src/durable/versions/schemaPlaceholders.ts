/**
 * A published definition file cannot include the application's refinements and transformations, so it has placeholders
 * for them. This file creates and detects those placeholders.
 */
import { Function, Predicate, Schema, SchemaAST } from "effect"
import { tryOr } from "../../core/base/tryOr.ts"

/** A check that accepts everything, and marks where the original schema had a refinement or transformation. */
export const placeholderCheck = (): SchemaAST.Filter<unknown> => Schema.makeFilter(() => true, { standIn: true })

const isPlaceholder = (check: SchemaAST.Check<unknown>): boolean =>
  check.annotations === undefined ? ignoresValue(check) : check.annotations.standIn === true

/**
 * Releases up to 0.1.0c did not annotate their placeholders. We recognise those placeholders by their behaviour: they
 * accept any value without looking at it.
 */
const ignoresValue = Function.memoize((check: SchemaAST.Check<unknown>): boolean => {
  const { proxy, revoke } = Proxy.revocable({}, {})
  revoke()
  const accepts = (value: unknown) => check._tag === "Filter" && check.run(value, SchemaAST.unknown, {}) === undefined
  return tryOr(() => [proxy, undefined, null, "", 0, -1, Number.NaN].every(accepts), false)
})

/**
 * Whether a published schema returns still-encoded values that look like decoded ones, such as an amount in cents where
 * the application expects euros.
 */
export const yieldsEncodedValues = (ast: SchemaAST.AST): boolean => SchemaAST.resolve(ast)?.sluice === "encoded"

/** Whether the schema has a placeholder for a refinement or transformation at `path`, or at any level above it. */
export const hasPlaceholder = (ast: SchemaAST.AST, path: ReadonlyArray<string>): boolean => {
  if (ast.checks?.some(isPlaceholder)) return true
  if (ast._tag === "Suspend") return hasPlaceholder(ast.thunk(), path)
  if (ast._tag === "Union") return ast.types.some((member) => hasPlaceholder(member, path))
  const [key, ...rest] = path
  if (key === undefined) return false
  // Try both depths, because a Map's entries are nested one level deeper in JSON than an Option's value.
  if (ast._tag === "Declaration")
    return ast.typeParameters.some((child) => hasPlaceholder(child, rest) || hasPlaceholder(child, rest.slice(1)))
  return childSchemasAt(ast, key).some((child) => hasPlaceholder(child, rest))
}

const childSchemasAt = (ast: SchemaAST.AST, key: string): ReadonlyArray<SchemaAST.AST> => {
  if (ast._tag === "Arrays") return Number(key) < ast.elements.length ? [ast.elements[Number(key)]!] : ast.rest
  if (ast._tag !== "Objects") return []
  return [...ast.propertySignatures.filter(({ name }) => name === key), ...ast.indexSignatures].map(({ type }) => type)
}

/** Given two decodings of the same JSON, returns whether some field has the same type in both but a different value. */
export const differsWithinType = (left: unknown, right: unknown): boolean => {
  if (typeof left !== typeof right || left === null) return false
  if (!Predicate.isObjectKeyword(left)) return left !== right && !Object.is(left, right)
  if (Predicate.isIterable(left) && Predicate.isIterable(right))
    return differsWithinType({ ...[...left] }, { ...[...right] })
  return Object.entries(left).some(
    ([key, child]) => Predicate.hasProperty(right, key) && differsWithinType(child, right[key])
  )
}
