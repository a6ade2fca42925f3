/** Data of requests and responses. These types do not need Effect's HTTP modules, so `sluice/types` can have them. */

import type { Priority, RunStatus } from "../../core/base/status.ts"
import type { AnyRun, PlaceName } from "../../core/types/Snapshot.ts"
import type { AnyDefinition, Payload, Tags } from "../../core/types/Table.ts"
import type { AnyVisit, VisitUnread } from "../../durable/client/DurableRun.ts"

/** Request that starts a run. It has no `input` if the start state has no payload. */
export interface StartRequest<Input> {
  readonly input: Input
  /** Id of the run, at most 100 characters. Requests with the same id start one run. Default: a new id. */
  readonly id?: string
  /** Priority among due runs, from 1, the highest, to 5. Default: 3. */
  readonly priority?: Priority
  /**
   * Time for which the response waits for the end of the run, `"0s"` to `"60s"`. Default: `"0s"`.
   *
   * After 45 seconds, the response comes in any case, because a proxy would soon close the connection. It has the present state of the run.
   * To wait longer, start the run again with the same `id`.
   */
  readonly wait?: `${number}s`
  /** Whether `wait` ends when the run, or one of its child workflows, is blocked. Default: `false`. */
  readonly unlessBlocked?: boolean
}

/** Filter for a list of runs, the newest first. A run has to match every option. */
export type ListQuery<D extends AnyDefinition> = ListFilter<D> & {
  readonly [N in keyof Tags<D> & string as `tag.${N}`]?: Tags<D>[N]
}

interface ListFilter<D extends AnyDefinition> {
  /** One status or several. */
  readonly status?: ReadonlyArray<RunStatus>
  /** State or exit in which the runs are. */
  readonly state?: PlaceName<D>
  /** First characters of the ids. */
  readonly idPrefix?: string
  /** Page size, 1 to 1,000. Default: 100. */
  readonly limit?: number
  /** Value of `next` on the previous page. */
  readonly after?: string
}

/** A page of runs. */
export interface RunPage<D extends AnyDefinition> {
  readonly runs: ReadonlyArray<ListedRun<D>>
  /** Value of `after` for the next page. Absent on the last page. */
  readonly next?: string
}

/** A run in a list, without its payloads. `state` is `undefined` if the definition cannot read the run. */
export interface ListedRun<D extends AnyDefinition> extends AnyRun<D> {
  readonly status: RunStatus
  readonly state: PlaceName<D> | undefined
}

/** Query for the steps of a run, the oldest first. */
export interface HistoryQuery {
  /** Number of the first step. Default: 0. */
  readonly from?: number
  /** Page size, 1 to 1,000. Default: 100. */
  readonly limit?: number
}

/** A step in a list. A payload of more than 2 kB is missing here, and the endpoint `visit` returns it. */
export type ListedVisit<D extends AnyDefinition> =
  | { readonly [N in PlaceName<D>]: ListedVisitIn<D, N> }[PlaceName<D>]
  | VisitUnread

/** A visit of one state or exit in a list. */
export interface ListedVisitIn<D extends AnyDefinition, N extends PlaceName<D>> extends AnyVisit {
  readonly state: N
  readonly payload?: Payload<D, N>
}

/**
 * An event of a run, which has entered a state or exit, or has ended. After a lost connection, a client continues after the `id` of the
 * last event.
 */
export type HttpEvent<D extends AnyDefinition> =
  | { readonly id: string; readonly event: "visit"; readonly data: ListedVisit<D> }
  | { readonly id: string; readonly event: "ended"; readonly data: ListedRun<D> }
