/**
 * Options for the SQLite and PostgreSQL journals. They are in a separate file so that `sluice/types` can export them
 * without importing a database driver.
 */
import type { Duration } from "effect"
import type { Codec } from "../journal/encodedJournal.ts"

// Declaring `encode` and `decode` as absent lets the compiler tell a list from a single codec. The compile error for an
// incomplete codec can then name the missing function.
type CodecList = readonly [Codec, ...ReadonlyArray<Codec>] & {
  readonly encode?: undefined
  readonly decode?: undefined
}

/** Options that control how runs are stored in PostgreSQL, and how they are recovered after a crash. */
export interface PostgresOptions {
  /**
   * The PostgreSQL schema that holds the tables, 1 to 63 bytes long. Write the name exactly as it is stored: capitals,
   * dots and quotes need no quoting. Default: `sluice`. If the schema or the tables are missing, the first process
   * creates them, and needs permission to do so.
   */
  readonly schema?: string | undefined
  /**
   * How long a process can go without a heartbeat before it loses its runs. Must be finite and at least a millisecond.
   * Default: 10 seconds.
   *
   * Heartbeats stop while a process is suspended, its event loop is blocked or the network is down. If a process dies,
   * its runs are recovered immediately, unless `sessions` is `false`.
   */
  readonly lease?: Duration.Input | undefined
  /**
   * Whether each connection keeps the same PostgreSQL session from one statement to the next. If `false`, a dead
   * process's runs continue only after its `lease` expires, and each process polls for changes five times a second.
   * Default: `false` if the connection goes through a pooler or proxy, otherwise `true`.
   */
  readonly sessions?: boolean | undefined
  /**
   * Encrypts or compresses run data: payloads, inputs, store values, signals and failures. Without a codec, anyone with
   * read access to the database can read this data. Names, ids and tags are never encoded, because runs are looked up
   * by them. Given a list of codecs, the journal can read data written by any of them.
   */
  readonly codec?: Codec | CodecList | undefined
}

/** Options that control how runs are stored in a SQLite file, and how they are recovered after a crash. */
export interface SqliteOptions {
  /** The path of the database file. The file is created if it is missing, but its folder is not. */
  readonly filename: string
  /**
   * How long the process that executes the runs can go without a heartbeat before another process takes over. Must be
   * finite and at least a millisecond. Default: 10 seconds.
   *
   * Heartbeats stop while a process is suspended or its event loop is blocked. However, a process that is suspended
   * during a write keeps the file locked until it resumes or crashes. If a process crashes, its runs are recovered
   * immediately.
   */
  readonly lease?: Duration.Input | undefined
  /**
   * Encrypts or compresses run data: payloads, inputs, store values, signals and failures. Without a codec, anyone who
   * can read the file can read this data. Names, ids and tags are never encoded, because runs are looked up by them.
   * Given a list of codecs, the journal can read data written by any of them.
   */
  readonly codec?: Codec | CodecList | undefined
}
