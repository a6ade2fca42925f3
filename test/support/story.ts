/**
 * Tells what a program did as one line, such as "0 charge, 10 refund, 10 warning guard-repeats, 10 fails Down". Each
 * entry begins with its time in milliseconds, and the last says how the program ended.
 */
import { Cause, Clock, Effect, Exit, Logger, References, type Scope } from "effect"
import { passing } from "./processes.ts"

const marker = Symbol("story")

/** Adds an entry to the story. */
export const say = (entry: string): Effect.Effect<void> => Effect.logInfo(marker, entry)

const nameOf = (value: unknown): string => Object(value)._tag ?? String(value)

const describeReason = (reason: Cause.Reason<unknown>): string => {
  if (Cause.isInterruptReason(reason)) return "interrupted"
  return Cause.isFailReason(reason) ? `fails ${nameOf(reason.error)}` : `dies ${nameOf(reason.defect)}`
}

export const describeExit = (exit: Exit.Exit<unknown, unknown>): string =>
  Exit.isSuccess(exit) ? nameOf(exit.value) : exit.cause.reasons.map(describeReason).join(" and ")

/** Runs a program in virtual time. Its story has what it said, the names of its warnings, and its logged errors. */
export const storyOf = (program: Effect.Effect<unknown, unknown, Scope.Scope>): Effect.Effect<string> =>
  passing(
    Effect.gen(function* () {
      const [entries, start] = [[] as Array<string>, yield* Clock.currentTimeMillis]
      const logger = Logger.make(({ date, fiber, logLevel, message }) => {
        const [first, entry] = [message].flat()
        const add = (text: string) => entries.push(`${date.getTime() - start} ${text}`)
        if (first === marker) add(String(entry))
        else if (logLevel === "Warn")
          add(`warning ${fiber.getRef(References.CurrentLogAnnotations)["workflow.warning"]}`)
        else if (logLevel === "Error") add(`error: ${first}`)
      })
      const told = Effect.flatMap(Effect.exit(program), (exit) => say(describeExit(exit)))
      yield* Effect.provide(Effect.scoped(told), Logger.layer([logger]))
      return entries.join(", ")
    })
  )
