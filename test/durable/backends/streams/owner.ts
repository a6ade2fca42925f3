/** A process that never ends its answer. */
import { open } from "sluice/promise"
import { chatOf } from "./chat.ts"
import { journalAt } from "./journals.ts"

await open(chatOf(true), { journal: journalAt(process.argv[2]!) })
process.stdin.resume().on("end", () => process.exit())
