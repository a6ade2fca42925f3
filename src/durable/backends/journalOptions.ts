/** Options of the journals. They have their own file, so that `sluice/types` needs no database driver. */
import type { Duration } from "effect"
import type { Codec } from "../journal/encodedJournal.ts"

// The absent functions tell a list from a codec. Without them, the compiler does not name the function that a codec lacks.
type CodecList = readonly [Codec, ...ReadonlyArray<Codec>] & {
  readonly encode?: undefined
  readonly decode?: undefined
}

/** Options for the storage of runs in PostgreSQL, and for their recovery. */
export interface PostgresOptions {
  /**
   * Schema of the tables, written as it is stored: capitals, dots and quotes need no quoting. 1 to 63 bytes. Default: `sluice`. If the
   * schema or the tables are missing, the first process creates them, and needs the right to do so.
   */
  readonly schema?: string | undefined
  /**
   * Time for which a process keeps its runs without a heartbeat, because it is suspended, its event loop is blocked or
   * the network is cut. A finite duration of at least a millisecond. Default: 10 seconds. The runs of a process that
   * has died are recovered at once, unless it has no `sessions`.
   */
  readonly lease?: Duration.Input | undefined
  /**
   * Whether a connection keeps its session. Without sessions, the runs of a process that has died continue after its `lease`, and the
   * process asks for the changes of others five times a second. Default: `false` if there is a pooler or a proxy in between, otherwise `true`.
   */
  readonly sessions?: boolean | undefined
  /**
   * Codec that encrypts or compresses the data of runs: payloads, inputs, store values, signals and failures. Without a codec, anyone who
   * can read the server can read this data. Names, ids and tags are never encoded, as runs are found by them. With a list of codecs, the
   * journal can read what each of them has written.
   */
  readonly codec?: Codec | CodecList | undefined
}

/** Options for the storage of runs in a file, and for their recovery. */
export interface SqliteOptions {
  /** Path of the file. The file is created if it is missing, but its folder is not. */
  readonly filename: string
  /**
   * Time for which the owner keeps its runs without a heartbeat, because it is suspended or its event loop is blocked.
   * A finite duration of at least a millisecond. Default: 10 seconds. A process that is suspended while it writes keeps
   * the file locked until it continues or crashes. The runs of a process that has crashed are recovered at once.
   */
  readonly lease?: Duration.Input | undefined
  /**
   * Codec that encrypts or compresses the data of runs: payloads, inputs, store values, signals and failures. Without a codec, anyone who
   * can read the file can read this data. Names, ids and tags are never encoded, as runs are found by them. With a list of codecs, the
   * journal can read what each of them has written.
   */
  readonly codec?: Codec | CodecList | undefined
}
