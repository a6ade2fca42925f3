/**
 * Conversion of the values of an SQL statement to types that SQLite accepts.
 */
import type { SQLInputValue } from "node:sqlite"
import { types } from "node:util"

type Named = Record<string, SQLInputValue>

/**
 * Converts the values of a statement. `node:sqlite` reads any object in the first place as named parameters. Because of this, a `Date`
 * there would move all other values by one column.
 */
export const valuesOf = (sql: string, given: ReadonlyArray<unknown>): ReadonlyArray<SQLInputValue> => {
  const values = given.map((value, at) =>
    at === 0 && isNamed(sql, value)
      ? Object.fromEntries(Object.entries(value).map(([name, value]) => [name, valueOf(value, name)]))
      : valueOf(value, at + 1)
  )
  // `all` accepts named parameters before all others, but its type has a separate overload for them.
  return values as ReadonlyArray<SQLInputValue | Named> as ReadonlyArray<SQLInputValue>
}

/** Whether a value has the named parameters of a statement, as `{ item: "lamp" }` has `:item`. */
const isNamed = (sql: string, value: unknown): value is object => {
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return false
  const names = Object.keys(value)
  return names.length > 0 && names.every((name) => [":", "@", "$"].some((sign) => sql.includes(sign + name)))
}

/** Converts a value. `which` is its number or its name. */
const valueOf = (value: unknown, which: number | string): SQLInputValue => {
  if (value === undefined || value === null) return null
  if (typeof value === "string" || typeof value === "number" || typeof value === "bigint") return value
  if (typeof value === "boolean") return value ? 1 : 0
  if (types.isDate(value) && !Number.isNaN(value.getTime())) return value.toISOString()
  // The type lists all views of a buffer that exist.
  if (ArrayBuffer.isView(value)) return value as NodeJS.ArrayBufferView
  // The error does not show the value, which may be secret.
  throw new TypeError(
    `Value ${which} of the statement is of type ${typeOf(value)}: SQLite stores text, numbers, bytes and null`
  )
}

const typeOf = (value: NonNullable<unknown>): string =>
  types.isDate(value) ? "invalid Date" : (value.constructor?.name ?? typeof value)
