/** What one of several processes has to do, and where. */
export interface Share {
  readonly name: string
  /** Number of runs of each workflow that it starts. */
  readonly starts: number
  /** File that all processes write to, a line for each thing that happens. */
  readonly log: string
  /** The journal: a file, or a server. */
  readonly file?: string | undefined
  readonly url?: string | undefined
}
