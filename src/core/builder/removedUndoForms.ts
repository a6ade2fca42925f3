/** The advice for code that still uses `.compensate` or its options. The compiler and JavaScript give the same sentence. */
import { Predicate } from "effect"
import type { Problem, Unchecked } from "../types/Problem.ts"

export const compensateAdvice =
  ".compensate was removed: use .undo(({ result }) => ...), where result is undefined if the work did not finish"

const optionAdvice = {
  unfinished: "'unfinished' was removed: .undo also undoes unfinished work, for which result is undefined",
  uninterruptible: "'uninterruptible' was removed: use { grace: Infinity }"
} as const

type OptionAdvice = typeof optionAdvice

export const removedOptionProblems = (options: unknown): ReadonlyArray<string> =>
  Object.entries(optionAdvice).flatMap(([name, advice]) =>
    Predicate.hasProperty(options, name) && options[name] !== undefined ? advice : []
  )

/** Types each removed option as its advice, so that the compiler prints only that sentence. */
export interface RemovedUndoOptions {
  /** @deprecated Removed. `.undo` also undoes unfinished work. */
  readonly unfinished?: Problem<OptionAdvice["unfinished"]> | undefined
  /** @deprecated Removed. Use `grace: Infinity`. */
  readonly uninterruptible?: Problem<OptionAdvice["uninterruptible"]> | undefined
}

export interface WithoutCompensate {
  /**
   * Calling this does not compile. It accepts any arguments, which prevents follow-up errors.
   *
   * @deprecated Use `undo`.
   */
  compensate(
    this: typeof compensateAdvice,
    ...args: ReadonlyArray<UncheckedCallback | Readonly<Record<string, UncheckedCallback | {}>> | {}>
  ): this
}

type UncheckedCallback = (context: Unchecked) => Unchecked
