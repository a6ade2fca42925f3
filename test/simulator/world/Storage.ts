/** The journals of one scenario. This file opens no database, so the quick tests can import it. */
import { Context, Effect, Layer } from "effect"
import type { SqlClient } from "effect/sql"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import type { Journal } from "../../laws/journals.ts"
import { manyOwners } from "./manyOwners.ts"

export type { Journal }

export interface Storage {
  /** One journal for each of two workers, and one for clients. */
  readonly journals: ReadonlyArray<Journal>
  readonly database?: {
    /** The SQL client whose transactions the clients' journal joins. */
    readonly sql: SqlClient.SqlClient
    /** Whether an open transaction blocks writes from all other processes. */
    readonly isExclusive: boolean
    /** Finishes the follow-up work that a client's write would trigger in real time. */
    readonly settle: Effect.Effect<void>
  }
}

export const clientSlot = 2
export const slots = [0, 1, clientSlot]

export const shared = (services: Context.Context<Journal>) =>
  slots.map(manyOwners(Context.get(services, Durable.Journal)))

export const memory = Effect.map(
  Effect.scoped(Effect.orDie(Layer.build(MemoryJournal.layer))),
  (services): Storage => ({ journals: shared(services) })
)
