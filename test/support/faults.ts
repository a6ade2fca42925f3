/** User code that throws on demand: a wrapper around the journal, and a logger. */
import { Cause, Effect, Logger } from "effect"
import type * as Durable from "sluice/durable"

/** `call` throws instead of returning an Effect. The others die before or after the journal has done its work. */
export type Moment = "call" | "before" | "after"

export class Fault {
  /** How many more times `trip` throws. */
  left = 0
  thrown = 0

  trip(): void {
    if (this.left <= 0) return
    this.left--
    this.thrown++
    throw new Error("planted")
  }

  /** `applies` gets the method's first argument or, with `after`, its result. */
  wrap(
    journal: Durable.Journal,
    method: keyof Durable.Journal,
    moment: Moment,
    applies: (seen: never) => boolean = () => true
  ): Durable.Journal {
    // The casts are sound because the wrapper passes its arguments and result on unchanged.
    const inner = journal[method] as (...args: ReadonlyArray<unknown>) => Effect.Effect<unknown>
    const trip = (seen: unknown) => applies(seen as never) && this.trip()
    const wrapper = (...args: ReadonlyArray<unknown>) => {
      if (moment === "call") trip(args[0])
      return Effect.sync(() => moment === "before" && trip(args[0])).pipe(
        Effect.andThen(inner(...args)),
        Effect.tap((result) => Effect.sync(() => moment === "after" && trip(result)))
      )
    }
    return { ...journal, [method]: Object.assign(wrapper, inner) }
  }
}

/** Records warnings and errors with their causes. With a `fault`, the logger itself throws. */
export const recordProblems = (fault?: Fault) => {
  const lines: Array<string> = []
  const logger = Logger.make(({ cause, logLevel, message }) => {
    if (logLevel !== "Warn" && logLevel !== "Error") return
    fault?.trip()
    lines.push(`${message}: ${Cause.pretty(cause).split("\n")[0]}`)
  })
  return { lines, layer: Logger.layer([logger]) }
}

/** Makes a method that `Fault.wrap` has wrapped interrupt itself instead of dying. */
export const interruptingInstead = (journal: Durable.Journal, method: keyof Durable.Journal): Durable.Journal => {
  // The cast is sound because the wrapper passes its arguments and result on unchanged.
  const inner = journal[method] as (...args: ReadonlyArray<unknown>) => Effect.Effect<unknown>
  const wrapper = (...args: ReadonlyArray<unknown>) => Effect.catchDefect(inner(...args), () => Effect.interrupt)
  return { ...journal, [method]: Object.assign(wrapper, inner) }
}
