/**
 * Seeds of all random tests. CI has a fixed one, so that its result depends on the code alone. `SLUICE_SEEDS` asks for that many new
 * seeds, and `SLUICE_SEED` repeats one.
 */
import * as fc from "fast-check"

export const numberOf = (name: string) => (process.env[name] === undefined ? undefined : Number(process.env[name]))

const count = numberOf("SLUICE_SEEDS")

export const seeds =
  count === undefined
    ? [numberOf("SLUICE_SEED") ?? 611504806]
    : Array.from({ length: count }, () => Math.floor(Math.random() * 2 ** 31))

fc.configureGlobal({ seed: seeds[0]! })
