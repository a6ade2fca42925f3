/** Finds the types that a signature should link to. */
import ts from "typescript59"
import { commentOf } from "./comments.ts"
import { forEachTypeChild } from "./members.ts"
import { compilerOnlyTypes } from "./outline.ts"
import { nameOf, targetOf } from "./program.ts"

/** Almost every signature has the first two, so their links would bury the useful ones. The others are internal. */
const unlinkedTypes: ReadonlySet<string> = new Set([
  "AnyDefinition",
  "StateName",
  "BranchParts",
  "Graph",
  "OutcomeParts",
  "Part",
  "Result"
])

const isOptions = (node: ts.Declaration): boolean =>
  ts.isInterfaceDeclaration(node) && /(Options|^Timeout)$/.test(nameOf(node))

const hasDocumentedMembers = (node: ts.Declaration): boolean =>
  ts.isInterfaceDeclaration(node) &&
  node.members.some((member) => /^\w/.test(nameOf(member)) && commentOf(member) !== "")

/**
 * Returns the types that `signature` names, if they are exported or have documented members. It also returns options
 * that are hidden behind internal aliases, as those of `open` are, and the function that a method is derived from.
 */
export const referencesOf = (
  declarations: ReadonlyArray<ts.Declaration>,
  signature: string,
  exported: ReadonlySet<ts.Node>
): ReadonlyArray<ts.Declaration> => {
  const words = new Set(signature.match(/\w+/g))
  const seen = new Set<ts.Node>(declarations.flatMap((declaration) => [declaration, declaration.parent]))
  const found: Array<ts.Declaration> = []
  const visit = (node: ts.Node): void => {
    const target = targetOf(node)
    if (target !== undefined && !seen.has(target) && !compilerOnlyTypes.has(nameOf(target))) {
      seen.add(target)
      const isFunction = ts.isTypeQueryNode(node) && exported.has(target)
      const isNamed = words.has(/^\w*/.exec(node.getText())![0]) && !unlinkedTypes.has(nameOf(target))
      const isHiddenParent = ts.isExpressionWithTypeArguments(node) && !exported.has(target)
      if (
        isFunction ||
        (isOptions(target) && !isHiddenParent) ||
        (isNamed && (exported.has(target) || hasDocumentedMembers(target)))
      )
        found.push(target)
      if (isFunction || isHiddenParent || (ts.isTypeAliasDeclaration(target) && (!exported.has(target) || isNamed)))
        visitChildren(target)
    }
    visitChildren(node)
  }
  // A member that the signature leaves out has its own section, with its own links.
  const visitChildren = (node: ts.Node): void =>
    forEachTypeChild(node, (child) => {
      if (!ts.isTypeElement(child) || child.name === undefined || words.has(nameOf(child))) visit(child)
    })
  for (const declaration of declarations) visitChildren(declaration)
  return found
}
