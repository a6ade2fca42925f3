/** The stream of a run as its readers see it. */
import type { Problem } from "../../core/types/Problem.ts"
import type { AnyDefinition, StreamedEvents } from "../../core/types/Table.ts"

/** Options of `Durable.stream`. Default: all entries. */
export interface StreamOptions {
  /** Number of the first step whose entries are read, at least 0, such as `seq` of the run that `get` has returned. */
  readonly from?: number | undefined
  /** `n` of the last entry that the reader has. With it, `from` is not used. */
  readonly after?: number | undefined
}

/**
 * Entry in the stream of a run. The events of one call of a function are a group, which ends with exactly one `Kept` or `Discarded`. An
 * event that the present definition cannot read has `stored` in place of `event` and `payload`.
 */
export type StreamEntry<D extends AnyDefinition> = {
  /** Number of the entry in its stream. */
  readonly n: number
  /** `n` of the first event of the group. */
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

/** Id of a run whose stream is read; a message if its definition has no stream. */
export type IdWithStream<D extends AnyDefinition> = [keyof StreamedEvents<D>] extends [never]
  ? Problem<"this definition has no stream: declare an event with { keep: 'all' }">
  : string
