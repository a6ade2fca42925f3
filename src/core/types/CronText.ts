/**
 * Validates cron expression literals at compile time: the number of fields, and the range of each plain number. Lists,
 * ranges and steps are checked at run time, when the scheduler is defined.
 */

type Digit = 0 | 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9
type UpTo59 = `${Digit}` | `${0 | 1 | 2 | 3 | 4 | 5}${Digit}`
type UpTo23 = `${Digit}` | `${0 | 1}${Digit}` | `2${0 | 1 | 2 | 3}`
type OneTo31 = Exclude<`${Digit}` | `${0 | 1 | 2}${Digit}` | "30" | "31", "0" | "00">
type OneTo12 = Exclude<`${Digit}` | `0${Digit}` | "10" | "11" | "12", "0" | "00">
type UpTo7 = `${"" | 0}${Exclude<Digit, 8 | 9>}`

type SplitOnSpaces<Text extends string> = Text extends `${infer Head} ${infer Tail}`
  ? Head extends ""
    ? SplitOnSpaces<Tail>
    : [Head, ...SplitOnSpaces<Tail>]
  : Text extends ""
    ? []
    : [Text]

type FieldProblem<Name extends string, Field extends string, Allowed> = Field extends `${number}`
  ? Field extends Allowed
    ? never
    : `a cron ${Name} cannot be ${Field}`
  : never

type FieldsProblem<Parts extends ReadonlyArray<string>> = Parts extends [
  infer Minute extends string,
  infer Hour extends string,
  infer Day extends string,
  infer Month extends string,
  infer Weekday extends string
]
  ?
      | FieldProblem<"minute", Minute, UpTo59>
      | FieldProblem<"hour", Hour, UpTo23>
      | FieldProblem<"day", Day, OneTo31>
      | FieldProblem<"month", Month, OneTo12>
      | FieldProblem<"weekday", Weekday, UpTo7>
  : Parts extends [infer Second extends string, ...infer Rest extends [string, string, string, string, string]]
    ? FieldProblem<"second", Second, UpTo59> | FieldsProblem<Rest>
    : `a cron text has 5 or 6 fields, not ${Parts["length"]}`

/** Evaluates to `Text` unless it is an invalid cron expression, in which case it becomes an error message. */
export type CronText<Text extends string> = string extends Text
  ? Text
  : Text extends `${string}${"\t" | "\n" | "\r"}${string}`
    ? Text
    : [FieldsProblem<SplitOnSpaces<Text>>] extends [never]
      ? Text
      : FieldsProblem<SplitOnSpaces<Text>>
