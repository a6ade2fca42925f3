/**
 * Replaces `test/laws/journals.ts` in workerd, so that the scenarios use a Durable Object's journal instead of a SQLite
 * file.
 */
import { Effect } from "effect"
import { type ObjectStorage, openStorage } from "../../../../src/durable/backends/cloudflare/storage.ts"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { inCalls } from "../../../laws/calls.ts"

/** Holds the storage of the Durable Object that is running scenarios. Only one object does so at a time. */
export const current: { storage?: ObjectStorage } = {}

export const journals = {
  memory: Effect.succeed(Effect.sync(() => make(new MemoryDatabase()))),
  SQLite: Effect.sync(() => Effect.succeed(inCalls(openStorage(current.storage!).journal)))
}
