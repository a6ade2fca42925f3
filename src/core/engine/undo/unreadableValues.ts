/** Values of a step that a journal cannot give back. Only a compensation that reads one fails, so a refund by `run.workKey` still works. */
import { Result } from "effect"

export class Unreadable {
  readonly error: unknown

  constructor(error: unknown) {
    this.error = error
  }
}

export const orUnreadable = (read: () => unknown): unknown =>
  Result.getOrElse(Result.try(read), (error) => new Unreadable(error))

export const unlessUnreadable = (value: unknown): unknown => (value instanceof Unreadable ? undefined : value)

/** Makes the unreadable properties of an object throw their errors. */
export const failingOnRead = <A extends object>(object: A): A => {
  for (const [name, value] of Object.entries(object)) {
    if (!(value instanceof Unreadable)) continue
    const get = () => {
      throw value.error
    }
    Object.defineProperty(object, name, { get })
  }
  return object
}
