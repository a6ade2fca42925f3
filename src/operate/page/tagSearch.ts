/**
 * The search for a tag value, such as `customer:c-7`.
 *
 * Bulk actions apply to whatever a search finds, so the link for a value must find exactly that value. In particular, `"acme "` and
 * `"acme"` are different customers. A form field cannot hold a line break, nor a URL half of a surrogate pair, so such a value is
 * written as a JSON string.
 */
import { Option, Predicate, Schema } from "effect"
import { tryOr } from "../../core/base/tryOr.ts"
import type { Graph, GraphTag } from "../../core/graph/Graph.ts"

// The definition has ensured that its tags can be written as strings.
const codecOf = ({ schema }: GraphTag) => Schema.toCodecStringTree(schema as Schema.Codec<unknown>)

/** Also true of a value that would otherwise be mistaken for a quoted one. */
const needsQuotes = (text: string): boolean => /[\p{Cc}\p{Cs}]/u.test(text) || unquote(text) !== text

const unquote = (text: string): string => {
  const parsed: unknown = text.startsWith('"') && tryOr(() => JSON.parse(text), undefined)
  return Predicate.isString(parsed) && needsQuotes(parsed) ? parsed : text
}

/** Returns the search that finds a value, or `undefined` if there is none, as for runs that lack the tag. */
export const writeTagSearch = ({ tags }: Graph, name: string, value: unknown): string | undefined => {
  const tag = tags.find((tag) => tag.name === name)
  const text = tag && Option.getOrUndefined(Schema.encodeUnknownOption(codecOf(tag))(value))
  return Predicate.isString(text) ? `${name}:${needsQuotes(text) ? JSON.stringify(text) : text}` : undefined
}

/** Returns `undefined` if the search names no tag of the workflow. The `value` is none if the tag cannot have it. */
export const readTagSearch = (
  { tags }: Graph,
  search: string
): { readonly name: string; readonly value: Option.Option<unknown> } | undefined => {
  const typed = search.trimStart()
  // The name of a tag may contain a colon, too.
  const [tag] = tags
    .filter(({ name }) => typed.startsWith(`${name}:`))
    .toSorted((one, other) => other.name.length - one.name.length)
  if (tag === undefined) return undefined
  const text = typed.slice(tag.name.length + 1)
  const decode = Schema.decodeUnknownOption(codecOf(tag))
  // A stray space after a number is harmless, because no other number is meant by it.
  const withoutSpace = () => Option.filter(decode(text.trimEnd()), (value) => !Predicate.isString(value))
  return { name: tag.name, value: Option.orElse(decode(unquote(text)), withoutSpace) }
}
