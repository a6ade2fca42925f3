/** Lets callers in one process share a resource, such as a connection pool, if they ask for it with equal settings. */
import { Effect, Equal, Hash, Predicate, RcMap, Redacted, Scope } from "effect"
import { isUint8Array, localPrototypeOf } from "../../../core/base/realms.ts"

type SharedOpener<A, E> = (
  settings: unknown,
  open: Effect.Effect<A, E, Scope.Scope>
) => Effect.Effect<A, E, Scope.Scope>

/**
 * Returns a function that opens a resource, or reuses one that is open with the same settings. The resource is closed
 * when its last user's scope closes.
 */
export const makeSharedOpener = <A, E>(): SharedOpener<A, E> => {
  const makeMap = RcMap.make({ lookup: ({ open }: ResourceKey<A, E>) => open })
  const resources = Effect.runSync(Scope.provide(makeMap, Scope.makeUnsafe()))
  return (settings, open) =>
    // Nothing is shared on Cloudflare Workers, because a socket there can only be used by the request that opened it.
    globalThis.navigator?.userAgent === "Cloudflare-Workers"
      ? open
      : RcMap.get(resources, new ResourceKey(JSON.stringify(toComparable(settings)), open))
}

class ResourceKey<A, E> implements Equal.Equal {
  readonly settings: string
  readonly open: Effect.Effect<A, E, Scope.Scope>

  constructor(settings: string, open: Effect.Effect<A, E, Scope.Scope>) {
    this.settings = settings
    this.open = open
  }

  [Equal.symbol](other: Equal.Equal): boolean {
    return other instanceof ResourceKey && other.settings === this.settings
  }

  [Hash.symbol](): number {
    return Hash.string(this.settings)
  }
}

/**
 * Converts settings to a form that can be compared as JSON. Plain data is compared by content. Other objects are
 * compared by identity, because they may differ in a private field, such as a password.
 */
const toComparable = (value: unknown): unknown => {
  if (!Predicate.isObjectKeyword(value)) return value
  if (Redacted.isRedacted(value)) return Redacted.value(value)
  if (Array.isArray(value) || isUint8Array(value)) return Array.from(value, toComparable)
  return localPrototypeOf(value) === Object.prototype ? Object.entries(value).map(toComparable) : objectId(value)
}

const ids = new WeakMap<object, string>()

/** Returns a unique id for an object, so that objects can be compared by identity after serialization. */
export const objectId = (value: object): string => {
  const id = ids.get(value) ?? crypto.randomUUID()
  ids.set(value, id)
  return id
}
