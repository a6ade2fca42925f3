/** The lines of a summary. */

const mostSeeds = 20

export const row = (count: number, text: string): string => `${String(count).padStart(6)}  ${text}`

export const someSeeds = (seeds: ReadonlyArray<number>): string =>
  `(seed ${seeds.slice(0, mostSeeds).join(", ")}${seeds.length > mostSeeds ? ", …" : ""})`
