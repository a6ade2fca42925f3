/**
 * The list of the saved journals. `write.ts` and `writeTexts.ts` add to it and the tests loop over it, so a new journal is tested
 * as soon as it is saved.
 */
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"

/** A saved journal, which has one file for each kind of storage. */
export interface Stored {
  /** The name of its files, without their endings. */
  readonly name: string
  /** The folder whose `runs.ts` left the runs. Without one, `leave.ts` left them. */
  readonly folder?: string | undefined
  /** The earlier journal that the release upgraded and continued, if it did not start these runs itself. */
  readonly from?: string | undefined
  /** When the files for SQLite and PostgreSQL were written. */
  readonly written: string
  /** When the files for browser storage and a Durable Object were written, if that differs. */
  readonly textsWritten?: string
}

const path = join(import.meta.dirname, "journals/manifest.json")

/** All saved journals, from the oldest to the newest. */
export const manifest: ReadonlyArray<Stored> = JSON.parse(readFileSync(path, "utf8"))

/** Returns the journals of a folder, or those of `leave.ts`. Throws if there are none, because a loop over them would test nothing. */
export const savedFrom = (folder: string | undefined): ReadonlyArray<Stored> => {
  const journals = manifest.filter((stored) => stored.folder === folder)
  if (journals.length === 0) throw new Error(`No journal was saved from \`${folder}\`. Save one with \`write.ts\``)
  return journals
}

/** The format of a journal's tables, which its name begins with. */
export const formatOf = ({ name }: Pick<Stored, "name">): number => Number(name.split("-")[1])

/** The format in which a journal's runs began, which decides their keys. */
export const formatOfRuns = ({ from, name }: Stored): number => formatOf({ name: from ?? name })

export const savedAs = (name: string): Stored => {
  const journal = manifest.find((stored) => stored.name === name)
  if (journal === undefined) throw new Error(`The manifest has no journal \`${name}\`. Save it with \`write.ts\``)
  return journal
}

/** Adds a journal to the manifest's file, or replaces the entry that has its name. */
export const record = (journal: Stored): void => {
  const index = manifest.findIndex(({ name }) => name === journal.name)
  const journals = index === -1 ? [...manifest, journal] : manifest.with(index, journal)
  writeFileSync(path, `${JSON.stringify(journals, undefined, 2)}\n`)
}
