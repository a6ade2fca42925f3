/**
 * Hand-written code for a program that needs only rows: a table of runs and a table of their steps, on Node's own SQLite. All writes of one
 * turn of the event loop are one transaction.
 */
import { DatabaseSync } from "node:sqlite"

/** Load of a measurement: the number of concurrent runs, the number of states of each run, and their payload. */
export interface Load {
  readonly runs: number
  readonly states: number
  readonly payload: string
}

/** Opens a file, and returns functions that write a run or a whole load into it. */
export const openByHand = (filename: string) => {
  const db = new DatabaseSync(filename)
  db.exec(`pragma journal_mode = wal; pragma synchronous = full;
    create table run (n integer primary key, id text not null unique, payload text not null) strict;
    create table step (
      n integer primary key, run integer not null, seq integer not null, place text not null, payload text not null,
      at integer not null, unique (run, seq)
    ) strict`)
  const insertRun = db.prepare("insert into run (id, payload) values (?, ?)")
  const insertStep = db.prepare("insert into step (run, seq, place, payload, at) values (?, ?, ?, ?, ?)")
  let started = 0

  /** Pending writes. Each write returns a function that wakes its caller after the commit. */
  let queue: Array<() => () => void> = []

  const write = <A>(job: () => A): Promise<A> =>
    new Promise((resolve) => {
      const isFirst = queue.length === 0
      queue.push(() => {
        const result = job()
        return () => resolve(result)
      })
      if (isFirst) setImmediate(flush)
    })

  const flush = () => {
    const batch = queue
    queue = []
    db.exec("begin immediate")
    const written = batch.map((job) => job())
    db.exec("commit")
    for (const tell of written) tell()
  }

  /** Writes the row of a run, and returns its key. */
  const start = (id: string, payload: string): Promise<number> =>
    write(() => Number(insertRun.run(id, payload).lastInsertRowid))

  const work = ({ payload, runs, states }: Load) => {
    const run = async () => {
      const key = await start(String(started++), payload)
      for (let seq = 0; seq < states; seq++) await write(() => insertStep.run(key, seq, "State", payload, Date.now()))
    }
    return Promise.all(Array.from({ length: runs }, run))
  }
  return { start, work, close: () => db.close() }
}
