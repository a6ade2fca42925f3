import type { LoadedRun, SharedFilter } from "./Journal.ts"
import { placesOf } from "./shortcuts.ts"

/**
 * Checks a run that was loaded after the search that found it. Meanwhile it may have moved on, or a start with `latest`
 * may have replaced its tags.
 */
export const stillMatches = (filter: SharedFilter, { status, tags, visit }: LoadedRun): boolean =>
  (filter.statuses?.includes(status) ?? true) &&
  (placesOf(filter)?.some(({ place }) => place === visit.place) ?? true) &&
  Object.entries(filter.tags ?? {}).every(([name, value]) => tags[name] === value || mayBeRespelled(value))

/** A PostgreSQL database that does not use UTF-8 may return another character than the one that it was given. */
const mayBeRespelled = (text: string): boolean => /\P{ASCII}/u.test(text)
