/**
 * Makes Effect's date codecs reject a string whose meaning they would have to guess, such as `04.03.2027`. This applies
 * only to outside input. Stored values, and codecs that users have written, are left alone.
 */
import { Function, Schema, SchemaAST } from "effect"
import { someReachable } from "../../core/base/graphSearch.ts"
import { isIsoDate, isoDateDescription } from "../../core/base/isoDate.ts"
import { withChanges } from "../../core/base/withChanges.ts"
import { childSchemas, mapMembers } from "../../core/graph/schemaTraversal.ts"

type AST = SchemaAST.AST

const transformationOf = (schema: Schema.Top) => schema.ast.encoding?.[0].transformation

/** The JSON forms of `Schema.Date`, `DateTimeUtc` and `DateTimeZoned` use the same transformations as these codecs. */
const parsesDate = ({ transformation }: SchemaAST.Link): boolean =>
  transformation === transformationOf(Schema.DateFromString) ||
  transformation === transformationOf(Schema.DateTimeUtcFromString) ||
  transformation === transformationOf(Schema.DateTimeZonedFromString)

const hasDates: (root: AST) => boolean = Function.memoize((root: AST) =>
  someReachable(root, childSchemas, ({ encoding }) => encoding?.some(parsesDate) === true)
)

/** A zoned time ends with the name of its zone, as in `2027-03-04T09:00:00+01:00[Europe/Berlin]`. */
const zoneName = /\[[^[\]]+\]$/

const withDateCheck = (text: AST): AST =>
  Schema.make<Schema.Codec<string>>(text).check(
    Schema.makeFilter((text) => isIsoDate(text.replace(zoneName, "")), { expected: isoDateDescription })
  ).ast

const addChecks: (ast: AST) => AST = Function.memoize((ast: AST): AST => {
  if (!hasDates(ast)) return ast
  const links = ast.encoding?.map(
    (link) => new SchemaAST.Link(parsesDate(link) ? withDateCheck(link.to) : addChecks(link.to), link.transformation)
  )
  // The cast is safe because `map` keeps the list non-empty.
  return withChanges(mapMembers(ast, addChecks), { encoding: links as SchemaAST.Encoding | undefined })
})

/** `codec` must already decode from JSON or from strings. It is returned unchanged if it has no dates. */
export const withIsoDates = <A, I>(codec: Schema.Codec<A, I>): Schema.Codec<A, I> =>
  hasDates(codec.ast) ? Schema.make<Schema.Codec<A, I>>(addChecks(codec.ast)) : codec
