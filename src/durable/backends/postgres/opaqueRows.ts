/**
 * Protects the journal's rows from the type parsers, plugins and transforms of the application's driver. Each row is
 * sent as one hex string that cannot be mistaken for JSON, a number or a date.
 */
import { Buffer } from "node:buffer"
import { invalidTransactionError } from "../../journal/transaction.ts"

const tokens = /'[^']*'|"[^"]*"|[()]|\bselect\b|\$\d+/g

/**
 * Rewrites a statement so that its final `select` returns each row as one hex string. We do not wrap the whole
 * statement, because PostgreSQL forbids a nested `with` clause from modifying data. Array parameters are sent as
 * strings, because postgres.js only supports arrays if its `fetch_types` option is on.
 */
export const toOpaque = (sql: string, parameters: ReadonlyArray<unknown>): [text: string, values: Array<unknown>] => {
  let depth = 0
  let isWrapped = false
  const text = sql.replace(tokens, (token) => {
    if (token === "(") depth++
    if (token === ")") depth--
    if (token.startsWith("$") && Array.isArray(parameters[Number(token.slice(1)) - 1])) return `${token}::text`
    if (token !== "select" || depth > 0 || isWrapped) return token
    isWrapped = true
    return "select 'x' || encode(convert_to(to_json(opaque)::text, 'UTF8'), 'hex') as sluice from (select"
  })
  return [`${text}) as opaque`, parameters.map((value) => (Array.isArray(value) ? `{${value}}` : value))]
}

/** Decodes a row produced by `toOpaque`. The column is found by its value, because the driver may have renamed it. */
export const fromOpaque = (row: unknown): object => {
  const text = Object.values(row ?? {})
    .map(String)
    .find((value) => /^x7b[\da-f]*7d$/i.test(value))
  if (text === undefined)
    throw invalidTransactionError(
      "changes the values of the type `text` in its rows: pass a client that leaves them as they are"
    )
  return JSON.parse(Buffer.from(text.slice(1), "hex").toString())
}
