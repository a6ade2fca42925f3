/** Data that only some journals store. One that was written or wrapped for an earlier release would drop it. */
import type { Journal, StoresAll } from "./Journal.ts"

/** Whether a journal stores `Change.appended`, `Change.batch` or `NewMessage.start`. Otherwise it must not be given them. */
export const stores = (journal: Journal, feature: "appends" | "batches" | "starts"): boolean =>
  feature === "starts"
    ? journal.send.storesAll === true
    : journal.commit.storesAll === true && (feature === "appends" || journal.batches !== undefined)

/** Marks the `commit` or the `send` of a backend. */
export const storingAll = <F extends object>(method: F): F & StoresAll => Object.assign(method, { storesAll: true })

/** Gives a wrapper that passes on all data the marks of its journal. */
export const passingOn = (journal: Journal, wrapper: Journal): Journal => {
  Object.assign(wrapper.commit, journal.commit)
  Object.assign(wrapper.send, journal.send)
  return wrapper
}
