/** Types of an object. They are those of Cloudflare where a program has these. Only a doc comment reaches the declaration file. */
// biome-ignore-all lint/suspicious/noTsIgnore: there is no error where the types of Cloudflare are installed.

/** @ts-ignore */
type PlatformState = DurableObjectState

/** @ts-ignore */
type PlatformEnv = Cloudflare.Env

/** A name that the compiler does not find has all keys. */
type IfKnown<Platform, Otherwise> = symbol extends keyof Platform ? Otherwise : Platform

/** Part of `ctx`, for a program without the types of Cloudflare. */
type State = {
  readonly id: { readonly name?: string; toString(): string }
  readonly storage: { deleteAll(): Promise<void>; deleteAlarm(): Promise<void> }
}

/** The `ctx` of an object. */
export type ObjectState = IfKnown<PlatformState, State>

/** Only a class can declare protected members. */
declare class WithContext<Env> {
  protected ctx: ObjectState
  protected env: unknown extends Env ? IfKnown<PlatformEnv, unknown> : Env
}

/** Durable Object with a journal. Its methods are for the platform and for `layer`. A subclass has `this.ctx` and `this.env`. */
export interface JournalObject<Env> extends WithContext<Env> {
  /** The types of Cloudflare know the classes of objects by this. */
  readonly __DURABLE_OBJECT_BRAND: never
  /** Answers a call of `layer`. */
  journal(call: never): Promise<unknown>
  /** Executes what is due. */
  alarm(info?: { readonly isRetry: boolean }): Promise<void>
}
