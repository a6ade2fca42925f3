/** The public types for reading a run's event stream with `Durable.stream`. */
import type { Problem } from "../../core/types/Problem.ts"
import type { AnyDefinition, StreamedEvents } from "../../core/types/Table.ts"

/** Options of `Durable.stream`. By default, all entries are read. */
export interface StreamOptions {
  /**
   * Skips stream entries from steps before this step number, which is at least 0. For example, to start at the run's
   * current step, pass the `seq` that `Durable.get` returns.
   */
  readonly from?: number | undefined
  /**
   * Resumes after the entry with this `n`, the last one that the reader has received. If it is set, `from` is ignored.
   */
  readonly after?: number | undefined
}

/**
 * An entry in a run's event stream. The events emitted by one call of a handler form a group. Each group ends with
 * exactly one entry that says whether its events count: `Kept` or `Discarded`. An event that the current definition
 * cannot decode has `stored` in place of `event` and `payload`.
 */
export type StreamEntry<D extends AnyDefinition> = {
  /** The entry's sequence number in the stream. */
  readonly n: number
  /** Identifies the handler call that this entry belongs to. It is the `n` of the first event that the call emitted. */
  readonly group: number
} & (
  | {
      readonly [N in keyof StreamedEvents<D>]: {
        readonly _tag: "Emitted"
        readonly event: N
        readonly payload: StreamedEvents<D>[N]
      }
    }[keyof StreamedEvents<D>]
  | {
      readonly _tag: "Emitted"
      readonly event: undefined
      readonly stored: { readonly event: string; readonly payload: unknown }
    }
  | { readonly _tag: "Kept" }
  | { readonly _tag: "Discarded" }
)

/**
 * The type of the run id for `Durable.stream`: `string`, or a compile-time error message if the definition has no
 * stream.
 */
export type IdWithStream<D extends AnyDefinition> = [keyof StreamedEvents<D>] extends [never]
  ? Problem<"this definition has no stream: declare an event with { keep: 'all' }">
  : string
