/** The requests from which inputs were decoded. A default may be computed, so only the request shows that a start is repeated. */
import { Predicate, Result } from "effect"

/** JSON of a request, and of its input. A program may change either one later. */
const requests = new WeakMap<object, { readonly request: string; readonly input: string }>()

/** Remembers the request from which an input was decoded, and returns the input. */
export const fromRequest = <A>(request: unknown, input: A): A => {
  if (!Predicate.isObjectKeyword(input)) return input
  const [asked, decoded] = [jsonOf(request), jsonOf(input)]
  if (asked !== undefined && decoded !== undefined && asked !== decoded)
    requests.set(input, { request: asked, input: decoded })
  return input
}

/** Returns the request of an input as JSON, if decoding has changed it, and the input has not changed since. */
export const requestOf = (input: unknown): unknown => {
  const known = Predicate.isObjectKeyword(input) ? requests.get(input) : undefined
  return known !== undefined && known.input === jsonOf(input) ? JSON.parse(known.request) : undefined
}

const jsonOf = (value: unknown): string | undefined =>
  Result.getOrUndefined(
    Result.try(() => JSON.stringify(value ?? null, (_, part) => (typeof part === "bigint" ? String(part) : part)))
  )
