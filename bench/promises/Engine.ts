/** The interface that each engine implements for the benchmark of async functions. */

/** The user's work in a step. */
export type Step = (count: number) => Promise<{ readonly count: number; readonly receipt: string }>

/** Starts runs that wait for a signal and then execute one step. */
export interface Waiters {
  park(id: string): Promise<Parked>
}

export interface Parked {
  signal(): Promise<unknown>
  /** Waits for the end of the run. */
  wait(): Promise<unknown>
}

export interface Engine {
  /** Executes a run of five steps, each of which increments the previous step's count. Returns the final count. */
  five(id: string): Promise<number>
  /** Sets up the workflow that waits for signals. This is separate so that it is not counted in the cold start. */
  waiters(): Promise<Waiters>
  /** Serves this many more workflows. An engine that does not poll by workflow need not implement it. */
  addWorkflows?(count: number): Promise<void>
  close(): Promise<void>
}

export type Start = (url: string, step: Step) => Promise<Engine>

/** Connects without executing runs, as a web server would, and returns a function that signals a run. */
export type Connect = (url: string) => Promise<(id: string) => Promise<unknown>>
