/** Parses `--url` and `SLUICE_URL`. An invalid URL is explained but never quoted, because any part may be a password. */
import { Effect } from "effect"
import { CliError } from "effect/cli"
import { parseUrl } from "../../durable/backends/postgres/url.ts"
import { hidden } from "./passwords.ts"

export const parseDatabaseUrl = (text: string): Effect.Effect<URL, CliError.InvalidValue> => {
  const url = parseUrl(text)
  if (url !== undefined) return Effect.succeed(url)
  const [, mistake = "its host or port is not valid"] = mistakes.find(([pattern]) => pattern.test(text.trim())) ?? []
  const expected = `Expected a URL such as postgres://user:password@host/database in --url or SLUICE_URL, but ${mistake}`
  return Effect.fail(new CliError.InvalidValue({ kind: "flag", option: "url", value: text && hidden, expected }))
}

const mistakes: ReadonlyArray<readonly [RegExp, string]> = [
  [/^$/, "it is empty"],
  [/^["'`‘“]/, "it is in quotes: remove them"],
  [/^\w+\s*=/, "it has the form name=value: write only a URL"],
  [/^(?![\w+]+:\/\/)/, "it does not begin with postgres://"],
  [/\/\/.*\/.*@/s, "its user or password has an unencoded /: write %2F"],
  [/#.*@/s, "its user or password has an unencoded #: write %23"],
  [/\?.*@/s, "its user or password has an unencoded ?: write %3F"],
  [/,[^@]*$/, "it has several hosts: name only one"]
]
