/**
 * Checks the `format` of strings in a signal, for a CLI that has no access to the application's schemas.
 *
 * The journal records a format's name, such as `date`, but not how the application's schema library checks it. Schema
 * libraries disagree on the details, so each pattern here accepts whatever any library accepts. That is enough to catch
 * `04.03.2027` for a date.
 */
import type { JsonSchema } from "effect"

const ipv4 = String.raw`\d{1,3}(?:\.\d{1,3}){3}`
const ipv6 = String.raw`[\dA-Fa-f]*:[\dA-Fa-f:.]+(?:%\S+)?`

const patternsAndExamples: Readonly<Record<string, readonly [pattern: string, expected: string]>> = {
  date: [String.raw`\d{4}-(?:0[1-9]|1[0-2])-(?:0[1-9]|[12]\d|3[01])`, "a date such as 2027-03-04"],
  // ArkType describes every ISO 8601 date as `date-time`, including `20270304` and `2027-W09`.
  "date-time": [String.raw`[+\-]?\d{4}(?:[\dWT\-].*)?`, "a date and time such as 2027-03-04T10:30:00Z"],
  time: [String.raw`\d\d:\d\d(?:[:Z+\-].*)?`, "a time such as 10:30:00"],
  duration: [String.raw`[+\-]?P[\dYMWDTHS.,+\-]+`, "a duration such as PT30M"],
  email: [".+@.+", "an email address"],
  uri: [String.raw`[A-Za-z][A-Za-z\d+.\-]*:[\s\S]*`, "a URL such as https://example.com"],
  hostname: [String.raw`[A-Za-z\d.\-]+`, "a host name"],
  uuid: [String.raw`[\dA-Fa-f]{8}(?:-[\dA-Fa-f]{4}){3}-[\dA-Fa-f]{12}`, "a UUID"],
  ulid: [String.raw`[A-Za-z\d]{26}`, "a ULID"],
  ipv4: [ipv4, "an IPv4 address"],
  ipv6: [ipv6, "an IPv6 address"],
  cidrv4: [String.raw`${ipv4}/\d+`, "an IPv4 range such as 10.0.0.0/8"],
  cidrv6: [String.raw`${ipv6}/\d+`, "an IPv6 range such as fd00::/8"],
  e164: [String.raw`\+\d+`, "a phone number such as +14155550100"],
  hex: [String.raw`[\dA-Fa-f]*`, "hexadecimal digits"],
  base64: [String.raw`[A-Za-z\d+/=\s]*`, "base64"],
  base64url: [String.raw`[\w=\-]*`, "base64url"],
  jwt: [String.raw`[^.]+\.[^.]*\.[^.]*`, "a JSON Web Token"]
}

/** The patterns allow surrounding whitespace, because some validators, such as `z.url()`, ignore it. */
const formats = new Map(
  Object.entries(patternsAndExamples).map(([format, [pattern, expected]]) => [
    format,
    { pattern: String.raw`^\s*${pattern}\s*$`, expected }
  ])
)

export const isKnownFormat = (format: unknown): boolean => Object.hasOwn(patternsAndExamples, String(format))

export const withFormatPattern = (schema: JsonSchema.JsonSchema): JsonSchema.JsonSchema => {
  const format = formats.get(String(schema.format))
  return format === undefined || schema.type !== "string" ? schema : { pattern: format.pattern, ...schema }
}

/**
 * Effect's error message quotes the regular expression that failed. This replaces it with a phrase such as "an email
 * address".
 */
export const describeFormats = (message: string): string =>
  [...formats.values()].reduce(
    (text, { expected, pattern }) =>
      text.replaceAll(`a string matching the RegExp ${new RegExp(pattern).source}`, expected),
    message
  )
