/** Formats the rows of the simulator's summary. */

const maxSeeds = 20

export const row = (count: number, text: string): string => `${String(count).padStart(6)}  ${text}`

export const someSeeds = (seeds: ReadonlyArray<number>): string =>
  `(seed ${seeds.slice(0, maxSeeds).join(", ")}${seeds.length > maxSeeds ? ", …" : ""})`
