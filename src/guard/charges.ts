/**
 * Computes what one call costs under each limit of a `Guard.sharedRate`, and keeps the cost up to date while the call
 * waits.
 */
import { type Clock, Duration, Record, Result } from "effect"
import { bindAsyncContext } from "../core/base/asyncHooks.ts"
import { InvalidOptions } from "../core/base/Errors.ts"
import { hash } from "../core/base/hash.ts"
import { countProblems, periodProblems } from "../core/base/numericValidation.ts"
import type { SharedRateOptions } from "./options.ts"

type Limits = SharedRateOptions["limits"]

/** How much of one rate limit a single call uses up. */
export interface Charge {
  /** The key of the limit in the journal's rate limit record. */
  readonly name: string
  /** The call's cost, as time. With a limit of 10 calls per second, each call costs about 100 milliseconds. */
  readonly millis: number
  /** Allows short bursts: a call may start this many milliseconds earlier than it would if calls were evenly spaced. */
  readonly burstMillis: number
  /** Whether all tenants (customers) share the limit, rather than each having their own. */
  readonly isCommon: boolean
  readonly retryAfter: Limits[string]["retryAfter"]
}

/** Records a call that starts at `at` in `usedUntil`, which says when each limit is free again. */
export const applyCharges = (usedUntil: Map<string, number>, charges: ReadonlyArray<Charge>, at: number): void => {
  for (const { millis, name } of charges) usedUntil.set(name, Math.max(usedUntil.get(name) ?? at, at) + millis)
}

/** Whether a call may use a start time that was reserved for another call, without exceeding any limit. */
export const fitsWithin = (charges: ReadonlyArray<Charge>, reserved: ReadonlyArray<Charge>): boolean =>
  charges.every(({ burstMillis, millis, name }) =>
    reserved.some((other) => other.name === name && millis <= other.millis && burstMillis >= other.burstMillis)
  )

const rereadIntervalMillis = 1000

/**
 * Reads the options of a rate-limited call, and throws `InvalidOptions` if they are invalid.
 *
 * A call can wait for hours, and its limits may change meanwhile. So the returned `charges` function calls
 * `readOptions` again, at most once a second, to update each `limit` and `window`. It does so in the caller's original
 * async context, because `readOptions` may read per-customer settings from an `AsyncLocalStorage`.
 */
export const readCall = (
  readOptions: () => SharedRateOptions,
  clock: Clock.Clock
): { readonly tenant: string; readonly charges: () => ReadonlyArray<Charge> } => {
  const { limits, tenant = "" } = readOptions()
  let current = computeCharges(limits, tenant)
  let readAt = clock.currentTimeMillisUnsafe()
  const reread = bindAsyncContext(() => {
    const latest = readOptions()
    if ((latest.tenant ?? "") !== tenant) return current
    const updated = Record.map(limits, (original, name) => {
      const { limit, window } = latest.limits[name] ?? original
      return { ...original, limit, window }
    })
    return computeCharges(updated, tenant)
  })
  const charges = () => {
    const now = clock.currentTimeMillisUnsafe()
    if (Math.abs(now - readAt) < rereadIntervalMillis) return current
    readAt = now
    // If the options have become invalid, keep the last valid ones rather than fail a call that is already waiting.
    current = Result.getOrElse(Result.try(reread), () => current)
    return current
  }
  return { tenant, charges }
}

const computeCharges = (limits: Limits, tenant: string): ReadonlyArray<Charge> =>
  Object.entries(limits).map(([name, { limit, perTenant = false, retryAfter, tokens = 1, window }]) => {
    const problems = [
      ...countProblems(`\`${name}.limit\``, limit, 1),
      ...(Number.isFinite(tokens) && tokens >= 0
        ? []
        : [`\`${name}.tokens\` must be a finite number of at least 0, not ${tokens}`]),
      ...periodProblems(`\`${name}.window\``, window),
      ...(tokens > limit
        ? [`a call takes ${tokens} tokens of '${name}', whose limit is ${limit}: split it into smaller calls`]
        : [])
    ]
    if (problems.length > 0) throw new InvalidOptions({ of: "Guard.sharedRate", problems })
    const windowMillis = Duration.toMillis(window)
    const burstMillis = windowMillis / 20
    return {
      // Hash the name, because it may contain a tenant's name, and the journal does not encrypt the rate limit record.
      name: hash(JSON.stringify(perTenant ? [name, tenant] : [name])),
      // Calls may start up to `burstMillis` early, which would fit extra calls into a window. To stay within the limit,
      // space the calls as if the window were `burstMillis` longer.
      millis: ((windowMillis + burstMillis) * tokens) / limit,
      burstMillis,
      isCommon: !perTenant,
      retryAfter
    }
  })
