/**
 * Options of an observer.
 */
import type { Duration } from "effect"

/** Options of an observer. */
export interface ObserverOptions {
  /**
   * Largest number of events that wait for the observer, a whole number of at least 1. An observer that falls further
   * behind misses the oldest events. Default: 16,384.
   */
  readonly capacity?: number | undefined
  /** Time for which the released Layer waits until the observer has received the remaining events, zero or more. Default: 3 seconds. */
  readonly shutdownTimeout?: Duration.Input | undefined
}
