/**
 * Options of an observer.
 */
import type { Duration } from "effect"

/** Options of an observer. */
export interface ObserverOptions {
  /**
   * How many events may be queued for the observer, a whole number of at least 1. An observer that falls further behind
   * misses the oldest events. Default: 16,384.
   */
  readonly capacity?: number | undefined
  /**
   * How long to wait during shutdown for the observer to receive the remaining events. It must not be negative.
   * Default: 3 seconds.
   */
  readonly shutdownTimeout?: Duration.Input | undefined
}
