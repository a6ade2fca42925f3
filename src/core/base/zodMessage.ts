/**
 * Shortens the message of a `ZodError`, which is its list of issues as indented JSON. The journal stores only the start
 * of that message, and not the `issues` field, so each issue is parsed on its own.
 */
import { tryOr } from "./tryOr.ts"

const maxScannedChars = 10_000

/** Returns a line such as `items.0.cents: Too small; email: Invalid`, or `undefined` for any other message. */
export const summarizeZodMessage = (message: string): string | undefined => {
  if (!message.startsWith("[\n  {\n")) return undefined
  const issues = message.slice(0, maxScannedChars).match(/^ {2}\{$.*?^ {2}\}/gms) ?? []
  return issues.flatMap((json) => tryOr(() => describeIssue(JSON.parse(json)), [])).join("; ") || undefined
}

const describeIssue = ({ message, path }: Readonly<Record<string, unknown>>): ReadonlyArray<string> => {
  if (typeof message !== "string" || !Array.isArray(path)) return []
  return [path.length === 0 ? message : `${path.join(".")}: ${message}`]
}
