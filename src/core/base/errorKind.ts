/** Names an error without revealing its contents, which may be personal data. */
import { Predicate } from "effect"
import { Rejected } from "./Errors.ts"
import { isError, isInstance, readProperty } from "./formatErrorLine.ts"

const maxKindChars = 100

/** Returns an error's tag or class, such as `TypeError`, or the type of a primitive. Looks inside a `Rejected`. */
export const getErrorKind = (error: unknown): string => {
  if (isInstance(error, Rejected)) return getErrorKind(error.cause)
  const name = readProperty(error, "name")
  // `name` survives minification and tells `DOMException`s apart. But it may also be a field, as in `{ name: "Ada" }`.
  const isClassName = isError(error) && Predicate.isString(name) && /^\w+(Error|Exception)$/.test(name)
  const candidates = [
    readProperty(error, "_tag"),
    isClassName && name,
    readProperty(readProperty(error, "constructor"), "name")
  ]
  return candidates.filter(Predicate.isString).find(Boolean)?.slice(0, maxKindChars) ?? typeof error
}
