/**
 * Types of the HTTP endpoints of a workflow. They depend only on its definition, so that a client and a server can share them.
 *
 * The schemas have only their decoded types here. Hovers and errors therefore name the definition, and not its table.
 */
import type { Schema } from "effect"
import type { HttpApiEndpoint, HttpApiGroup, HttpApiMiddleware, HttpApiSchema } from "effect/http-api"
import type { IsEqual } from "type-fest"
import type { AnyRun, AnyVisit, Entry, PlaceName, Run, Visit, VisitUnread } from "../durable/client/DurableRun.ts"
import type { JournalUnavailable, RunNotReady, VisitNotFound } from "../durable/contract/durableErrors.ts"
import type { Priority, RunStatus } from "../durable/contract/Journal.ts"
import type { RunIdInUse, RunNotFound } from "../Errors.ts"
import type {
  Answer,
  AnyDefinition,
  Input,
  Payload,
  SignalError,
  SignalName,
  SignalPayload,
  Tags,
  WorkflowName
} from "../types/Table.ts"

/** The endpoints of a workflow, as a group of an `HttpApi`. */
export interface HttpGroup<D extends AnyDefinition, Name extends string = WorkflowName<D>>
  extends HttpApiGroup.HttpApiGroup<Name, FixedEndpoint<D> | SignalEndpoint<D>> {}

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

/** Query for the visits of a run, the oldest first. */
export interface HistoryQuery {
  /** Number of the first visit. Default: 0. */
  readonly from?: number
  /** Page size, 1 to 1,000. Default: 100. */
  readonly limit?: number
}

/** A visit in a list. A payload of more than 2 kB is missing here, and the endpoint `visit` returns it. */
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

type FixedEndpoint<D extends AnyDefinition> =
  | Endpoint<"start", "POST", never, never, StartBody<Input<D>>, Run<D>, RunIdInUse>
  | Endpoint<"list", "GET", never, ListQuery<D>, never, RunPage<D>, RunNotFound>
  | Endpoint<"get", "GET", ById, never, never, Run<D>, RunNotFound>
  | Endpoint<"history", "GET", ById, HistoryQuery, never, ReadonlyArray<ListedVisit<D>>, RunNotFound>
  | Endpoint<"visit", "GET", BySeq, never, never, Visit<D>, RunNotFound | VisitNotFound>
  | Endpoint<"cancel", "POST", ById, never, never, void, RunNotFound | RunNotReady>
  | Endpoint<"retry", "POST", ById, never, Entry<D> | undefined, void, RunNotFound | RunNotReady>
  | EventsEndpoint<D>

interface ById {
  /** The id of the run. */
  readonly id: string
}

interface BySeq extends ById {
  /** The number of the visit. */
  readonly seq: number
}

type StartBody<Input> = IsEqual<Input, void> extends true ? Omit<StartRequest<Input>, "input"> : StartRequest<Input>

type SignalEndpoint<D extends AnyDefinition> = {
  [S in SignalName<D>]: Endpoint<
    `signal${Capitalize<S>}`,
    "POST",
    ById,
    never,
    IsEqual<SignalPayload<D, S>, void> extends true ? never : SignalPayload<D, S>,
    Answer<D, S>,
    SignalError<D, S> | RunNotReady
  >
}[SignalName<D>]

type Endpoint<
  Name extends string,
  Method extends "GET" | "POST",
  Params,
  Query,
  Body,
  Success,
  Error
> = HttpApiEndpoint.HttpApiEndpoint<
  Name,
  Method,
  string,
  CodecOf<Params>,
  CodecOf<Query>,
  CodecOf<Body>,
  never,
  Codec<Success>,
  Codec<Error | JournalUnavailable>,
  HttpApiMiddleware.ProblemDetails
>

type EventsEndpoint<D extends AnyDefinition> = HttpApiEndpoint.HttpApiEndpoint<
  "events",
  "GET",
  string,
  Codec<ById>,
  Codec<Pick<HistoryQuery, "from">>,
  never,
  never,
  HttpApiSchema.StreamSse<EventCodec<HttpEvent<D>>, Schema.Never, HttpEvent<D>>,
  Codec<RunNotFound | JournalUnavailable>,
  HttpApiMiddleware.ProblemDetails
>

// An endpoint has `never` in place of a missing schema.
type CodecOf<T> = [T] extends [never] ? never : Codec<T>

interface Codec<out T> extends Schema.Codec<T, unknown> {}

interface EventCodec<out T>
  extends Schema.Codec<T, { readonly id?: string; readonly event?: string; readonly data: string }> {}
