import { sqliteJournal, storedJournal } from "../../kinds.ts"
import { postgresJournal, serverOfTests } from "../../postgres.ts"
import { describeFinalStates } from "./finalStates.ts"

const server = serverOfTests()

describeFinalStates("browser storage", storedJournal)
describeFinalStates("SQLite", sqliteJournal)
describeFinalStates(
  "PostgreSQL",
  postgresJournal(() => server().url)
)
