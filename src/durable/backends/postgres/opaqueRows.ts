/**
 * Hides the rows of the journal from the type parsers, plugins and transforms of a program's driver. Each row travels as one text that
 * looks like no JSON, number or date.
 */
import { Buffer } from "node:buffer"
import { invalidTransactionError } from "../../journal/transaction.ts"

const tokens = /'[^']*'|"[^"]*"|[()]|\bselect\b|\$\d+/g

/**
 * Converts a statement that ends in a `select`. Its `with` stays in front, as it may write only there. A list of numbers becomes a text,
 * because postgres.js knows no lists without `fetch_types`.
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

/** Reads a row of such a statement. Its column may have any name. */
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
