/**
 * Writes and parses searches for a tag value, such as `customer:c-7`.
 *
 * Bulk actions apply to whatever a search finds, so a search must match its value exactly: `"acme "` and `"acme"` are
 * different customers. Values with line breaks or lone surrogates would not survive a form field or URL, so they are
 * written as JSON strings.
 */
import { Option, Predicate, Schema } from "effect"
import { tryOr } from "../../core/base/tryOr.ts"
import type { Graph, GraphTag } from "../../core/graph/Graph.ts"
import { withIsoDates } from "../input/isoDates.ts"

// The cast is safe because the definition has checked that its tags can be encoded as strings.
const codecOf = ({ schema }: GraphTag) => Schema.toCodecStringTree(schema as Schema.Codec<unknown>)

/**
 * A value needs quotes if it has control characters or lone surrogates, or would itself be mistaken for a quoted value.
 */
const needsQuotes = (text: string): boolean => /[\p{Cc}\p{Cs}]/u.test(text) || unquote(text) !== text

const unquote = (text: string): string => {
  const parsed: unknown = text.startsWith('"') && tryOr(() => JSON.parse(text), undefined)
  return Predicate.isString(parsed) && needsQuotes(parsed) ? parsed : text
}

/**
 * Returns the search string for a tag value, such as `customer:c-7`. Returns `undefined` if the value cannot be
 * searched for, as when a run lacks the tag.
 */
export const writeTagSearch = ({ tags }: Graph, name: string, value: unknown): string | undefined => {
  const tag = tags.find((tag) => tag.name === name)
  const text = tag && Option.getOrUndefined(Schema.encodeUnknownOption(codecOf(tag))(value))
  return Predicate.isString(text) ? `${name}:${needsQuotes(text) ? JSON.stringify(text) : text}` : undefined
}

/**
 * Parses a search such as `customer:c-7`. Returns `undefined` if it names none of the workflow's tags. `value` is
 * `None` if the text after the colon is invalid for the tag.
 */
export const readTagSearch = (
  { tags }: Graph,
  search: string
): { readonly name: string; readonly value: Option.Option<unknown> } | undefined => {
  const trimmed = search.trimStart()
  // Tag names can contain colons too, so prefer the longest match.
  const [tag] = tags
    .filter(({ name }) => trimmed.startsWith(`${name}:`))
    .toSorted((a, b) => b.name.length - a.name.length)
  if (tag === undefined) return undefined
  const text = trimmed.slice(tag.name.length + 1)
  const decode = Schema.decodeUnknownOption(withIsoDates(codecOf(tag)))
  // Tolerate trailing spaces after non-string values such as numbers, where they cannot change the meaning.
  const withoutSpace = () => Option.filter(decode(text.trimEnd()), (value) => !Predicate.isString(value))
  return { name: tag.name, value: Option.orElse(decode(unquote(text)), withoutSpace) }
}
