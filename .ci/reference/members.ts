/** Finds what gets a heading below a declaration: its fields and methods, and the options that it declares inline. */
import ts from "typescript59"
import { commentOf } from "./comments.ts"
import { compilerOnlyTypes, inheritedRetryOptions } from "./outline.ts"
import { checker, isOurs, nameOf, targetOf } from "./program.ts"

/** Applications only pass a `Journal` on. */
const isOfJournal = ({ parent }: ts.Declaration): boolean =>
  ts.isInterfaceDeclaration(parent) && parent.name.text === "Journal"

/** Computed keys exist only for the compiler, and deprecated members are listed elsewhere. */
const isForUsers = (member: ts.Declaration): boolean =>
  /^\w/.test(nameOf(member)) && !isOfJournal(member) && ts.getJSDocDeprecatedTag(member) === undefined

/** Whether a field has only one possible value, as `_tag` does. Its type says all, so it is shown in its owner's signature. */
export const isConstant = (member: ts.Declaration): boolean =>
  ts.isPropertySignature(member) &&
  commentOf(member) === "" &&
  /^("[^"]*"|true|undefined|never)$/.test(member.type!.getText())

/** Returns the parents of an interface that are not exported, and so have no section to link to. */
export const hiddenParentsOf = (
  declaration: ts.InterfaceDeclaration,
  exported: ReadonlySet<ts.Node>
): ReadonlyArray<ts.InterfaceDeclaration> =>
  (declaration.heritageClauses?.[0]?.types ?? []).flatMap((type) => {
    const parent = targetOf(type)
    return parent !== undefined && ts.isInterfaceDeclaration(parent) && !exported.has(parent) ? parent : []
  })

/** Whether a member only narrows the type of one that a parent documents. */
const isNarrowing = (member: ts.Declaration, owner: ts.InterfaceDeclaration): boolean =>
  commentOf(member) === "" &&
  (owner.heritageClauses?.[0]?.types ?? []).some((parent) =>
    checker.getTypeAtLocation(parent).getProperty(nameOf(member))
  )

const optionsFromEffect = ({ heritageClauses }: ts.InterfaceDeclaration): ReadonlyArray<ts.Declaration> => {
  const parent = heritageClauses?.[0]?.types.find(({ expression }) => expression.getText() === "Effect.Retry.Options")
  if (parent === undefined) return []
  return Object.keys(inheritedRetryOptions).flatMap(
    (name) => checker.getTypeAtLocation(parent).getProperty(name)!.declarations!
  )
}

export const interfaceMembers = (
  declaration: ts.InterfaceDeclaration,
  exported: ReadonlySet<ts.Node>
): ReadonlyArray<ts.Declaration> => [
  ...optionsFromEffect(declaration),
  ...declaration.members.filter((member) => isForUsers(member) && !isNarrowing(member, declaration)),
  ...hiddenParentsOf(declaration, exported)
    .filter((parent) => !compilerOnlyTypes.has(nameOf(parent)))
    .flatMap((parent) => interfaceMembers(parent, exported))
]

/** Returns the own and inherited fields of an error class, without those that every error has. */
export const errorFields = (declaration: ts.ClassDeclaration): ReadonlyArray<ts.Symbol> =>
  checker
    .getTypeAtLocation(declaration)
    .getProperties()
    .filter(
      ({ declarations, name }) =>
        name === "_tag" || (declarations?.some(isOurs) && !["message", "name", "toJSON"].includes(name))
    )
    .sort((one, other) => Number(other.name === "_tag") - Number(one.name === "_tag"))

/** Visits the children of a declaration that make up its type, and skips its implementation. */
export const forEachTypeChild = (node: ts.Node, visit: (child: ts.Node) => void): void => {
  if (ts.isVariableDeclaration(node) && node.type !== undefined) visit(node.type)
  else
    ts.forEachChild(node, (child) => {
      if (!ts.isArrowFunction(node) || child !== node.body) visit(child)
    })
}

/** Searches the object types that are written inside a declaration for options, and for other fields with a comment. */
const inlineMembers = (declaration: ts.Declaration): ReadonlyArray<ts.Declaration> => {
  const found: Array<ts.Declaration> = []
  const visit = (node: ts.Node): void => {
    if (!ts.isPropertySignature(node) && !ts.isMethodSignature(node)) forEachTypeChild(node, visit)
    else {
      const isOption = node.questionToken !== undefined && ts.findAncestor(node, ts.isParameter) !== undefined
      if (isForUsers(node) && (isOption || commentOf(node) !== "")) found.push(node)
      else forEachTypeChild(node, visit)
    }
  }
  forEachTypeChild(declaration, visit)
  return found
}

export const membersOf = (
  declaration: ts.Declaration,
  exported: ReadonlySet<ts.Node>
): ReadonlyArray<ts.Declaration> => {
  if (ts.isClassDeclaration(declaration))
    return errorFields(declaration).flatMap(({ declarations = [] }) =>
      declarations.filter((field) => isOurs(field) && commentOf(field) !== "")
    )
  const members = ts.isInterfaceDeclaration(declaration)
    ? interfaceMembers(declaration, exported)
    : inlineMembers(declaration)
  return members.filter((member) => !isConstant(member))
}
