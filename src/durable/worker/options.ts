/**
 * Options of `Durable.layer`: their defaults and their problems.
 */
import { Context, Duration, Record } from "effect"
import { countProblems, durationProblems } from "../../core/base/numericValidation.ts"
import { defaultPayloadLimitBytes } from "../journal/payloadLimit.ts"
import type { AnyMigration } from "../versions/Migration.ts"
import type { DurableOptions } from "./DurableOptions.ts"
import type { Keep } from "./maintenance/retention.ts"

/** Options of a worker. */
export interface WorkerOptions {
  /** Largest number of runs that execute at once. */
  readonly concurrency: number
  /** Whether a run keeps its slot while its branches wait for durable children. */
  readonly countsParents: boolean
  /** Time that runs have to end their present steps when the process stops. Default: `ShutdownTime`. */
  readonly stopWithin: Duration.Duration | undefined
  /** Largest number of recoveries of a run in one visit. A run with more is blocked. */
  readonly maxRecoveries: number
  readonly migrations: ReadonlyArray<AnyMigration>
  readonly keep: Keep
  /** Number of visits that a run keeps; `undefined` for all. */
  readonly visits: number | undefined
  /** Largest size of a payload or of a value of the store, in bytes. */
  readonly payloadLimit: number
  /** Whether the next state receives its payload as it was stored, not as the last state returned it. */
  readonly readBack: boolean
}

/** Returns the time that steps have to end, for a worker that stops now and has no `shutdownTimeout` of its own. */
export const ShutdownTime: Context.Reference<() => Duration.Duration> = Context.Reference<() => Duration.Duration>(
  "sluice/ShutdownTime",
  { defaultValue: () => () => Duration.seconds(30) }
)

export const optionProblems = ({
  concurrency = 1,
  keep: { visits, ...keep } = {},
  maxRecoveries = 0,
  payloadLimit = 1,
  shutdownTimeout = 0,
  stopWithin = 0
}: DurableOptions): ReadonlyArray<string> => [
  ...countProblems("concurrency", concurrency, 1),
  ...countProblems("maxRecoveries", maxRecoveries, 0),
  ...countProblems("payloadLimit", payloadLimit, 1),
  ...durationProblems("shutdownTimeout", shutdownTimeout),
  ...durationProblems("stopWithin", stopWithin),
  ...countProblems("`keep.visits`", visits ?? 1, 1),
  ...Object.entries(keep).flatMap(([status, kept]) => durationProblems(`\`keep.${status}\``, kept ?? 0))
]

/** Returns the options of a worker, with defaults for missing ones. */
export const settingsOf = ({
  concurrency,
  keep = {},
  maxRecoveries = 10,
  migrations = [],
  payloadLimit = defaultPayloadLimitBytes,
  readBack = true,
  stopWithin,
  shutdownTimeout = stopWithin
}: DurableOptions): WorkerOptions => {
  const { cancelled = "30 days", done = "30 days", failed = Duration.infinity, undone = "30 days" } = keep
  return {
    ...{ concurrency: concurrency ?? 1000, countsParents: concurrency !== undefined },
    ...{ maxRecoveries, migrations, payloadLimit, readBack, visits: keep.visits },
    stopWithin: shutdownTimeout === undefined ? undefined : Duration.fromInputUnsafe(shutdownTimeout),
    keep: Record.map({ cancelled, done, failed, undone }, (kept) => Duration.fromInputUnsafe(kept))
  }
}
