/** The assignment of one process in the limits test. */
export interface Share {
  readonly name: string
  /** How many runs of each workflow the process starts. */
  readonly starts: number
  /** The file to which all processes append one line per event. */
  readonly log: string
  /** The journal is either the SQLite file `file` or the PostgreSQL server at `url`. */
  readonly file?: string | undefined
  readonly url?: string | undefined
}
