/**
 * Remembers the raw request behind each decoded input. We compare requests to detect a run being started twice.
 * Comparing inputs would not work, because a schema may fill in defaults such as the current time.
 */
import { Predicate, Result } from "effect"

/** Maps each decoded input to JSON snapshots of the request and the input, because user code may mutate both later. */
const requests = new WeakMap<object, { readonly request: string; readonly input: string }>()

export const rememberRawRequest = <A>(request: unknown, input: A): A => {
  if (!Predicate.isObjectKeyword(input)) return input
  const [requestJson, inputJson] = [tryStringify(request), tryStringify(input)]
  if (requestJson !== undefined && inputJson !== undefined && requestJson !== inputJson)
    requests.set(input, { request: requestJson, input: inputJson })
  return input
}

/**
 * Returns the request that `input` was decoded from, or `undefined` if decoding changed nothing or `input` has been
 * mutated since.
 */
export const getRawRequest = (input: unknown): unknown => {
  const entry = Predicate.isObjectKeyword(input) ? requests.get(input) : undefined
  return entry !== undefined && entry.input === tryStringify(input) ? JSON.parse(entry.request) : undefined
}

const tryStringify = (value: unknown): string | undefined =>
  Result.getOrUndefined(
    Result.try(() => JSON.stringify(value ?? null, (_, part) => (typeof part === "bigint" ? String(part) : part)))
  )
