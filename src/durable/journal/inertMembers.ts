import { Effect } from "effect"
import type { Journal } from "./Journal.ts"
import { needsPostgres } from "./transaction.ts"

/** The members of `Journal` that have nothing to do in some backends. A backend overrides those that concern it. */
export const inertMembers = {
  address: undefined,
  codec: undefined,
  shortcuts: undefined,
  remote: undefined,
  upgradeTables: Effect.void,
  eraseDeleted: Effect.undefined,
  stamps: () => Effect.succeed(new Map()),
  keepVisits: () => Effect.void,
  inTransaction: Effect.undefined,
  within: (transaction, operation) => (transaction === undefined ? operation : needsPostgres()),
  senders: () => Effect.succeed([])
} satisfies Partial<Journal>
