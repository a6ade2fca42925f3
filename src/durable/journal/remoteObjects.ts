/** Journals by which a Cloudflare Worker reaches a Durable Object. Their reads are billed, and their callers can share no timer. */
import type { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Journal } from "./Journal.ts"

export interface RemoteObject {
  /** Text that changes with each write of the object. It costs one call, and no row. */
  readonly revision: Effect.Effect<string, JournalUnavailable>
  /** Calls `changed` once it is connected, and whenever a run may have changed. Ends with its connection; `false` if it got none. */
  subscribe(run: number, changed: () => void): Effect.Effect<boolean>
}

export const remoteObjects: WeakMap<Journal, RemoteObject> = new WeakMap()
