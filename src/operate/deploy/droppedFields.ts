/**
 * Finds the fields of stored values that a new schema ignores. Their data is lost the next time that a run writes the
 * value.
 */
import { Array, SchemaAST } from "effect"

type AST = SchemaAST.AST

/**
 * Returns the paths of the fields that only the old schema has, where `*` means any key of a record. Both schemas must
 * have been converted by `storedForm`.
 */
export const droppedFields = (before: AST, now: AST): ReadonlyArray<string> =>
  Array.dedupe(findDroppedPaths(before, [now], [])).map((path) => path.replace(/^\./, ""))

const findDroppedPaths = (
  before: AST,
  now: ReadonlyArray<AST>,
  ancestors: ReadonlyArray<AST>
): ReadonlyArray<string> => {
  if (ancestors.includes(before)) return []
  const visited = [...ancestors, before]
  return flattenUnion(before).flatMap((oldType) => {
    const sameKind = now.flatMap(flattenUnion).filter(({ _tag }) => _tag === oldType._tag)
    // If no alternative of the new schema has the same kind (object, array and so on), the new schema either rejects
    // the value or accepts all of it. Either way, no field is dropped.
    if (sameKind.length === 0) return []
    if (!SchemaAST.isObjects(oldType))
      return itemsOf(oldType).flatMap((item) => findDroppedPaths(item, sameKind.flatMap(itemsOf), visited))
    const objects = sameKind.filter(SchemaAST.isObjects)
    const candidates = objects.filter((newType) => !hasDifferentDiscriminant(oldType, newType))
    if (candidates.length === 0) return []
    const fields = oldType.propertySignatures.flatMap(({ name, type }) => {
      const types = candidates.flatMap((newType) =>
        Array.fromNullishOr(fieldOf(newType, name) ?? newType.indexSignatures[0]?.type)
      )
      return (types.length === 0 ? [""] : findDroppedPaths(type, types, visited)).map(
        (path) => `.${String(name)}${path}`
      )
    })
    const losesRecordKeys =
      oldType.indexSignatures.length > 0 && candidates.every((newType) => newType.indexSignatures.length === 0)
    return [
      ...fields,
      ...(losesRecordKeys ? [".*"] : []),
      ...itemsOf(oldType).flatMap((value) => findDroppedPaths(value, candidates.flatMap(itemsOf), visited))
    ]
  })
}

const fieldOf = ({ propertySignatures }: SchemaAST.Objects, name: PropertyKey): AST | undefined =>
  propertySignatures.find((property) => property.name === name)?.type

/**
 * Whether two structs are different cases of a discriminated union, meaning that they have different literals in the
 * same field.
 */
const hasDifferentDiscriminant = (a: SchemaAST.Objects, b: SchemaAST.Objects): boolean =>
  a.propertySignatures.some(({ name, type }) => {
    const field = fieldOf(b, name)
    return field?._tag === "Literal" && type._tag === "Literal" && field.literal !== type.literal
  })

const flattenUnion = (ast: AST): ReadonlyArray<AST> => {
  if (SchemaAST.isSuspend(ast)) return flattenUnion(ast.thunk())
  return SchemaAST.isUnion(ast) ? ast.types.flatMap(flattenUnion) : [ast]
}

const itemsOf = (ast: AST): ReadonlyArray<AST> => {
  if (SchemaAST.isArrays(ast)) return [...ast.elements, ...ast.rest]
  if (SchemaAST.isObjects(ast)) return ast.indexSignatures.map(({ type }) => type)
  return SchemaAST.isDeclaration(ast) ? ast.typeParameters : []
}
