/** Orders for a program that delivers parcels, given at its start. */
import { join } from "node:path"

/**
 * Where a program can be halted: when work is done that no journal knows of, when a change is handed to the journal, when it is
 * written, and when runs have been taken to be worked on.
 */
export const boundaries = ["worked", "committing", "committed", "taken"] as const

export interface Orders {
  /** Where its files are. */
  readonly folder: string
  /** How many parcels there are. */
  readonly parcels: number
  /** How many programs have been started before. */
  readonly life: number
  /** Where it sends itself a signal, or waits for a word if there is none, and the how many-th time that it is there. */
  readonly halt?:
    | {
        readonly at: (typeof boundaries)[number]
        readonly count: number
        readonly signal?: "SIGKILL" | "SIGTERM" | undefined
      }
    | undefined
  /** Whether its handlers are async functions. The program of a release without them ignores this. */
  readonly isAsync?: boolean | undefined
  /** Where the runs are if they are in no file, and what it does that is one of several programs. */
  readonly share?: Share | undefined
}

/** What one of several programs does that share a database. */
export interface Share {
  /** The database, in a server. */
  readonly url: string
  /** Whether the URL is that of a pooler. */
  readonly isPooled?: boolean
  /** Time without a heartbeat after which others continue its runs, in milliseconds. */
  readonly lease: number
  /** The first of the parcels that it sends off; the others follow at a distance of `of`. */
  readonly first: number
  readonly of: number
  /** Whether it works on runs. One that does not is a client, and has no handlers. */
  readonly isWorker: boolean
}

/** The files of a program. */
export const filesOf = (folder: string) => ({ filename: join(folder, "runs.db"), ledger: join(folder, "ledger") })
