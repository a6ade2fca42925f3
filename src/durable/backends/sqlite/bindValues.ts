/** Converts the parameters of an application's SQL statements to types that SQLite accepts. */
import type { SQLInputValue } from "node:sqlite"
import { types } from "node:util"

type NamedParameters = Record<string, SQLInputValue>

/**
 * Converts a statement's parameters for `node:sqlite`. If the first parameter is an object, even a `Date`, the driver
 * takes it for a map of named parameters. Every other value would then shift by one column.
 */
export const toBindValues = (sql: string, parameters: ReadonlyArray<unknown>): ReadonlyArray<SQLInputValue> => {
  const values = parameters.map((value, index) =>
    index === 0 && isNamedParameterMap(sql, value)
      ? Object.fromEntries(Object.entries(value).map(([name, value]) => [name, toBindValue(value, name)]))
      : toBindValue(value, index + 1)
  )
  // The cast is sound because `StatementSync.all` does accept an object of named parameters as its first argument. Its
  // types just declare that in a separate overload.
  return values as ReadonlyArray<SQLInputValue | NamedParameters> as ReadonlyArray<SQLInputValue>
}

/**
 * Whether `value` is a map of the statement's named parameters, such as `{ item: "lamp" }` for SQL that contains
 * `:item`.
 */
const isNamedParameterMap = (sql: string, value: unknown): value is object => {
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return false
  const names = Object.keys(value)
  return names.length > 0 && names.every((name) => [":", "@", "$"].some((sign) => sql.includes(sign + name)))
}

const toBindValue = (value: unknown, positionOrName: number | string): SQLInputValue => {
  if (value === undefined || value === null) return null
  if (typeof value === "string" || typeof value === "number" || typeof value === "bigint") return value
  if (typeof value === "boolean") return value ? 1 : 0
  if (types.isDate(value) && !Number.isNaN(value.getTime())) return value.toISOString()
  // The cast is sound because `NodeJS.ArrayBufferView` lists every kind of view that exists.
  if (ArrayBuffer.isView(value)) return value as NodeJS.ArrayBufferView
  // The message leaves out the value, because it may be a secret.
  throw new TypeError(
    `Value ${positionOrName} of the statement is of type ${describeType(value)}: SQLite stores text, numbers, bytes and null`
  )
}

const describeType = (value: NonNullable<unknown>): string =>
  types.isDate(value) ? "invalid Date" : (value.constructor?.name ?? typeof value)
