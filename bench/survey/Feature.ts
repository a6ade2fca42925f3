/** What the survey needs to know about a feature, and what it offers to the feature's workload. */
import type { Effect, Scope } from "effect"
import type { Serve } from "./drivers/serve.ts"
import type { Storage } from "./storage.ts"

export const databases = ["sqlite", "postgres"] as const
export const durableJournals = ["memory", ...databases] as const
/** With `none`, the workflow is a `Workflow.define`. */
export const allJournals = ["none", ...durableJournals] as const
export type JournalName = (typeof allJournals)[number]

export const allInterfaces = ["effect", "promise", "http", "cli"] as const
export type Interface = (typeof allInterfaces)[number]

export interface Setting {
  /** How many units of work a round does. */
  readonly size: number
  readonly storage: Storage
  readonly via: Interface
  readonly serve: Serve
  /** Marks the part of a round that is measured. */
  readonly timed: <A, E, R>(work: Effect.Effect<A, E, R>) => Effect.Effect<A, E, R>
}

/** Prepares what it needs, calls `timed` once, and checks the result. */
export type Round = Effect.Effect<unknown, unknown, Scope.Scope>

/** Stores one row without Sluice, in the same kind of database. */
export type Save = (value: unknown) => Effect.Effect<unknown>

export interface Feature {
  readonly journals: ReadonlyArray<JournalName>
  /** The ordinary number of units for each interface that offers the feature, on SQLite. */
  readonly sizes: Partial<Record<Interface, number>>
  readonly open: (setting: Setting) => Effect.Effect<Round, unknown, Scope.Scope>
  readonly byHand?: (size: number, save: Save) => Effect.Effect<unknown>
}
