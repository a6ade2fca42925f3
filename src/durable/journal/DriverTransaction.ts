/** Describes the transaction objects of database drivers by their shape, so that Sluice depends on no driver. */

/**
 * An open transaction in the journal's PostgreSQL database: a node-postgres client after `begin`, or the `tx` of
 * postgres.js, Drizzle or Prisma. For any other driver, pass `{ query }`, where `query` executes a statement with the
 * parameters `$1`, `$2` and so on, and returns its `rows`.
 */
export type DriverTransaction =
  | { query(text: string, values: Array<unknown>): PromiseLike<{ readonly rows: ReadonlyArray<unknown> }> }
  | { $queryRawUnsafe(text: string, ...values: Array<unknown>): PromiseLike<unknown> }
  | { unsafe(text: string, values: Array<never>): PromiseLike<unknown> }
  | { readonly _: { readonly session: DrizzleSession } }

/** The parameters of `prepareQuery` are left untyped because they differ between Drizzle releases. */
interface DrizzleSession {
  prepareQuery(...parameters: Array<never>): { execute(): PromiseLike<unknown> }
}
