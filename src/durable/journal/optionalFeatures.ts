/**
 * Detects which optional data a journal can store. A backend or wrapper written for an older release would silently
 * drop data that it does not know.
 */
import type { Journal, StoresAll } from "./Journal.ts"

/**
 * Whether the journal supports the optional field `Change.appended`, `Change.batch` or `NewMessage.start`. Never pass a
 * field that the journal does not support.
 */
export const supportsFeature = (journal: Journal, feature: "appends" | "batches" | "starts"): boolean =>
  feature === "starts"
    ? journal.send.storesAll === true
    : journal.commit.storesAll === true && (feature === "appends" || journal.batches !== undefined)

/** Marks a backend's `commit` or `send` as storing all optional fields. */
export const markStoresAll = <F extends object>(method: F): F & StoresAll => Object.assign(method, { storesAll: true })

/** Copies the `storesAll` markers from `journal` to `wrapper`. The wrapper must forward all data to the journal. */
export const inheritFeatureMarkers = (journal: Journal, wrapper: Journal): Journal => {
  Object.assign(wrapper.commit, journal.commit)
  Object.assign(wrapper.send, journal.send)
  return wrapper
}
