/**
 * The baseline for the SQLite benchmarks: hand-written code that only inserts a row per run and per step, with no
 * engine. All writes in one turn of the event loop share a transaction.
 */
import { DatabaseSync } from "node:sqlite"

/** A benchmark workload: how many runs execute concurrently, how many states each passes through, and their payload. */
export interface Load {
  readonly runs: number
  readonly states: number
  readonly payload: string
}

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

  /**
   * The writes waiting for the next transaction. Each returns a callback that resolves its caller's Promise after the
   * commit.
   */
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
    for (const resolveCaller of written) resolveCaller()
  }

  /** Inserts a run's row and returns its primary key. */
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
