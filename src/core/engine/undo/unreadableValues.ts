/**
 * Stands in for step values that cannot be read back from the journal. A compensation only fails if it actually reads
 * such a value, so a refund that just uses `run.workKey` still works.
 */
import { Result } from "effect"

export class Unreadable {
  readonly error: unknown

  constructor(error: unknown) {
    this.error = error
  }
}

/** Stands in for a transition whose target the state no longer has. */
export class UnreadableTransition extends Unreadable {}

export const readOrMarkUnreadable = (read: () => unknown): unknown =>
  Result.getOrElse(Result.try(read), (error) => new Unreadable(error))

export const undefinedIfUnreadable = (value: unknown): unknown => (value instanceof Unreadable ? undefined : value)

/** Replaces each `Unreadable` property with a getter that throws the original error. */
export const throwOnUnreadableAccess = <A extends object>(object: A): A => {
  for (const [name, value] of Object.entries(object)) {
    if (!(value instanceof Unreadable)) continue
    const get = () => {
      throw value.error
    }
    Object.defineProperty(object, name, { get })
  }
  return object
}
