/** A published schema has a check that accepts everything in place of each function of the program, be it a rule or a codec. */
import { Function, Result, SchemaAST } from "effect"

const revoked = (): object => {
  const { proxy, revoke } = Proxy.revocable({}, {})
  revoke()
  return proxy
}

/** Published files do not mark the check. Unlike a rule, it has no description, and does not look at its value. */
const isStandIn = Function.memoize(
  (check: SchemaAST.Check<unknown>): boolean =>
    check._tag === "Filter" &&
    check.annotations === undefined &&
    [revoked(), undefined, null, "", 0, -1, Number.NaN].every((value) =>
      Result.getOrElse(
        Result.try(() => check.run(value, SchemaAST.unknown, {}) === undefined),
        () => false
      )
    )
)

/** Whether a part of a stored value, or a part around it, has such a check. */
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
