/** Runs the shared contract tests against each journal that needs no server. */
import { Effect } from "effect"
import { encodedJournal } from "../../../src/durable/journal/encodedJournal.ts"
import { memoryJournal, sqliteJournal, storedJournal } from "../kinds.ts"
import { testJournal } from "./journal.ts"

const reverse = (text: string) => [...text].reverse().join("")
const backwards = { encode: reverse, decode: reverse }

const notInMemory = ["stamps", "past"] as const

testJournal("MemoryJournal", memoryJournal, notInMemory)
testJournal("SqliteJournal", sqliteJournal)
testJournal("a journal in the storage of a browser", storedJournal, notInMemory)
testJournal(
  "a journal with a codec",
  Effect.map(memoryJournal, (open) => Effect.map(open, (journal) => encodedJournal(journal, backwards))),
  notInMemory
)
