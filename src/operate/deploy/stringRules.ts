/** Tests a string against a rule of the published file, and makes up strings that are likely to pass it. */
import { Result, Schema, type SchemaAST } from "effect"
import { withChanges } from "../../core/base/withChanges.ts"
import { type StringRule, toRegExp } from "./fieldRules.ts"
import { generateValues } from "./sampleValues.ts"

/** How Sluice stores the types that JSON lacks. */
const storedPatterns: Readonly<Record<string, string>> = {
  Date: String(/^20\d\d-(0[1-9]|1[0-2])-(0[1-9]|1\d|2[0-8])T([01]\d|2[0-3]):[0-5]\d:[0-5]\d\.\d{3}Z$/),
  BigInt: String(/^(0|-?[1-9]\d*)$/)
}

/** Zod checks these in code, so the formats' patterns allow more than it does. */
const lengthTests: Readonly<Record<string, (text: string) => boolean>> = {
  base64: ({ length }) => length % 4 === 0,
  base64url: ({ length }) => length % 4 !== 1
}

const regExpOf = (literal: unknown): RegExp | undefined =>
  typeof literal === "string" ? Result.getOrUndefined(Result.try(() => toRegExp(literal))) : undefined

export const patternOf = ({ format = "", pattern }: StringRule): RegExp | undefined =>
  regExpOf(pattern ?? storedPatterns[format])

export const makeTest = (rule: StringRule): ((text: string) => boolean) => {
  const [pattern, protocol, hostname] = [patternOf(rule), regExpOf(rule.protocol), regExpOf(rule.hostname)]
  const hasValidLength = lengthTests[rule.format ?? ""]
  if (rule.format !== "url") return (text) => (pattern?.test(text) ?? true) && (hasValidLength?.(text) ?? true)
  return (text) => {
    const url = Result.getOrUndefined(Result.try(() => new URL(text)))
    return (
      url !== undefined && (protocol?.test(url.protocol.slice(0, -1)) ?? true) && (hostname?.test(url.hostname) ?? true)
    )
  }
}

/**
 * Returns strings of the schema `plain`, many of which pass the rules. The caller must filter them, because Effect
 * cannot generate strings for every regular expression.
 */
export const suggestStrings = (plain: SchemaAST.AST, rules: ReadonlyArray<StringRule>): ReadonlyArray<string> => {
  const generated = rules.flatMap((rule) =>
    rule.format === "url" ? suggestUrls(rule) : generateMatches(plain, patternOf(rule))
  )
  // Generated strings are short, so they would miss a new limit such as `{1,64}`.
  const long = generated.slice(-5).map((text) => text + text.slice(-1).repeat(300))
  return [...generated, ...long, ...commonStrings, ...(rules.length === 0 ? generateStrings(plain) : [])]
}

const commonStrings = ["", " ", "a", "A", "0", "é", "😀", "two words", "Aa1!Aa1!Aa1!"]

const generateStrings = (ast: SchemaAST.AST): ReadonlyArray<string> =>
  [...generateValues(ast), ...generateValues(ast, 40)].map(String)

/** Lookarounds and word boundaries, which Effect's generator does not support. */
const assertions = /\(\?<?[=!](?:\\.|\[(?:\\.|[^\]\\])*\]|\([^()]*\)|[^()[\\])*\)|(?<!\\)\\b/g

const generateMatches = (plain: SchemaAST.AST, pattern: RegExp | undefined): ReadonlyArray<string> => {
  const simple =
    pattern && regExpOf(`/${pattern.source.replace(assertions, "")}/${pattern.flags.replace(/[imv]/g, "")}`)
  if (simple === undefined) return []
  const matches = generateStrings(withChanges(plain, { checks: [Schema.isPattern(simple), ...(plain.checks ?? [])] }))
  return matches.flatMap((text) => [
    ...(pattern?.ignoreCase ? caseVariants(text) : [text]),
    ...(pattern?.multiline ? [`${text}\n${text}`] : []),
    ...(pattern?.dotAll ? [`${text.slice(0, 1)}\n${text.slice(2)}`] : [])
  ])
}

const caseVariants = (text: string): ReadonlyArray<string> => [
  text.toLowerCase(),
  text.toUpperCase(),
  text.toLowerCase().replace(/[a-z]/, (letter) => letter.toUpperCase())
]

const suggestUrls = ({ hostname, protocol }: StringRule): ReadonlyArray<string> => {
  const matches = (literal: unknown) => generateMatches(Schema.String.ast, regExpOf(literal)).slice(0, 10)
  const hosts = ["example.com", "www.example.org", "localhost", ...matches(hostname)]
  return [...new Set(["https", "http", "ftp", ...matches(protocol)])].flatMap((scheme) =>
    hosts.map((host) => `${scheme}://${host}/a`)
  )
}
