import { sqliteJournal } from "../../kinds.ts"
import { postgresJournal, serverOfTests } from "../../postgres.ts"
import { describeChangedLimits } from "./changedLimits.ts"

const server = serverOfTests()

describeChangedLimits("SQLite", sqliteJournal)
describeChangedLimits(
  "PostgreSQL",
  postgresJournal(() => server().url)
)
