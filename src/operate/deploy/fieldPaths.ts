/**
 * Names the fields of a stored value, so that the published file can say something about one field. The whole value is
 * `""`, and `.lines[].sku` is the `sku` of every line. `.*` stands for a record's values, and `{}` for its keys. If a
 * union has several members of one JSON type, their position among those is added, as in `.payment(1).iban`.
 */
import { SchemaAST } from "effect"
import { withChanges } from "../../core/base/withChanges.ts"

type AST = SchemaAST.AST

export const propertyPath = (path: string, name: string): string =>
  /^\w+$/.test(name) ? `${path}.${name}` : `${path}[${JSON.stringify(name)}]`

/** Returns the path of each member of a union, given the members' types. */
export const memberPaths = (path: string, types: ReadonlyArray<unknown>): ReadonlyArray<string> =>
  types.map((type, n) => {
    const countIn = (list: ReadonlyArray<unknown>) => list.filter((other) => other === type).length
    return countIn(types) === 1 ? path : `${path}(${countIn(types.slice(0, n))})`
  })

/** Removes the positions of union members, which a deploy may reorder. */
export const withoutMembers = (path: string): string => path.replace(/\(\d+\)/g, "")

/** Whether `path` is the field `outer`, or is nested in it. */
export const isWithin = (path: string, outer: string): boolean =>
  path.startsWith(outer) && !/^\w/.test(path.slice(outer.length))

/** Rebuilds a schema, and passes each nested schema through `change`. A recursive schema is followed only once. */
export const mapFields = (root: AST, change: (ast: AST, path: string) => AST): AST => {
  const visit = (ast: AST, path: string, ancestors: ReadonlyArray<AST>): AST => {
    if (ancestors.includes(ast)) return ast
    const child = (type: AST, childPath: string) => visit(type, childPath, [...ancestors, ast])
    return change(mapChildren(ast, path, child), path)
  }
  return visit(root, "", [])
}

/** Lists a schema and all the schemas nested in it. */
export const listFields = (root: AST): ReadonlyArray<readonly [path: string, ast: AST]> => {
  const fields: Array<readonly [string, AST]> = []
  mapFields(root, (ast, path) => {
    fields.push([path, ast])
    return ast
  })
  return fields
}

const mapChildren = (ast: AST, path: string, child: (type: AST, path: string) => AST): AST => {
  switch (ast._tag) {
    case "Suspend": {
      const inner = child(ast.thunk(), path)
      return withChanges(ast, { thunk: () => inner })
    }
    case "Union": {
      const members = membersOf(ast)
      const paths = memberPaths(
        path,
        members.map(({ _tag }) => _tag)
      )
      let next = 0
      const mapMember = (type: AST): AST =>
        SchemaAST.isUnion(type) ? withChanges(type, { types: type.types.map(mapMember) }) : child(type, paths[next++]!)
      return mapMember(ast)
    }
    case "Arrays":
      return withChanges(ast, {
        elements: ast.elements.map((type, n) => child(type, `${path}[${n}]`)),
        rest: ast.rest.map((type) => child(type, `${path}[]`))
      })
    case "Objects":
      return withChanges(ast, {
        propertySignatures: ast.propertySignatures.map((field) =>
          withChanges(field, { type: child(field.type, propertyPath(path, String(field.name))) })
        ),
        indexSignatures: ast.indexSignatures.map((index) =>
          withChanges(index, { type: child(index.type, `${path}.*`) })
        )
      })
    default:
      return ast
  }
}

const membersOf = (ast: AST): ReadonlyArray<AST> => (SchemaAST.isUnion(ast) ? ast.types.flatMap(membersOf) : [ast])
