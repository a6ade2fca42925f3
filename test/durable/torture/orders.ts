/** The configuration that a torture worker receives at startup. */
import { join } from "node:path"

/**
 * The points at which a worker can be halted: after doing work that is not yet in the journal, before a commit, after a
 * commit, and after claiming runs.
 */
export const boundaries = ["worked", "committing", "committed", "taken"] as const

export interface Orders {
  /** The folder for the journal and the ledger. */
  readonly folder: string
  /** How many parcels there are. */
  readonly parcels: number
  /** How many processes were started before this one. */
  readonly life: number
  /**
   * When the worker reaches the point `at` for the `count`th time, it sends itself `signal`. Without a signal, it waits
   * for input on stdin.
   */
  readonly halt?:
    | {
        readonly at: (typeof boundaries)[number]
        readonly count: number
        readonly signal?: "SIGKILL" | "SIGTERM" | undefined
      }
    | undefined
  /** Whether the handlers are async functions. Releases that do not support them ignore this. */
  readonly isAsync?: boolean | undefined
  /** Set if the worker is part of a cluster on PostgreSQL. Otherwise it uses a SQLite file. */
  readonly share?: Share | undefined
}

/** The role of one process in a cluster that shares a database. */
export interface Share {
  /** The URL of the PostgreSQL database. */
  readonly url: string
  /** Whether `url` points to a connection pooler. */
  readonly isPooled?: boolean
  /** Time without a heartbeat after which others continue its runs, in milliseconds. */
  readonly lease: number
  /** If set, each parcel is paid for by activities with this timeout, in real milliseconds. */
  readonly paymentTimeout?: number
  /** This process starts the parcels `first`, `first + of`, `first + 2 * of` and so on. */
  readonly first: number
  readonly of: number
  /** Whether this process executes runs. Otherwise it is a client without handlers. */
  readonly isWorker: boolean
}

/** The files of a program. */
export const filesOf = (folder: string) => ({
  filename: join(folder, "runs.db"),
  ledger: join(folder, "ledger"),
  diary: join(folder, "diary")
})
