/** Everything that a service can import to run workflows durably on SQLite. `size.ts` measures its bundle. */
export * from "sluice"
export * as Durable from "sluice/durable"
export * as SqliteJournal from "sluice/durable/sqlite"
