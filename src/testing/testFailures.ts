/**
 * Collects the errors that must fail a test, and throws the first once the tested run has ended. Throwing inside the run
 * would not do, because a catch, a retry or a join may absorb the error.
 */
import { Context, Effect, Fiber } from "effect"

export const TestFailures: Context.Reference<Array<unknown> | undefined> = Context.Reference<
  Array<unknown> | undefined
>("sluice/TestFailures", { defaultValue: () => undefined })

/** Returns a function that fails the test of the current fiber, also later from a Promise's callback. */
export const currentFailureReporter = (): ((error: unknown) => void) => {
  const failures = Fiber.getCurrent()?.getRef(TestFailures)
  return (error) => void failures?.push(error)
}

export const dieOfFirst = (failures: ReadonlyArray<unknown>): Effect.Effect<void> =>
  Effect.suspend(() => (failures.length === 0 ? Effect.void : Effect.die(failures[0])))

/** The kit cannot tell a slow Promise from one that is meant to hang, so a test must set `patience` to go on without it. */
export const describeSlowPromise = (state: string): string =>
  `A Promise in state '${state}' was still pending after a second of real time, so virtual time could not go on. Stub the step, or set \`patience\`, after which virtual time goes on without the Promise`
