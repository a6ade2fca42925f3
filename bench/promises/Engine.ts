/** What each engine provides for the measurements with async functions. */

/** The user's work in a step. */
export type Step = (count: number) => Promise<{ readonly count: number; readonly receipt: string }>

/** Runs that wait for a signal, and then execute one step. */
export interface Waiters {
  park(id: string): Promise<Parked>
}

export interface Parked {
  signal(): Promise<unknown>
  /** Waits for the end of the run. */
  wait(): Promise<unknown>
}

export interface Engine {
  /** Executes a run of five steps, each with the count of the one before. Returns the last count. */
  five(id: string): Promise<number>
  /** Prepares the second workflow, which a cold start does not need. */
  waiters(): Promise<Waiters>
  close(): Promise<void>
}

export type Start = (url: string, step: Step) => Promise<Engine>
