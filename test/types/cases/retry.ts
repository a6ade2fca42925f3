/** Rejects invalid arguments to `.retry`. */
import { Effect, Schedule } from "effect"
import { Purchase } from "../right/purchase.ts"
import { Charge } from "../right/rollback.ts"

const again = Charge.timeout("1 second")

export const number = again.retry(3) // expect: "'number'", 'RetryPolicy'
export const text = again.retry("1 second") // expect: "'string'", 'RetryPolicy'
export const effect = again.retry(Effect.void) // expect: 'Effect', 'RetryPolicy'
export const misspelt = again.retry({ tims: 3 }) // expect: "'tims'"
export const beside = again.retry({ times: 3, shedule: Schedule.spaced("1 second") }) // expect: "'shedule' is not an option"
export const wrongTimes = again.retry({ times: "3" }) // expect: "'string'", "'number'"
export const wrongSchedule = again.retry({ schedule: "1 second" }) // expect: "'string'", 'Schedule'
export const delayed = again.retry({ times: 3, delay: "1 second", maxDelay: "1 minute" })
export const wrongDelay = again.retry({ times: 3, delay: "soon" }) // expect: 'soon'
export const wrongError = again.retry({ while: (error: Date) => error.getTime() > 0 }) // expect: 'StateTimeout', "'Date'"
export const wrongBuilder = again.retry(() => 3) // expect: "'number'", 'Schedule'
export const none = again.retry() // expect: 'Expected 1 arguments, but got 0'

// A rejected argument causes no further errors later in the chain.
export const caught = again.retry(3).catchTag("StateTimeout", ({ to }) => to.Cancelled("late")) // expect: "'number'"

// The options of an undo, including its retry, are checked too.
const task = Purchase.task("Rest", ({ to }) => to.Done(""))
const undone = () => Effect.void
export const misspeltOption = task.undo(undone, { timeout: "1 second", retyr: { times: 1 } }) // expect: "'retyr' is not an option"
export const misspeltRetry = task.undo(undone, { retry: { tims: 1 } }) // expect: "'tims'"

// A function for the delay receives the errors of the state, and returns a duration.
export const chosen = again.retry({ delay: ({ _tag }, attempt) => (_tag === "StateTimeout" ? "1 second" : attempt) })
export const wrongChoice = again.retry({ delay: () => "soon" }) // expect: 'soon'
