/**
 * All runs of a crash test use the same idempotency keys, so a charge that an earlier run left in the ledger hides one
 * that a crash has lost.
 *
 * Only the test can prevent that. Rebuilding a Layer that the test provides would run its finalizer, which may drop a shared table,
 * and looking at the ledger between runs would call `effects`, which may empty it.
 */
import { Context, Layer, Predicate } from "effect"

/** `provided` has the test's own services, and `first` and `second` have those of `world` in two runs. */
export const sharedWorldProblems = (
  provided: Context.Context<never>,
  first: Context.Context<never>,
  second: Context.Context<never>
): ReadonlyArray<string> => {
  const services = [...Context.omit(Layer.CurrentMemoMap)(first).mapUnsafe]
  const shared = services
    .filter(([key, service]) => Predicate.isObjectKeyword(service) && provided.mapUnsafe.get(key) === service)
    .map(([key]) => `'${key}'`)
  if (shared.length > 0) return [advise(`the test itself provides ${shared.join(", ")} of \`world\``)]
  const hasNewService = services.some(([key, service]) => second.mapUnsafe.get(key) !== service)
  return hasNewService ? [] : [advise("`world` has no service that is new in each run")]
}

const advise = (reason: string): string =>
  `a run may see what an earlier run left behind, because ${reason}. That can hide a lost or double charge. Empty the ledger in \`reset\`, or create it inside a Layer, as \`Layer.sync\` does, and pass \`world: Layer.fresh(layer)\``
