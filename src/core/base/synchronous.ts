/**
 * Rejects a Promise from a function whose answer is needed immediately. The compiler does so too, but in JavaScript
 * `while: async () => false` would retry for ever, because every Promise is truthy.
 */
import { Function, Predicate } from "effect"

export const isAsync = (f: unknown): boolean => Object.prototype.toString.call(f) === "[object AsyncFunction]"

const advice = "but nothing waits for its Promise: return the answer synchronously"

/** Finds an `async` function before it is ever called. */
export const asyncProblems = (what: string, f: unknown): ReadonlyArray<string> =>
  isAsync(f) ? [`${what} is async, ${advice}`] : []

/** Returns `answer`, or throws if it is a Promise. `asyncProblems` cannot see a plain function that returns one. */
export const rejectPromise = <A>(what: string, answer: A): A => {
  if (!Predicate.isPromiseLike(answer)) return answer
  // If the Promise is rejected and nothing handles that, Node ends the process.
  if (Predicate.isPromise(answer)) answer.catch(Function.constVoid)
  throw new TypeError(`${what} is async, ${advice}`)
}
