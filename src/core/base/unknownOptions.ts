/**
 * Rejects the keys of an options object that are not options. The compiler misses them in a spread and in JavaScript,
 * where `retries: 3` would otherwise retry for ever.
 *
 * Check once, in the public function, and before any side effect. A function that passes some of its options on to
 * another public function selects them with `pickOptions`.
 */
import { Predicate, Record } from "effect"
import { InvalidOptions } from "./Errors.ts"

/** Lists every option of the type `Options`, so that the compiler reports a table that is out of date. */
export type OptionNames<Options> = { readonly [Name in Options extends unknown ? keyof Options : never]: true }

/** The table for options of an inferred type, which lets a function write its table in place. */
type NamesOf<Options> = NoInfer<OptionNames<NonNullable<Options>>> & AnyOptionNames

export type AnyOptionNames = Readonly<Record<string, true>>

const noProblems: ReadonlyArray<string> = []

/**
 * Returns one message that names the unknown keys and lists the known ones, or no message. `where` names the options
 * object, if the error's heading does not. Every run and signal is checked, so correct options allocate nothing.
 */
export const unknownOptionProblems = <O>(options: O, names: NamesOf<O>, where?: string): ReadonlyArray<string> => {
  // `false` comes from `isSlow && { timeout }`, and a number is the index in `ids.map(runs.wait)`.
  if (!options || typeof options === "number") return noProblems
  if (!Predicate.isObjectKeyword(options)) return [describe(`a ${typeof options} in place of an object`, names, where)]
  let unknownKeys: Array<string> | undefined
  for (const key in options) {
    // An inherited key may be a method of a compiled class, or something that a library has added to every object.
    if (names[key] === true || options[key] === undefined || !Object.hasOwn(options, key)) continue
    unknownKeys = [...(unknownKeys ?? []), `'${key}'`]
  }
  if (unknownKeys === undefined) return noProblems
  return [describe(`unknown option${unknownKeys.length > 1 ? "s" : ""} ${unknownKeys.join(", ")}`, names, where)]
}

const describe = (mistake: string, names: AnyOptionNames, where: string | undefined): string =>
  `${where === undefined ? "" : `${where} has `}${mistake}: the options are ${Object.keys(names)
    .map((name) => `\`${name}\``)
    .join(", ")}`

/** Throws `InvalidOptions`. `of` names the function, and `workflow` is separate so that a correct call builds no string. */
export const rejectUnknownOptions = <O>(of: string, options: O, names: NamesOf<O>, workflow?: string): void => {
  const problems = unknownOptionProblems(options, names)
  if (problems.length > 0)
    throw new InvalidOptions({ of: workflow === undefined ? of : `${of} of workflow '${workflow}'`, problems })
}

/** Copies the listed options. Unlike a spread, this also reads the getters of a class. */
export const pickOptions = <Options extends object, Name extends keyof Options & string>(
  options: Options,
  names: Readonly<Record<Name, true>>
): Pick<Options, Name> =>
  // The cast is safe because each name gets its own value.
  Record.map(names, (_, name) => options[name]) as Pick<Options, Name>
