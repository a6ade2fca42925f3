/** Lists the cells of the survey. A cell is one feature, in one journal, through one interface. */
import { allInterfaces, allJournals, type Feature, type Interface, type JournalName } from "./Feature.ts"
import { deploys } from "./features/deploys.ts"
import { families } from "./features/families.ts"
import { limits } from "./features/limits.ts"
import { messages } from "./features/messages.ts"
import { operations } from "./features/operations.ts"
import { parallel } from "./features/parallel.ts"
import { steps } from "./features/steps.ts"
import { testKit } from "./features/testKit.ts"

export const features: Readonly<Record<string, Feature>> = {
  ...steps,
  ...messages,
  ...parallel,
  ...families,
  ...limits,
  ...operations,
  ...deploys,
  ...testKit
}

export interface Cell {
  readonly feature: string
  readonly journal: JournalName
  readonly via: Interface
  /** The ordinary number of units. */
  readonly size: number
}

/** Keeps the rounds about equally long, although a unit's cost depends on the journal. */
const sizeFactors: Record<JournalName, number> = { none: 5, memory: 1, sqlite: 1, postgres: 0.5 }

/** HTTP needs a journal, and the CLI needs one that it can open. */
const reaches = (via: Interface, journal: JournalName) =>
  journal === "none" ? via === "effect" || via === "promise" : journal !== "memory" || via !== "cli"

export const selectCells = (words: ReadonlyArray<string>, scale: number): ReadonlyArray<Cell> => {
  const names: ReadonlyArray<string> = [...allJournals, ...allInterfaces]
  const featureWords = words.filter((word) => !names.includes(word))
  const isChosen = (name: string, kind: ReadonlyArray<string>) =>
    words.includes(name) || !kind.some((other) => words.includes(other))
  const cells = Object.entries(features)
    .filter(([feature]) => featureWords.length === 0 || featureWords.some((word) => feature.includes(word)))
    .flatMap(([feature, { journals, sizes }]) =>
      journals.flatMap((journal) =>
        allInterfaces.flatMap((via) => {
          const size = sizes[via]
          // A feature of the CLI alone, such as comparing two modules, may need no journal.
          const isOffered = size !== undefined && (reaches(via, journal) || Object.keys(sizes).length === 1)
          return isOffered && isChosen(journal, allJournals) && isChosen(via, allInterfaces)
            ? [{ feature, journal, via, size: Math.ceil(size * scale * sizeFactors[journal]) }]
            : []
        })
      )
    )
  if (cells.length === 0) throw new Error(`No cell matches. The features are:\n${Object.keys(features).join("\n")}`)
  return cells
}
