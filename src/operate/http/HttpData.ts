/** Request and response types. They avoid Effect's HTTP modules so that `sluice/types` can export them. */

import type { Priority, RunStatus } from "../../core/base/status.ts"
import type { AnyRun, PlaceName } from "../../core/types/Snapshot.ts"
import type { AnyDefinition, Payload, Tags } from "../../core/types/Table.ts"
import type { AnyVisit, VisitUnread } from "../../durable/client/DurableRun.ts"

/** The body of a request to start a run. `input` is omitted if the start state has no payload. */
export interface StartRequest<Input> {
  /** The payload of the start state. */
  readonly input: Input
  /** The run's id, at most 100 characters. Repeated requests with the same id start only one run. Default: a new id. */
  readonly id?: string
  /** The run's priority among runs that are due, from 1 (highest) to 5. Default: 3. */
  readonly priority?: Priority
  /**
   * How long to wait for the run to end before responding, from `"0s"` to `"60s"`. Default: `"0s"`.
   *
   * However, the server waits at most 45 seconds, because a proxy would soon close the connection. It then responds
   * with the run's current state. To wait longer, repeat the request with the same `id`.
   */
  readonly wait?: `${number}s`
  /**
   * Whether to stop waiting as soon as the run or a child workflow is blocked, that is, cannot continue without an
   * operator's help. Default: `false`.
   */
  readonly unlessBlocked?: boolean
}

/** Filters for listing runs, newest first. A run must match every option. */
export type ListQuery<D extends AnyDefinition> = ListFilter<D> & {
  readonly [N in keyof Tags<D> & string as `tag.${N}`]?: Tags<D>[N]
}

/** The query parameters that select the runs of a list. */
interface ListFilter<D extends AnyDefinition> {
  /** Only list runs that have one of these statuses. */
  readonly status?: ReadonlyArray<RunStatus>
  /** Only list runs that are in this state or exit. */
  readonly state?: PlaceName<D>
  /** Only list runs whose id starts with this prefix. */
  readonly idPrefix?: string
  /** Page size, 1 to 1,000. Default: 100. */
  readonly limit?: number
  /** The pagination cursor: pass `next` from the previous page. */
  readonly after?: string
}

/** A page of runs. */
export interface RunPage<D extends AnyDefinition> {
  /** The runs on this page, newest first. */
  readonly runs: ReadonlyArray<ListedRun<D>>
  /** An opaque string. Pass it as `after` to get the next page. Absent on the last page. */
  readonly next?: string
}

/**
 * A run as it appears in a list, without payloads. `state` is `undefined` if the current definition cannot decode the
 * stored run.
 */
export interface ListedRun<D extends AnyDefinition> extends AnyRun<D> {
  /** The run's current status. */
  readonly status: RunStatus
  /** The run's current state or exit. */
  readonly state: PlaceName<D> | undefined
}

/** Pagination options for a run's steps, which are listed oldest first. */
export interface HistoryQuery {
  /** The number of the first step to return. Default: 0. */
  readonly from?: number
  /** Page size, 1 to 1,000. Default: 100. */
  readonly limit?: number
}

/** A step in a run's history. Payloads over 2 kB are omitted, and can be fetched from the `visit` endpoint. */
export type ListedVisit<D extends AnyDefinition> =
  { readonly [N in PlaceName<D>]: ListedVisitIn<D, N> }[PlaceName<D>] | VisitUnread

/** A step in a run's history, narrowed to the state or exit `N`. */
export interface ListedVisitIn<D extends AnyDefinition, N extends PlaceName<D>> extends AnyVisit {
  readonly state: N
  readonly payload?: Payload<D, N>
}

/**
 * A server-sent event saying that a run has entered a state or exit, or has ended. After a lost connection, a client
 * resumes from the `id` of the last event that it received.
 */
export type HttpEvent<D extends AnyDefinition> =
  | { readonly id: string; readonly event: "visit"; readonly data: ListedVisit<D> }
  | { readonly id: string; readonly event: "ended"; readonly data: ListedRun<D> }
