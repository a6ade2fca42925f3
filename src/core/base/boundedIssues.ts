/**
 * Keeps a validation error small. An invalid request of 1 MB can have a million issues, and each of them repeats its
 * path, so formatting all of them would take gigabytes.
 */
import { Schema, SchemaIssue } from "effect"
import { withChanges } from "./withChanges.ts"

export const maxIssues = 100

/** Input up to this many characters is checked for all of its problems. Longer input is checked only for the first. */
export const maxFullyCheckedLength = 16_000

const maxKeyLength = 100
const maxMessageLength = 1000

const shorten = (text: string, maxLength: number): string =>
  text.length > maxLength ? `${text.slice(0, maxLength)}…` : text

/** Drops all but the first issues, and shortens the keys and messages that quote the input. */
export const boundIssues = (root: SchemaIssue.Issue): SchemaIssue.Issue => {
  const { issues } = SchemaIssue.makeFormatterStandardSchemaV1()(keepFirstIssues(root))
  const [first = root, ...rest] = issues.map(({ message, path = [] }) => {
    const keys = path.map((segment) => (typeof segment === "object" ? segment.key : segment))
    return new SchemaIssue.Pointer(
      keys.map((key) => (typeof key === "string" ? shorten(key, maxKeyLength) : key)),
      new SchemaIssue.InvalidValue({ message: shorten(message, maxMessageLength) })
    )
  })
  return new SchemaIssue.Composite(Schema.Unknown.ast, [first, ...rest])
}

const keepFirstIssues = (root: SchemaIssue.Issue): SchemaIssue.Issue => {
  let remaining = maxIssues
  const keep = (issue: SchemaIssue.Issue): SchemaIssue.Issue => {
    if ("issue" in issue) return withChanges(issue, { issue: keep(issue.issue) })
    if (!("issues" in issue) || issue.issues.length === 0) {
      remaining--
      return issue
    }
    const issues: [SchemaIssue.Issue, ...Array<SchemaIssue.Issue>] = [keep(issue.issues[0])]
    while (remaining > 0 && issues.length < issue.issues.length) issues.push(keep(issue.issues[issues.length]!))
    return withChanges(issue, { issues })
  }
  return keep(root)
}
