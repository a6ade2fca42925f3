/**
 * Prints types without their compile-time checks. In the source, a parameter may have the type
 * `CheckedArgument<S, WithPayload<D, S>>`, where everything but `S` only serves to produce a good error message.
 */
import ts from "typescript59"

/** Checks that wrap a type, with the position of that type among their arguments. */
const wrappers: Readonly<Record<string, number>> = {
  AtLeastOne: 1,
  CheckedArgument: 0,
  CheckedCallback: 0,
  CheckedEach: 0,
  CheckedShape: 0,
  Inferred: 0,
  NewPlace: 0,
  Percent: 1,
  StartOf: 1,
  WithPolicy: 0
}

/** Checks that are intersected with a type. */
const addedChecks =
  /^(AlwaysBlocking|BlockOrRollback|Checked(BeforePhases|Events|Options|Places|Retry|Signals)|Enforce|HandlerContexts|HasGraph|Misnamed\w*|MissingMembers|NoProblem|NumberedHandlers|One(Place|Signal)|(Exit|Option|Signal|State)Keys|StillCaught|(Still)?Listening)\b/

/** Members of a union that only add advice to an error, or guide the compiler's inference. */
const addedAlternatives = /^(CallIn|Problem|Unretried|WorkBeforeInference)</

export const unwrap = (node: ts.Node): ts.Node => {
  if (!ts.isTypeReferenceNode(node)) return node
  const position = wrappers[node.typeName.getText()]
  return position === undefined ? node : unwrap(node.typeArguments![position]!)
}

const simplify = (original: ts.Node): ts.Node | undefined => {
  const node = unwrap(original)
  if (node.kind === ts.SyntaxKind.InKeyword || node.kind === ts.SyntaxKind.OutKeyword) return undefined
  if (ts.isTypeElement(node) && ts.getJSDocDeprecatedTag(node) !== undefined) return undefined
  if (ts.isUnionTypeNode(node)) {
    const [real, ...others] = node.types.filter((type) => !addedAlternatives.test(type.getText()))
    if (real !== undefined && others.length === 0) return simplify(real)
  }
  const parts = ts.isIntersectionTypeNode(node) ? node.types.filter((type) => !addedChecks.test(type.getText())) : []
  return ts.visitEachChild(
    parts.length === 0 ? node : ts.factory.createIntersectionTypeNode(parts),
    simplify,
    undefined
  )
}

const printer = ts.createPrinter({ removeComments: true })

/** Prints a type, or a declaration that consists of types, on one line. */
export const printType = (node: ts.Node): string =>
  printer
    .printNode(ts.EmitHint.Unspecified, simplify(node)!, node.getSourceFile())
    .replace(/\breadonly (?=\w+\??:)/g, "")
    .replace(/\s+/g, " ")
    .replaceAll("; }", " }")
