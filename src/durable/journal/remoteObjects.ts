/**
 * Extra methods for journals that a Cloudflare Worker reaches through a Durable Object. Ordinary polling suits such
 * journals badly, because every row read is billed and requests cannot share a timer.
 */
import type { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Journal } from "./Journal.ts"

export interface RemoteObject {
  /** A string that changes whenever the Durable Object writes. Fetching it costs one call, but reads no rows. */
  readonly revision: Effect.Effect<string, JournalUnavailable>
  /**
   * Calls `changed` once connected, and then whenever the run may have changed. Completes when the connection closes,
   * with `false` if it never connected.
   */
  subscribe(run: number, changed: () => void): Effect.Effect<boolean>
}

export const remoteObjects: WeakMap<Journal, RemoteObject> = new WeakMap()
