/** Fields of stored values that a later schema ignores. Their data is lost when a run writes the value again. */
import { Array, SchemaAST } from "effect"

type AST = SchemaAST.AST

/** Returns the paths of the fields that only the earlier schema has. Both schemas are in their stored form. `*` is any other key of a record. */
export const droppedFields = (before: AST, now: AST): ReadonlyArray<string> =>
  Array.dedupe(dropped(before, [now], [])).map((path) => path.replace(/^\./, ""))

const dropped = (before: AST, now: ReadonlyArray<AST>, around: ReadonlyArray<AST>): ReadonlyArray<string> => {
  if (around.includes(before)) return []
  const within = [...around, before]
  return membersOf(before).flatMap((had) => {
    const all = now.flatMap(membersOf).filter(({ _tag }) => _tag === had._tag)
    // A value of another kind is a problem, or is kept whole.
    if (all.length === 0) return []
    if (!SchemaAST.isObjects(had)) return itemsOf(had).flatMap((item) => dropped(item, all.flatMap(itemsOf), within))
    const objects = all.filter(SchemaAST.isObjects)
    const alike = objects.filter((has) => !isOtherCase(had, has))
    if (alike.length === 0) return []
    const fields = had.propertySignatures.flatMap(({ name, type }) => {
      const types = alike.flatMap((has) => Array.fromNullishOr(fieldOf(has, name) ?? has.indexSignatures[0]?.type))
      return (types.length === 0 ? [""] : dropped(type, types, within)).map((path) => `.${String(name)}${path}`)
    })
    const losesOthers = had.indexSignatures.length > 0 && alike.every((has) => has.indexSignatures.length === 0)
    return [
      ...fields,
      ...(losesOthers ? [".*"] : []),
      ...itemsOf(had).flatMap((value) => dropped(value, alike.flatMap(itemsOf), within))
    ]
  })
}

const fieldOf = ({ propertySignatures }: SchemaAST.Objects, name: PropertyKey): AST | undefined =>
  propertySignatures.find((property) => property.name === name)?.type

/** Whether two objects have different literals in the same field. */
const isOtherCase = (one: SchemaAST.Objects, other: SchemaAST.Objects): boolean =>
  one.propertySignatures.some(({ name, type }) => {
    const field = fieldOf(other, name)
    return field?._tag === "Literal" && type._tag === "Literal" && field.literal !== type.literal
  })

const membersOf = (ast: AST): ReadonlyArray<AST> => {
  if (SchemaAST.isSuspend(ast)) return membersOf(ast.thunk())
  return SchemaAST.isUnion(ast) ? ast.types.flatMap(membersOf) : [ast]
}

const itemsOf = (ast: AST): ReadonlyArray<AST> => {
  if (SchemaAST.isArrays(ast)) return [...ast.elements, ...ast.rest]
  if (SchemaAST.isObjects(ast)) return ast.indexSignatures.map(({ type }) => type)
  return SchemaAST.isDeclaration(ast) ? ast.typeParameters : []
}
