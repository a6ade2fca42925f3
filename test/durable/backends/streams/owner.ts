/** A process that streams an endless answer, until the test kills or freezes it. */
import { open, work } from "sluice/promise"
import { chatOf } from "./chat.ts"
import { journalAt } from "./journals.ts"

process.stdin.resume().on("end", () => process.exit())
const [address, way] = process.argv.slice(2)
const journal = journalAt(address!)
await (way === "open" ? open(chatOf(true), { journal }) : work(chatOf(true), { journal, timeout: "10 minutes" }))
