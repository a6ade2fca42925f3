/** Resources that all callers with equal settings share within a process. */
import { Effect, Equal, Hash, Predicate, RcMap, Redacted, Scope } from "effect"
import { isUint8Array, localPrototypeOf } from "../../../core/base/realms.ts"

type Sharing<A, E> = (settings: unknown, open: Effect.Effect<A, E, Scope.Scope>) => Effect.Effect<A, E, Scope.Scope>

/** Returns a function that opens a resource, unless one with these settings is open. The resource closes with the scope of its last user. */
export const sharing = <A, E>(): Sharing<A, E> => {
  const making = RcMap.make({ lookup: ({ open }: Wanted<A, E>) => open })
  const resources = Effect.runSync(Scope.provide(making, Scope.makeUnsafe()))
  return (settings, open) =>
    // There, a socket belongs to the request that has opened it.
    globalThis.navigator?.userAgent === "Cloudflare-Workers"
      ? open
      : RcMap.get(resources, new Wanted(JSON.stringify(comparable(settings)), open))
}

class Wanted<A, E> implements Equal.Equal {
  readonly settings: string
  readonly open: Effect.Effect<A, E, Scope.Scope>

  constructor(settings: string, open: Effect.Effect<A, E, Scope.Scope>) {
    this.settings = settings
    this.open = open
  }

  [Equal.symbol](other: Equal.Equal): boolean {
    return other instanceof Wanted && other.settings === this.settings
  }

  [Hash.symbol](): number {
    return Hash.string(this.settings)
  }
}

/** Plain data is equal by its content. Other objects equal only themselves: they may have a secret in a private field. */
const comparable = (value: unknown): unknown => {
  if (!Predicate.isObjectKeyword(value)) return value
  if (Redacted.isRedacted(value)) return Redacted.value(value)
  if (Array.isArray(value) || isUint8Array(value)) return Array.from(value, comparable)
  return localPrototypeOf(value) === Object.prototype ? Object.entries(value).map(comparable) : idOf(value)
}

const ids = new WeakMap<object, string>()

/** Returns a setting that is equal only for the same object. */
export const idOf = (value: object): string => {
  const id = ids.get(value) ?? crypto.randomUUID()
  ids.set(value, id)
  return id
}
