/**
 * The seeds of all randomized tests. The default seed is fixed, so that CI results depend only on the code.
 * `SLUICE_SEEDS` sets a number of fresh seeds, and `SLUICE_SEED` replays a particular seed.
 */
import * as fc from "fast-check"

export const numberOf = (name: string) => (process.env[name] === undefined ? undefined : Number(process.env[name]))

const count = numberOf("SLUICE_SEEDS")

export const seeds =
  count === undefined
    ? [numberOf("SLUICE_SEED") ?? 611504806]
    : Array.from({ length: count }, () => Math.floor(Math.random() * 2 ** 31))

fc.configureGlobal({ seed: seeds[0]! })
