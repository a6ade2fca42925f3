/** The flags that filter runs by tag and time. The CLI applies them while it pages through the journal. */
import { Clock, Console, Effect, Option, Result } from "effect"
import { type Command, Flag, Param, Primitive } from "effect/cli"
import type { LoadedRun } from "../../durable/journal/Journal.ts"
import { describeTimeRange, isInRange, parseTimeRange } from "../page/timeRange.ts"
import { cliErrors, type UserError } from "./userErrors.ts"

/** An empty value usually comes from a shell variable that is not set. */
export const filterFlag = (name: string): Flag.Flag<string> =>
  Flag.String(name).pipe(
    Flag.filter(
      (value) => value.trim() !== "",
      () => "Expected a value that is not empty. To match all values, leave the flag out"
    )
  )

const timeFlag = (name: string, relation: string): Flag.Flag<Option.Option<string>> =>
  filterFlag(name).pipe(
    Flag.withMetavar("time"),
    Flag.withDescription(
      `Runs that entered their status at or ${relation} this date, timestamp or age, such as 2h. Default zone: UTC`
    ),
    Flag.optional
  )

export const scanFlags = {
  // `Flag.KeyValuePair` would hide that a name was repeated.
  tags: Param.makeSingle({ kind: Param.flagKind, name: "tag", primitiveType: Primitive.KeyValuePair }).pipe(
    Flag.withDescription("Runs with this tag, such as customer=c-7"),
    Flag.atLeast(0),
    Flag.map((pairs) => pairs.flatMap((pair) => Object.entries(pair))),
    Flag.filter(
      (tags) => tags.every(([name, value]) => new Map(tags).get(name) === value),
      () => "Expected one value for each tag. To select several values, repeat the command"
    )
  ),
  since: timeFlag("since", "after"),
  until: timeFlag("until", "before")
}

type ScanFilters = Command.Command.Config.Infer<typeof scanFlags>

const hasTimeFilter = ({ since, until }: ScanFilters): boolean => Option.isSome(since) || Option.isSome(until)

export const hasScanFilter = (filters: ScanFilters): boolean => hasTimeFilter(filters) || filters.tags.length > 0

export const makeRunMatcher = (filters: ScanFilters): Effect.Effect<(run: LoadedRun) => boolean, UserError> =>
  Effect.gen(function* () {
    const { since, tags, until } = filters
    const range = parseTimeRange(
      Option.getOrUndefined(since),
      Option.getOrUndefined(until),
      yield* Clock.currentTimeMillis
    )
    if (Result.isFailure(range)) return yield* cliErrors.invalidTime(range.failure)
    if (hasTimeFilter(filters)) yield* Console.error(describeTimeRange(range.success))
    return (run) =>
      isInRange(range.success, run) &&
      tags.every(([name, value]) => [value, JSON.stringify(value)].includes(run.tags[name] ?? ""))
  })
