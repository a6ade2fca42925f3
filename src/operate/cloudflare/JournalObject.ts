/**
 * Types for the Durable Object class. They use Cloudflare's own types if the application has them installed, and
 * minimal types otherwise. The `ts-ignore` directives below are written as doc comments, because TypeScript strips
 * ordinary comments from the declaration file.
 */

// biome-ignore-all lint/suspicious/noTsIgnore: there is no error where the types of Cloudflare are installed.

/** @ts-ignore */
type PlatformState = DurableObjectState

/** @ts-ignore */
type PlatformEnv = Cloudflare.Env

/**
 * Resolves to `Platform` if Cloudflare's types are installed, and to `Otherwise` if not. Without those types,
 * `Platform` acts like `any`, and `keyof any` includes `symbol`.
 */
type IfKnown<Platform, Otherwise> = symbol extends keyof Platform ? Otherwise : Platform

/** A minimal type for a Durable Object's `ctx`, used if the application has not installed Cloudflare's types. */
type State = {
  readonly id: { readonly name?: string; toString(): string }
  readonly storage: { deleteAll(): Promise<void>; deleteAlarm(): Promise<void> }
}

/** The type of a Durable Object's `ctx`. */
export type ObjectState = IfKnown<PlatformState, State>

/** This is a class rather than an interface because only classes can declare protected members. */
declare class WithContext<Env> {
  protected ctx: ObjectState
  protected env: unknown extends Env ? IfKnown<PlatformEnv, unknown> : Env
}

/**
 * A Durable Object that contains a journal. Its methods are called by Cloudflare and by `ObjectJournal.layer`, not by
 * your code. A subclass can use `this.ctx` and `this.env`.
 */
export interface JournalObject<Env> extends WithContext<Env> {
  /** The brand by which Cloudflare's types recognize a Durable Object class. */
  readonly __DURABLE_OBJECT_BRAND: never
  /** Handles a remote call from a client that connected with `ObjectJournal.layer`. */
  journal(call: never): Promise<unknown>
  /** Executes the runs that are due. Cloudflare calls this when the object's alarm fires. */
  alarm(info?: { readonly isRetry: boolean }): Promise<void>
}
