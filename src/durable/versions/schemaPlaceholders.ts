/** Marks of a published schema, where it lacks functions of the program. */
import { Function, Predicate, Schema, SchemaAST } from "effect"
import { tryOr } from "../../core/base/tryOr.ts"

/** Check in place of a function of the program, be it a rule or a codec. */
export const standIn = (): SchemaAST.Filter<unknown> => Schema.makeFilter(() => true, { standIn: true })

const isStandIn = (check: SchemaAST.Check<unknown>): boolean =>
  check.annotations === undefined ? ignoresValue(check) : check.annotations.standIn === true

/** Files of releases up to e4a4cf55 do not mark the check. Unlike a rule, it does not look at its value. */
const ignoresValue = Function.memoize((check: SchemaAST.Check<unknown>): boolean => {
  const { proxy, revoke } = Proxy.revocable({}, {})
  revoke()
  const accepts = (value: unknown) => check._tag === "Filter" && check.run(value, SchemaAST.unknown, {}) === undefined
  return tryOr(() => [proxy, undefined, null, "", 0, -1, Number.NaN].every(accepts), false)
})

/** Whether a published schema gives encoded values that have the type of the decoded ones, such as euros for cents. */
export const givesEncoded = (ast: SchemaAST.AST): boolean => SchemaAST.resolve(ast)?.sluice === "encoded"

/** Whether a part of a stored value, or a part around it, has a `standIn`. */
export const hasStandIn = (ast: SchemaAST.AST, path: ReadonlyArray<string>): boolean => {
  if (ast.checks?.some(isStandIn)) return true
  if (ast._tag === "Suspend") return hasStandIn(ast.thunk(), path)
  if (ast._tag === "Union") return ast.types.some((member) => hasStandIn(member, path))
  const [key, ...rest] = path
  if (key === undefined) return false
  // The entries of a Map are one level deeper than the value of an Option.
  if (ast._tag === "Declaration")
    return ast.typeParameters.some((part) => hasStandIn(part, rest) || hasStandIn(part, rest.slice(1)))
  return partsAt(ast, key).some((part) => hasStandIn(part, rest))
}

const partsAt = (ast: SchemaAST.AST, key: string): ReadonlyArray<SchemaAST.AST> => {
  if (ast._tag === "Arrays") return Number(key) < ast.elements.length ? [ast.elements[Number(key)]!] : ast.rest
  if (ast._tag !== "Objects") return []
  return [...ast.propertySignatures.filter(({ name }) => name === key), ...ast.indexSignatures].map(({ type }) => type)
}

/** Whether two readings of a text have different values of one type in the same place. */
export const differs = (one: unknown, other: unknown): boolean => {
  if (typeof one !== typeof other || one === null) return false
  if (!Predicate.isObjectKeyword(one)) return one !== other && !Object.is(one, other)
  if (Predicate.isIterable(one) && Predicate.isIterable(other)) return differs({ ...[...one] }, { ...[...other] })
  return Object.entries(one).some(([key, part]) => Predicate.hasProperty(other, key) && differs(part, other[key]))
}
