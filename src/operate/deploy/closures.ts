/**
 * Reads the variables that a function has captured, so that the deploy check can tell whether calling it might have
 * side effects. JavaScript has no API for this, so we use V8's inspector, through an in-process session that opens no
 * port.
 */
import { type Runtime, Session } from "node:inspector"
import { Result } from "effect"

/**
 * Returns the values of the `names` that `fn` captures from enclosing scopes, or `undefined` if the runtime does not
 * expose them.
 */
export const readCapturedVariables = (
  fn: object,
  names: ReadonlySet<string>
): ReadonlyMap<string, unknown> | undefined =>
  Result.getOrUndefined(
    Result.try(() => {
      const session = new Session()
      session.connect()
      try {
        return readWithInspector(session, fn, names)
      } finally {
        session.disconnect()
      }
    })
  )

const globalSlotName = "sluice/closures"

const readWithInspector = (session: Session, fn: object, names: ReadonlySet<string>): ReadonlyMap<string, unknown> => {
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
  const toRemoteObject = (value: object): Runtime.RemoteObject => {
    Reflect.set(globalThis, Symbol.for(globalSlotName), value)
    try {
      return callInspector<Runtime.EvaluateReturnType>("Runtime.evaluate", {
        expression: `this[Symbol.for("${globalSlotName}")]`
      }).result
    } finally {
      Reflect.deleteProperty(globalThis, Symbol.for(globalSlotName))
    }
  }
  const captured = new Map<string, unknown>()
  const target = toRemoteObject(captured).objectId
  const scopes = propertiesOf(toRemoteObject(fn)).internalProperties?.find(({ name }) => name === "[[Scopes]]")?.value
  if (scopes === undefined) throw new Error("The function has no scopes")
  // Scopes are listed innermost first, so the first variable found with a name is the one that the function sees.
  for (const { value: scope } of propertiesOf(scopes).result) {
    if (scope?.objectId === undefined || scope.description === "Global") continue
    for (const { name, value: variable } of propertiesOf(scope).result) {
      if (!names.has(name) || captured.has(name)) continue
      if (variable === undefined) throw new Error(`The inspector does not show ${name}`)
      const { objectId, unserializableValue, value } = variable
      callInspector("Runtime.callFunctionOn", {
        objectId: target,
        functionDeclaration: "function (name, value) { this.set(name, value) }",
        arguments: [{ value: name }, { objectId, unserializableValue, value }]
      })
    }
  }
  return captured
}
