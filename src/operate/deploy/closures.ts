/**
 * Tells whether a function uses a variable from an enclosing scope. The deploy check recognises an unchanged refinement
 * by its source, but `(id) => id.length < max` changes with `max` while its source stays the same.
 *
 * JavaScript has no API for a function's scopes, so we use V8's inspector, through an in-process session that opens no
 * port.
 */
import { type Runtime, Session } from "node:inspector"
import { tryOr } from "../../core/base/tryOr.ts"

/** Whether a function uses only its parameters and globals, so that its source alone decides what it does. */
export const isSelfContained = (fn: object): boolean => {
  const source = withoutStringsAndComments(Function.prototype.toString.call(fn)).replace(objectKeyPattern, "")
  if (unanalyzablePattern.test(source)) return false
  const parameters = new Set(parameterPattern.exec(source)?.[1]?.split(/[\s,{}]+/))
  const variables = new Set(source.match(variablePattern)?.filter((name) => !parameters.has(name)))
  return tryOr(() => !listOuterVariables(fn).some((name) => variables.has(name)), false)
}

/**
 * Matches keywords that create or await a Promise, and constructs such as `this` or `eval` that can reach a value
 * without naming it.
 */
const unanalyzablePattern = /\b(?:async|await|then|this|super|import|eval|constructor)\b|\[native code\]|\\u/

/** Matches `bank` in `bank.cards.length`. Object keys, as in `{ bank: 1 }`, are stripped beforehand. */
const variablePattern = /(?<![\p{ID_Continue}$]|(?<!\.\.)\.)[\p{ID_Start}$_][\p{ID_Continue}$]*/gu
const objectKeyPattern = /(?<=[{,]\s*)[\w$]+\s*:/g

/** Captures a function's parameter list, unless it contains default values. */
const parameterPattern = /^(?:function\b)?[\w$\s]*\(([\w$\s,{}]*)\)\s*(?:=>|\{)/

const stringOrCommentPattern = /"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|\/\/.*|\/\*[\s\S]*?\*\//g

/** Source with a template or regex literal is returned unchanged, because a quote in the literal would mislead us. */
const withoutStringsAndComments = (source: string): string => {
  const code = source.replace(stringOrCommentPattern, " ")
  return /[`/]/.test(code) ? source : code
}

const globalSlotName = "sluice/closures"

/** Lists the variables of a function's enclosing scopes, except the global one. Throws if the runtime hides them. */
const listOuterVariables = (fn: object): ReadonlyArray<string> => {
  const session = new Session()
  /** Calls an inspector method. The callback fires synchronously, because the session is on the same thread. */
  const callInspector = <A>(method: string, parameters: object): A => {
    let response: object | undefined
    session.post(method, parameters, (_, result) => {
      response = result
    })
    if (response === undefined || "exceptionDetails" in response) throw new Error(`The inspector rejected ${method}`)
    // The cast is safe because the inspector protocol defines each method's response type.
    return response as A
  }
  const propertiesOf = ({ objectId }: Runtime.RemoteObject) =>
    callInspector<Runtime.GetPropertiesReturnType>("Runtime.getProperties", { objectId, ownProperties: true })
  session.connect()
  // The inspector can only reach a value through an expression.
  Reflect.set(globalThis, Symbol.for(globalSlotName), fn)
  try {
    const expression = `this[Symbol.for("${globalSlotName}")]`
    const { result } = callInspector<Runtime.EvaluateReturnType>("Runtime.evaluate", { expression })
    const scopes = propertiesOf(result).internalProperties?.find(({ name }) => name === "[[Scopes]]")?.value
    if (scopes === undefined) throw new Error("The function has no scopes")
    return propertiesOf(scopes).result.flatMap(({ value: scope }) =>
      scope?.objectId === undefined || scope.description === "Global"
        ? []
        : propertiesOf(scope).result.map(({ name }) => name)
    )
  } finally {
    Reflect.deleteProperty(globalThis, Symbol.for(globalSlotName))
    session.disconnect()
  }
}
