/**
 * The SQLite journal logic that is used both with a local file and in a Cloudflare Durable Object. Nothing in this
 * folder depends on Node. Methods that write expect their caller to have started a transaction.
 */
import { Inboxes } from "./Inboxes.ts"
import { Ownership } from "./Ownership.ts"
import { inlinePartValues, type PartValues } from "./PartValues.ts"
import { Queues } from "./Queues.ts"
import { Reader } from "./Reader.ts"
import { Runs } from "./Runs.ts"
import type { Sql } from "./Sql.ts"
import { Tables } from "./Tables.ts"

export interface JournalOperations {
  readonly tables: Tables
  readonly reader: Reader
  readonly inboxes: Inboxes
  readonly queues: Queues
  readonly runs: Runs
  readonly ownership: Ownership
}

export const makeOperations = (
  db: Sql,
  onAwaitedRunEnded: () => void,
  partValues: PartValues = inlinePartValues
): JournalOperations => {
  const tables = new Tables(db, partValues)
  const [reader, inboxes, queues] = [new Reader(tables), new Inboxes(tables), new Queues(tables)]
  const runs = new Runs(tables, inboxes, queues, onAwaitedRunEnded)
  return { tables, reader, inboxes, queues, runs, ownership: new Ownership(tables, reader, queues) }
}
