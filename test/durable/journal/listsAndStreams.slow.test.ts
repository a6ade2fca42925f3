import { Effect } from "effect"
import { encodedJournal } from "../../../src/durable/journal/encodedJournal.ts"
import { memoryJournal, sqliteJournal, storedJournal } from "../kinds.ts"
import { testConversations } from "./conversations.ts"

const codec = { encode: (text: string) => `<${text}>`, decode: (text: string) => text.slice(1, -1) }

testConversations("MemoryJournal", memoryJournal)
testConversations("SqliteJournal", sqliteJournal)
testConversations("a journal in the storage of a browser", storedJournal)
testConversations(
  "a journal with a codec",
  Effect.map(sqliteJournal, (open) => Effect.map(open, (journal) => encodedJournal(journal, codec)))
)
