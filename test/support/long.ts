/** Declares tests that only `test:long` or `test:search` runs. The other commands run just one case of each slow kind. */
import { describe, it } from "@effect/vitest"

export const isLong: boolean = process.env.SLUICE_LONG === "true"

/** Accepts any chain of properties and calls, such as `.live.each(rows)(name, test)`, and declares no test. */
// Sound, because no caller uses the result of a declaration.
export const nothing: never = new Proxy(() => {}, {
  get: (): unknown => nothing,
  apply: (): unknown => nothing
}) as never

/** `describe` and `it` for cases that run only in the long tests. */
export const long: { readonly describe: typeof describe; readonly it: typeof it } = isLong
  ? { describe, it }
  : { describe: nothing, it: nothing }

/**
 * Makes the `it` of a `layer` block declare its cases only in the long tests. `long.it` would lack the services of that
 * Layer.
 */
export const longOf = <It>(own: It): It => (isLong ? own : nothing)
