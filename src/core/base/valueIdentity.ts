/**
 * Defines when two values count as the same. The engine uses this to decide whether a `forEach` item, a child workflow
 * call, a step or a start request repeats an earlier one.
 *
 * Values are compared by content, ignoring the order of properties and of Map and Set members. An object with `toJSON`
 * is compared by what that method returns.
 */
import { Predicate, Redacted } from "effect"
import { isError } from "./formatErrorLine.ts"
import { hash, StringHasher } from "./hash.ts"
import { isMap, isSet, isUint8Array, localPrototypeOf } from "./realms.ts"
import { tryOr } from "./tryOr.ts"

/**
 * Caches each object's identity string. While we traverse an object, it maps to `""`, so that cycles do not loop
 * forever.
 */
type IdentityCache = WeakMap<object, string>

/** The depth is limited because getters can keep producing new objects forever. */
const defaultMaxDepth = 250_000

/**
 * Sluice 0.1.0c could not hash values nested more than 5000 levels deep. It stored an in-memory child workflow's steps
 * without a hash in that case. We use the same limit, so that we still recognize those steps.
 */
const inMemoryChildMaxDepth = 5000

/**
 * Returns a string that is the same for equal values, in any process. It is stored in journals, so its format must
 * never change.
 */
export const identityOf = (value: unknown): string => computeIdentity(defaultMaxDepth, value)

/**
 * Hashes a value's content to a number. `cache` is only for in-memory child workflows, which share one cache per
 * calling step. Passing `cache` also selects their lower depth limit.
 */
export const fingerprintOf = (value: unknown, cache?: IdentityCache): number =>
  fingerprintOfIdentity(computeIdentity(cache === undefined ? defaultMaxDepth : inMemoryChildMaxDepth, value, cache))

export const fingerprintOfIdentity = (identity: string): number => Number.parseInt(hash(identity).slice(-10), 36)

/** An object's nested values, and how to order their hashes: unchanged, sorted, or sorted as key-value pairs. */
interface Content {
  readonly children: ReadonlyArray<unknown>
  readonly order: "given" | "sorted" | "pairs"
}

/** Uses an explicit stack rather than recursion, because a long linked list would overflow the call stack. */
const computeIdentity = (maxDepth: number, root: unknown, cache: IdentityCache = new WeakMap()): string => {
  const stack: Array<Content & { readonly value: object; readonly identities: Array<string> }> = []
  /**
   * Returns the identity string of a primitive or of an object seen before. Any other object is pushed on the stack, so
   * that its nested values are processed first.
   */
  const enter = (value: unknown): string | undefined => {
    if (stack.length > maxDepth) throw new RangeError("A value is too large to be compared")
    if (typeof value !== "object" || value === null) return primitiveIdentity(value)
    const cached = cache.get(value) ?? bytesIdentity(value)
    cache.set(value, cached ?? "")
    if (cached === undefined) stack.push({ ...contentOf(value), value, identities: [] })
    return cached
  }
  let identity = enter(root)
  for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
    const { order, children, identities, value } = top
    if (identity !== undefined) identities.push(identity)
    if (identities.length < children.length)
      identity = identities.length in children ? enter(children[identities.length]) : ""
    else {
      identity = hash(`${inOrder(identities, order)}`)
      cache.set(value, identity)
      stack.pop()
    }
  }
  return identity!
}

const primitiveIdentity = (value: unknown): string =>
  typeof value === "function" ? "function" : `${typeof value} ${JSON.stringify(String(value))}`

const contentOf = (value: object): Content => {
  if (Redacted.isRedacted(value)) return { children: [Redacted.value(value)], order: "given" }
  if (Array.isArray(value)) return { children: value, order: "given" }
  if (isMap(value) || isSet(value)) return { children: Array.from<unknown>(value), order: "sorted" }
  // Ignore an error's stack trace, because it differs between processes.
  if (isError(value)) return { children: [value.name, value.message, { ...value, stack: undefined }], order: "given" }
  if (Predicate.hasProperty(value, "toJSON") && Predicate.isFunction(value.toJSON)) {
    const { toJSON } = value
    // An item of a run in memory need not be serializable, so its `toJSON` may throw.
    const children = tryOr(() => [toJSON.call(value)], undefined)
    if (children !== undefined) return { children, order: "given" }
  }
  const children: Array<unknown> = []
  for (const [key, child] of Object.entries(value)) children.push(key, child)
  return { children, order: "pairs" }
}

const inOrder = (identities: Array<string>, order: Content["order"]): ReadonlyArray<string> => {
  if (order !== "pairs") return order === "sorted" ? identities.sort() : identities
  const pairs: Array<string> = []
  for (let index = 0; index < identities.length; index += 2) pairs.push(`${identities[index]}:${identities[index + 1]}`)
  return pairs.sort()
}

// `Buffer` does not exist in every runtime, so it is declared optional.
const { Buffer } = globalThis as { readonly Buffer?: { readonly prototype: object } }

/**
 * A fast path for byte arrays, which gives the same result as the general traversal without allocating a string per
 * byte. Returns `undefined` for other objects.
 */
const bytesIdentity = (value: object): string | undefined => {
  if (!isUint8Array(value)) return undefined
  const prototype = localPrototypeOf(value)
  if (prototype === Buffer?.prototype) return bufferIdentity(value)
  return prototype === Uint8Array.prototype ? uint8ArrayIdentity(value) : undefined
}

const byteIdentities = /* @__PURE__ */ Array.from({ length: 256 }, (_, byte) => primitiveIdentity(byte))

/** Must match the hash of what a Buffer's `toJSON` returns, which is `{ type: "Buffer", data }`. */
const bufferIdentity = (bytes: Uint8Array): string => {
  const data = new StringHasher()
  for (let index = 0; index < bytes.length; index++)
    data.add(index === 0 ? "" : ",").add(byteIdentities[bytes[index]!]!)
  return hash(hash(`string "data":${data.digest},string "type":string "Buffer"`))
}

/** Hashes a Uint8Array like an object whose keys are the indexes. Keys are sorted as strings: 0, 1, 10, 11, 2. */
const uint8ArrayIdentity = (bytes: Uint8Array): string => {
  const hasher = new StringHasher()
  const add = (index: number, key: string): void => {
    hasher
      .add(index === 0 ? 'string "' : ',string "')
      .add(key)
      .add('":')
      .add(byteIdentities[bytes[index]!]!)
    for (let digit = 0; index > 0 && digit < 10 && index * 10 + digit < bytes.length; digit++)
      add(index * 10 + digit, key + digit)
  }
  for (let index = 0; index < Math.min(10, bytes.length); index++) add(index, String(index))
  return hasher.digest
}
