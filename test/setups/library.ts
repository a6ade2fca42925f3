/** The parts of the package that a second bundle has a copy of. */
export { Workflow } from "sluice"
export * as Durable from "sluice/durable"
export * as SqliteJournal from "sluice/durable/sqlite"
export { JournalUnavailable } from "../../src/core/base/JournalUnavailable.ts"
