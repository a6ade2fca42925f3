/**
 * Keeps database passwords out of the CLI's messages, which often end up in a deploy's log. Many messages quote an
 * argument, and a connection string can be given to any of them by mistake, so we filter stderr in one place.
 *
 * A password is only replaced together with its delimiters, as in `:secret@`. If we replaced the bare password
 * `postgres`, the gaps in our own sentences would reveal it.
 */
import { normalize } from "node:path"
import { unescape as percentDecode } from "node:querystring"
import { inspect } from "node:util"
import { Array, Console, Effect, Predicate } from "effect"
import { escapeControlChars, escapeEachLine } from "../../core/base/escapeControlChars.ts"

export const hidden = "***"

type Replacement = readonly [secret: string, substitute: string]

/** Hides the passwords in `args` and in the environment from what `command` writes to stderr, and from its defects. */
export const hidePasswords = <A, E, R>(
  command: Effect.Effect<A, E, R>,
  args: ReadonlyArray<string>
): Effect.Effect<A, E, R> =>
  Console.consoleWith((console) => {
    const hide = makeFilter(args)
    const error = (...values: ReadonlyArray<unknown>): void =>
      console.error(...values.map((value) => (Predicate.isString(value) ? hide(value) : value)))
    return command.pipe(
      Effect.provideService(Console.Console, Object.assign(Object.create(console), { error })),
      Effect.catchDefect((defect) => {
        const text = inspect(defect)
        return Effect.die(hide(text) === text ? defect : hide(text))
      })
    )
  })

const makeFilter = (args: ReadonlyArray<string>): ((message: string) => string) => {
  const variables = Object.entries(process.env).flatMap(([name, value = ""]) =>
    name === "SLUICE_URL" || postgresScheme.test(value) ? value : []
  )
  // Elsewhere, `user:42@shop` is more likely a run's id than a URL without its scheme.
  const urls = args.filter(
    (arg, index) => postgresScheme.test(arg) || /^--(db|url)\b/.test(arg) || /^--(db|url)$/.test(args[index - 1] ?? "")
  )
  const parameters = [...args, ...variables].flatMap(findParameter)
  const replacements = [...[...urls, ...variables].flatMap(findUserInfo), ...parameters, ...findSplitWords(args)]
    .flatMap(([secret, substitute]) => spellingsOf(secret).map((spelling): Replacement => [spelling, substitute]))
    .sort(([a], [b]) => b.length - a.length)
  return (message) => {
    const filtered = replacements.reduce((text, [secret, substitute]) => text.replaceAll(secret, substitute), message)
    // After a wrong separator, the server may quote a part of the parameter, such as in the name of a database.
    return parameters.length === 0 ? filtered : filtered.replace(/(password=)(?!\*{3}).+/gi, `$1${hidden}`)
  }
}

const postgresScheme = /(postgres[\w+]*|\bpg|\bpg?sql):\//i

/** Finds the password in `user:password@host`. It may contain any unencoded character, so it ends at the last `@`. */
const findUserInfo = (url: string): ReadonlyArray<Replacement> => {
  const [secret] = /:.+@/s.exec(url.replace(/^[^@]*?:\/\//, "")) ?? []
  if (secret === undefined) return []
  // If a flag and its value are one argument, the parser quotes it as an unknown flag, up to the first `=`.
  const [start = ""] = secret.split("=")
  return [secret, ...(url.startsWith("-") && start.length > 1 ? [start] : [])].map((text) => [text, `:${hidden}@`])
}

/**
 * Finds `?password=secret` or `password = 'top secret'`. The rest of the text is hidden too, because the password may
 * contain an unescaped separator.
 */
const findParameter = (text: string): ReadonlyArray<Replacement> =>
  [...text.matchAll(/(?<![\w%])([\w%]+)\s*=/g)].flatMap(({ 1: name = "", index }) =>
    /password$|^pwd$/i.test(percentDecode(name)) ? [[text.slice(index), `${name}=${hidden}`] as const] : []
  )

/** Matches an argument after which a password follows or continues, such as `--password` or `password='top`. */
const unfinishedPassword = /^-W$|password(=('[^']*|.*\\)?)?$|:\/\/[^:/@]*:(?!\d+(\/|$))[^@]*$/i

/** Finds the words that the shell has split off a password, which the parser quotes as unexpected arguments. */
const findSplitWords = (args: ReadonlyArray<string>): ReadonlyArray<Replacement> =>
  args
    .flatMap((arg, index) =>
      unfinishedPassword.test(arg) ? Array.takeWhile(args.slice(index + 1), (word) => !word.startsWith("--")) : []
    )
    .map((word) => [JSON.stringify(word), `"${hidden}"`])

/** A message may quote an argument as it is, as a path, decoded or escaped. */
const spellingsOf = (secret: string): ReadonlyArray<string> =>
  [secret, normalize(secret).replace(/[/\\]$/, ""), percentDecode(secret)].flatMap((text) => [
    text,
    escapeControlChars(text),
    escapeEachLine(text),
    JSON.stringify(text).slice(1, -1)
  ])
