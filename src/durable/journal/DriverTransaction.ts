/** Transactions of the database driver of a program. They are known by their form, so that Sluice depends on no driver. */

/**
 * An open transaction in the PostgreSQL database of the journal. It is a client of node-postgres after `begin`, or the `tx` of postgres.js,
 * Drizzle or Prisma. For another driver, write `{ query }`: it executes a statement with the parameters `$1`, `$2` and so on,
 * and returns its `rows`.
 */
export type DriverTransaction =
  | { query(text: string, values: Array<unknown>): PromiseLike<{ readonly rows: ReadonlyArray<unknown> }> }
  | { $queryRawUnsafe(text: string, ...values: Array<unknown>): PromiseLike<unknown> }
  | { unsafe(text: string, values: Array<never>): PromiseLike<unknown> }
  | { readonly _: { readonly session: DrizzleSession } }

/** The parameters differ between the releases of Drizzle. */
interface DrizzleSession {
  prepareQuery(...parameters: Array<never>): { execute(): PromiseLike<unknown> }
}
