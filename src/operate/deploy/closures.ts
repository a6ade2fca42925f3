/** Reads the variables that a function has captured. Only the inspector of V8 shows them. This one opens no port. */
import { type Runtime, Session } from "node:inspector"
import { Result } from "effect"

/** Returns the values of those names that are variables around a function; `undefined` if the runtime does not show them. */
export const capturedBy = (f: object, names: ReadonlySet<string>): ReadonlyMap<string, unknown> | undefined =>
  Result.getOrUndefined(
    Result.try(() => {
      const session = new Session()
      session.connect()
      try {
        return read(session, f, names)
      } finally {
        session.disconnect()
      }
    })
  )

const key = "sluice/closures"

const read = (session: Session, f: object, names: ReadonlySet<string>): ReadonlyMap<string, unknown> => {
  /** A session in the same thread answers at once. */
  const ask = <A>(method: string, parameters: object): A => {
    let answer: object | undefined
    session.post(method, parameters, (_, given) => {
      answer = given
    })
    if (answer === undefined || "exceptionDetails" in answer) throw new Error(`The inspector has refused ${method}`)
    // The protocol defines the answer of each method.
    return answer as A
  }
  const propertiesOf = ({ objectId }: Runtime.RemoteObject) =>
    ask<Runtime.GetPropertiesReturnType>("Runtime.getProperties", { objectId, ownProperties: true })
  const idOf = (value: object): Runtime.RemoteObject => {
    Reflect.set(globalThis, Symbol.for(key), value)
    try {
      return ask<Runtime.EvaluateReturnType>("Runtime.evaluate", { expression: `this[Symbol.for("${key}")]` }).result
    } finally {
      Reflect.deleteProperty(globalThis, Symbol.for(key))
    }
  }
  const captured = new Map<string, unknown>()
  const target = idOf(captured).objectId
  const scopes = propertiesOf(idOf(f)).internalProperties?.find(({ name }) => name === "[[Scopes]]")?.value
  if (scopes === undefined) throw new Error("The function has no scopes")
  // The innermost scope comes first.
  for (const { value: scope } of propertiesOf(scopes).result) {
    if (scope?.objectId === undefined || scope.description === "Global") continue
    for (const { name, value: variable } of propertiesOf(scope).result) {
      if (!names.has(name) || captured.has(name)) continue
      if (variable === undefined) throw new Error(`The inspector does not show ${name}`)
      const { objectId, unserializableValue, value } = variable
      ask("Runtime.callFunctionOn", {
        objectId: target,
        functionDeclaration: "function (name, value) { this.set(name, value) }",
        arguments: [{ value: name }, { objectId, unserializableValue, value }]
      })
    }
  }
  return captured
}
