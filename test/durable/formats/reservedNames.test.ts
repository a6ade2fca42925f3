import { readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { Predicate, Record, Struct } from "effect"
import { expect, it } from "vitest"
import { metadataNames } from "../../../src/core/engine/names/runMetadata.ts"
import * as engineNames from "../../../src/core/engine/names/storedNames.ts"
import { runEntries } from "../../../src/durable/journal/runEntries.ts"
import * as journalNames from "../../../src/durable/journal/storedNames.ts"

/** The stored rows, and the keys under which their runs continue. */
const stored = readdirSync(import.meta.dirname, { encoding: "utf8", recursive: true })
  .filter((file) =>
    /-(names|marks|situations|joins|blocks|timeouts|catches|late|stops|reasons|records)\.sql$|\.txt$/.test(file)
  )
  .flatMap((file) => readFileSync(join(import.meta.dirname, file), "utf8").match(/^(INSERT| {2}~).*/gm) ?? [])
  .join("\n")

/** Returns the names that an export stands for, with `*` for the arguments of a function. */
const namesOf = (value: unknown): ReadonlyArray<string> => {
  const names = Predicate.isFunction(value) ? value("*", "*", "*") : value
  return (Predicate.isObject(names) ? Object.values(names) : [names]).filter(Predicate.isString)
}

const isStored = (name: string): boolean =>
  new RegExp(`['"/]${name.replaceAll(".", "\\.").replaceAll("*", "[^']{1,60}")}`).test(stored)

/** List a new name here, with `*` for its arguments, until the next release saves a journal that has it. */
const unreleased: ReadonlyArray<string> = []

it("the sample journals contain examples of the names that Sluice reserves for its own records", () => {
  const all = {
    ...engineNames,
    ...journalNames,
    ...Struct.omit(metadataNames, ["lateWork"]),
    ...Record.map(runEntries, ({ name }) => name),
    timerCallName: engineNames.timerCallName(1, "*", 1),
    branchRecord: engineNames.branchRecord("*", "work", 0),
    onceRowName: journalNames.onceRowName("*", true, undefined)
  }
  const missing = Object.values(all)
    .flatMap(namesOf)
    .filter((name) => !isStored(name))
  expect(missing).toEqual(unreleased)
})
