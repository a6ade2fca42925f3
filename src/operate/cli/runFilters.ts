/** The flags that filter runs by tag and time. The CLI applies them while it pages through the journal. */
import { Clock, Console, Effect, Option, Result } from "effect"
import { type Command, Flag, Param, Primitive } from "effect/cli"
import { escapeControlChars } from "../../core/base/escapeControlChars.ts"
import type { LoadedRun } from "../../durable/journal/Journal.ts"
import { describeTimeRange, isInRange, parseTimeRange } from "../page/timeRange.ts"
import { cliErrors, type UserError } from "./userErrors.ts"

const timeFlag = (name: string, relation: string): Flag.Flag<Option.Option<string>> =>
  Flag.String(name).pipe(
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
    Flag.map((pairs) => pairs.flatMap((pair) => Object.entries(pair)))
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
    const lastValues = [...new Map(tags)]
    for (const [name, value] of lastValues)
      if (tags.some((tag) => tag[0] === name && tag[1] !== value))
        yield* Console.error(
          escapeControlChars(
            `\`--tag\` has several values for '${name}', and only the last counts: selecting runs with ${name}=${value}`
          )
        )
    return (run) =>
      isInRange(range.success, run) &&
      lastValues.every(([name, value]) => [value, JSON.stringify(value)].includes(run.tags[name] ?? ""))
  })
