/**
 * A loosely typed view of Sluice's API. The simulator generates workflows at run time, so they have no static types.
 * The type tests cover the real types.
 */

import type { DateTime, Effect, Layer, Stream } from "effect"
import * as Sluice from "sluice"
import * as DurableApi from "sluice/durable"
import type { StepWork, UndoRecord } from "sluice/types"
import type { Entry } from "../../support/streams.ts"

export interface Row {
  readonly id: string
  account: string
  note?: string | undefined
}

export interface Payload {
  path: string
  /** The ids of the steps that have already looped back. */
  readonly looped: ReadonlyArray<string>
  readonly rows: ReadonlyArray<Row>
  /** Must be an integer. Steps set a fraction to make schema validation fail. */
  readonly fee: number
  readonly receipt?: string
  readonly price?: number
}

/** The record that the `Tip` signal handler adds to the store. */
export interface Coin {
  readonly tip: string
  readonly worth: number
  readonly isStamped: boolean
  readonly stamp?: string
}

export interface Move {
  readonly account?: string
  readonly iban?: string
}

interface Transition {
  reply(value: string): unknown
}

/** A branch's result: a receipt, a catch handler's fallback, a child's outcome, or an approval. */
export type Value =
  | { readonly receipt: string }
  | { readonly caughtKey: string; readonly part: string }
  | { readonly _tag: string; readonly payload: Payload | string }
  | string

export interface Result {
  readonly branch?: string
  readonly item?: Row
  readonly value: Value
}

/** What an undo receives: a branch's value, or a task's transition. */
export interface WorkResult {
  readonly receipt?: string
  readonly payload?: Payload
}

/** The properties of all kinds of handler context, merged into one type. */
export interface Context {
  readonly state: string
  readonly input: Payload
  readonly payload: Payload
  readonly run: { readonly id: string; readonly idempotencyKey: string; readonly workKey: string }
  readonly to: Record<
    string,
    ((payload: unknown) => Transition) & { after(limit: Date | number, payload: unknown): Transition }
  >
  readonly store: {
    get(key: "account" | "lines"): Effect.Effect<unknown>
    append(key: "lines", line: string): Effect.Effect<void>
    append(key: "coins", coin: Coin): Effect.Effect<void>
    set(key: "account", value: string): Effect.Effect<void>
    update(key: "tips" | "lines", change: (list: ReadonlyArray<string>) => ReadonlyArray<string>): Effect.Effect<void>
  }
  readonly emit?: { readonly Said?: (text: string) => Effect.Effect<void> }
  readonly attempt: number
  readonly abortSignal: AbortSignal
  readonly item?: Row
  readonly result?: WorkResult
  readonly results: unknown
  readonly error?: unknown
  readonly signal: string
  readonly pending: unknown
  stay(reply?: string): unknown
}

type Method<A> = (...args: ReadonlyArray<unknown>) => A

export interface Handler
  extends Record<
    "timeout" | "retry" | "guard" | "catch" | "catchTag" | "undo" | "on" | "after" | "remind",
    Method<Handler>
  > {}

export interface Branches extends Record<"policy" | "journal" | "undo", Method<Branches>> {
  readonly join: Method<Handler>
}

interface Activity extends Record<"policy" | "undo", Method<Activity>> {
  readonly with: Method<unknown>
}

export interface Definition
  extends Record<"task" | "wait" | "poll", Method<Handler>>,
    Record<"split" | "forEach", Method<Branches>> {
  new (): object
  readonly implement: Method<unknown>
}

export interface Builder
  extends Record<"state" | "exit" | "signal" | "event" | "store" | "tag" | "fallback" | "phase", Method<Builder>> {
  readonly start: Method<Definition>
}

export interface Run {
  readonly id: string
  readonly status: DurableApi.RunStatus
  readonly state: string | undefined
  /** Set if the run still has to be migrated. */
  readonly stored?: { readonly state: string }
  readonly version: number
  readonly seq: number
  readonly payload?: Payload
  readonly input?: Payload
  readonly reason: string | undefined
  readonly stalled: string | undefined
  readonly queuedFor?: string
  readonly waitsFor: ReadonlyArray<string>
  readonly wakeAt: DateTime.Utc | undefined
  readonly store: {
    readonly coins?: ReadonlyArray<Coin>
    readonly tips?: ReadonlyArray<string>
    readonly lines?: ReadonlyArray<string>
    readonly handled?: ReadonlyArray<number>
  }
  readonly leftOver?: ReadonlyArray<{ readonly signal: string; readonly payload: unknown }>
  readonly setAside?: ReadonlyArray<{ readonly signal: string; readonly payload: unknown }>
}

interface Place {
  readonly state: string
  readonly payload: Payload
}

/** A step in a run's history. */
export type Visit = (Place | { readonly state: undefined; readonly stored: Place }) & {
  readonly undos?: ReadonlyArray<UndoRecord>
  readonly inEffect?: ReadonlyArray<StepWork>
}

export interface StepToUndo {
  readonly state: string
  readonly kind: string
  readonly name: string
}

/** These types omit the required services, which are provided at run time. */
export type Call<A = unknown> = Effect.Effect<A, { readonly _tag: string; readonly message?: string }>
export type AnyLayer = Layer.Layer<never, unknown>

export interface Group {
  readonly add: Method<Group>
  readonly layer: Method<AnyLayer>
}

type Operation = "start" | "signal" | "cancel" | "pause" | "resume" | "retry" | "fork" | "undoAgain" | "resolve"

// The casts only remove types. The modules are copied so that a test can replace their functions.
export const Workflow = { ...Sluice.Workflow } as unknown as {
  readonly define: Method<Builder>
  readonly durable: Method<Builder>
  readonly layer: Method<AnyLayer>
  readonly activity: Method<Activity>
  readonly perform: Method<Branches>
  readonly phase: Method<Record<string, Handler>>
} & Record<"call" | "signal", Method<unknown>>

export const Durable = { ...DurableApi } as unknown as Record<Operation, Method<Call>> & {
  readonly get: Method<Call<Run>>
  readonly list: Method<Call<ReadonlyArray<Run>>>
  readonly toUndo: Method<Call<ReadonlyArray<StepToUndo>>>
  readonly history: Method<Call<ReadonlyArray<Visit>>>
  readonly stream: Method<Stream.Stream<Entry>>
  readonly actions: Method<Call<ReadonlyArray<unknown>>>
  readonly group: Method<Group>
  readonly work: Method<Call<DateTime.Utc | undefined>>
} & Record<"layer" | "client", Method<AnyLayer>> &
  Record<"migrate" | "once", Method<unknown>>
