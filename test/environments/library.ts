/** The exports that are bundled to simulate a second copy of the package. */
export { Workflow } from "sluice"
export * as Durable from "sluice/durable"
export * as SqliteJournal from "sluice/durable/sqlite"
export { JournalUnavailable } from "../../src/core/base/JournalUnavailable.ts"
