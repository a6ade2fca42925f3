/** Writes the signature of each kind of declaration. `formatSignatures` breaks the lines afterwards. */
import ts from "typescript59"
import { errorFields, hiddenParentsOf, interfaceMembers, isConstant, membersOf } from "./members.ts"
import { printType, unwrap } from "./printType.ts"
import { checker, nameOf, targetOf } from "./program.ts"

const formatFlags = ts.TypeFormatFlags.NoTruncation | ts.TypeFormatFlags.UseAliasDefinedOutsideCurrentScope

const printInferred = (type: ts.Type): string => checker.typeToString(type, undefined, formatFlags)

const typeOf = (node: ts.ParameterDeclaration | ts.PropertySignature | ts.VariableDeclaration): string =>
  node.type === undefined ? printInferred(checker.getTypeAtLocation(node)) : printType(node.type)

const generics = ({ typeParameters }: { readonly typeParameters?: ReadonlyArray<ts.Node> | undefined }): string =>
  typeParameters === undefined ? "" : `<${typeParameters.map(printType).join(", ")}>`

/** Every option accepts `undefined`, so the question mark says enough. */
const field = (name: string, isOptional: boolean, type: string): string =>
  isOptional ? `${name}?: ${type.replace(/ \| undefined$/, "")}` : `${name}: ${type}`

const parameter = (node: ts.ParameterDeclaration): string => {
  const isRest = node.dotDotDotToken !== undefined
  const destructuredName = isRest ? "args" : /^\{ graph \}$/.test(nameOf(node)) ? "definition" : "options"
  const name = ts.isIdentifier(node.name) ? node.name.text : destructuredName
  return field(isRest ? `...${name}` : name, (node.initializer ?? node.questionToken) !== undefined, typeOf(node))
}

const call = (name: string, node: ts.SignatureDeclaration): string => {
  const result =
    node.type === undefined
      ? printInferred(checker.getSignatureFromDeclaration(node)!.getReturnType())
      : printType(node.type)
  return `${name}${generics(node)}(${node.parameters.map(parameter).join(", ")}): ${result}`
}

/** Returns the overloads of anything that can be called, however it is declared. */
export const overloadsOf = (original: ts.Node | undefined): ReadonlyArray<ts.SignatureDeclaration> => {
  if (original === undefined) return []
  const node = unwrap(original)
  if (ts.isFunctionLike(node)) return ts.isAccessor(node) || ts.getJSDocDeprecatedTag(node) ? [] : [node]
  if (ts.isVariableDeclaration(node)) return overloadsOf(node.type ?? node.initializer)
  if (ts.isPropertySignature(node)) return node.questionToken === undefined ? overloadsOf(node.type) : []
  if (ts.isTypeLiteralNode(node)) return node.members.filter(ts.isCallSignatureDeclaration).flatMap(overloadsOf)
  // A function that is typed as a method: `{ list(): … }["list"]`.
  if (ts.isIndexedAccessTypeNode(node) && ts.isTypeLiteralNode(node.objectType))
    return node.objectType.members.flatMap(overloadsOf)
  const target = targetOf(node)
  return target !== undefined &&
    ts.isTypeAliasDeclaration(target) &&
    (!target.typeParameters || target.name.text === "MakeWorkflow")
    ? overloadsOf(target.type)
    : []
}

/** Returns the signatures of a function or method, and an empty string for anything else. */
export const callSignature = (name: string, node: ts.Declaration): string => {
  // `Bound` derives the methods of `sluice/promise` from Effect functions, so only the compiler knows their signatures.
  if (ts.isPropertySignature(node) && node.type!.getText().startsWith("Bound<")) {
    const [signature] = checker.getTypeAtLocation(node).getCallSignatures()
    return (
      name +
      checker
        .signatureToString(signature!, undefined, formatFlags)
        .replace(/\brest_\d/, "options")
        .replace(/readonly | \| undefined(?=[;)])/g, "")
    )
  }
  return overloadsOf(node)
    .map((overload) => call(name, overload))
    .join("\n")
}

/** The fields of error classes are declared as schemas, and their types are in the signature of the class. */
export const fieldSignature = (node: ts.Declaration): string =>
  ts.isPropertySignature(node) ? field(nameOf(node), node.questionToken !== undefined, typeOf(node)) : ""

const interfaceSignature = (name: string, node: ts.InterfaceDeclaration, exported: ReadonlySet<ts.Node>): string => {
  const visibleParentsOf = (child: ts.InterfaceDeclaration): ReadonlyArray<ts.Node> => {
    const hidden = hiddenParentsOf(child, exported)
    const own = (child.heritageClauses?.[0]?.types ?? []).filter(
      (type) => !hidden.some((parent) => parent === targetOf(type))
    )
    return [...own, ...hidden.flatMap(visibleParentsOf).filter((type) => targetOf(type) !== undefined)]
  }
  const parents = visibleParentsOf(node).map(printType).join(", ")
  const body = [
    ...interfaceMembers(node, exported).filter(isConstant).map(fieldSignature),
    ...node.members
      .filter(ts.isCallSignatureDeclaration)
      .flatMap(overloadsOf)
      .map((overload) => call("", overload))
  ].join("; ")
  const rest = `${generics(node)}${parents && ` extends ${parents}`}`
  return rest === "" && body === "" ? "" : `interface ${name}${rest} {${body}}`
}

/** Returns the signature of a top-level declaration, or an empty string if it would only repeat the name. */
export const signatureOf = (name: string, node: ts.Declaration, exported: ReadonlySet<ts.Node>): string => {
  if (ts.isInterfaceDeclaration(node)) return interfaceSignature(name, node, exported)
  if (ts.isTypeAliasDeclaration(node)) {
    // Methods are too long to be shown both here and under their own headings.
    if (membersOf(node, exported).some(ts.isMethodSignature)) return `interface ${name}${generics(node)} {}`
    const isFromList = /^\(typeof \w+\)\[number\]$/.test(node.type.getText())
    const type = isFromList
      ? checker.typeToString(checker.getTypeAtLocation(node), undefined, formatFlags | ts.TypeFormatFlags.InTypeAlias)
      : printType(node.type)
    return `type ${name}${generics(node)} = ${type}`
  }
  if (ts.isClassDeclaration(node)) {
    const fields = errorFields(node).map((symbol) =>
      field(symbol.name, (symbol.flags & ts.SymbolFlags.Optional) !== 0, printInferred(checker.getTypeOfSymbol(symbol)))
    )
    return `class ${name}${generics(node)} extends Error {${fields.join("; ")}}`
  }
  const calls = callSignature(name, node)
  return calls === "" && ts.isVariableDeclaration(node) ? `const ${name}: ${typeOf(node)}` : calls
}
