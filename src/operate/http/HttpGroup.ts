/**
 * Types of the HTTP endpoints of a workflow. They depend only on its definition, so that a client and a server can share them.
 *
 * The schemas have only their decoded types here. Hovers and errors therefore name the definition, and not its states.
 */
import type { Schema } from "effect"
import type { HttpApiEndpoint, HttpApiGroup, HttpApiMiddleware, HttpApiSchema } from "effect/http-api"
import type { IsEqual } from "type-fest"
import type { RunIdInUse, RunNotFound } from "../../core/base/Errors.ts"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type {
  Answer,
  AnyDefinition,
  Input,
  SignalError,
  SignalName,
  SignalPayload,
  WorkflowName
} from "../../core/types/Table.ts"
import type { Entry, Run, Visit } from "../../durable/client/DurableRun.ts"
import type { RunNotReady, VisitNotFound } from "../../durable/journal/durableErrors.ts"
import type { HistoryQuery, HttpEvent, ListedVisit, ListQuery, RunPage, StartRequest } from "./HttpData.ts"

// Declaration files of earlier releases name these types by this file.
export type * from "./HttpData.ts"

/** The endpoints of a workflow, as a group of an `HttpApi`. */
export interface HttpGroup<D extends AnyDefinition, Name extends string = WorkflowName<D>>
  extends HttpApiGroup.HttpApiGroup<Name, FixedEndpoint<D> | SignalEndpoint<D>> {}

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
