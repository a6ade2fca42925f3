/**
 * Rules of a journal in SQLite, for a file and for a Durable Object. Nothing in this folder needs Node. The caller of a method that writes has
 * already started a transaction.
 */
import { Messages } from "./Inboxes.ts"
import { Ownership } from "./Ownership.ts"
import { inRows, type PartValues } from "./PartValues.ts"
import { Queues } from "./Queues.ts"
import { Reader } from "./Reader.ts"
import { Runs } from "./Runs.ts"
import type { Sql } from "./Sql.ts"
import { Tables } from "./Tables.ts"

export interface Rules {
  readonly tables: Tables
  readonly reader: Reader
  readonly messages: Messages
  readonly queues: Queues
  readonly runs: Runs
  readonly ownership: Ownership
}

/** `awaitedHasEnded` is called in the transaction in which a run ends that another process waits for. */
export const makeRules = (db: Sql, awaitedHasEnded: () => void, partValues: PartValues = inRows): Rules => {
  const tables = new Tables(db, partValues)
  const [reader, messages, queues] = [new Reader(tables), new Messages(tables), new Queues(tables)]
  const runs = new Runs(tables, messages, queues, awaitedHasEnded)
  return { tables, reader, messages, queues, runs, ownership: new Ownership(tables, reader, queues) }
}
