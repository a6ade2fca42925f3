/** Replaces `test/laws/journals.ts` in workerd: the journal of an object has the place of the SQLite file. */
import { Effect } from "effect"
import { type ObjectStorage, openStorage } from "../../../../src/durable/backends/cloudflare/storage.ts"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { inCalls } from "../../../laws/calls.ts"
import type { Journal } from "../../../laws/journals.ts"

/** Has the storage of the object that plays. Objects play one after the other. */
export const present: { storage?: ObjectStorage } = {}

/** Only the failover needs a memory, and an object has no replica. */
export const memories = new WeakMap<Journal, MemoryDatabase>()

export const journals = {
  memory: Effect.succeed(Effect.sync(() => make(new MemoryDatabase()))),
  SQLite: Effect.sync(() => Effect.succeed(inCalls(openStorage(present.storage!).journal)))
}
