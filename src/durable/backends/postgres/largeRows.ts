/**
 * Reads rows that exceed the driver's default limit of 16 MiB. The driver closes the connection when it receives such a
 * row, which would abort the application's transaction.
 */
import { Buffer } from "node:buffer"
import { Array, Cause, Effect, Predicate } from "effect"
import { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { type Executor, isTooLong, runQuery } from "./connection.ts"

/** Just below Node's maximum string size of 512 MiB. */
export const maxRowBytes: number = 500 * 1024 * 1024

const chunkBytes = 256 * 1024

const rowTooLargeMessage = "A row is too large for this process"

/**
 * Like `runQuery`, but for a `select` that may return large rows. On the application's connections we cannot raise the
 * driver's limit on row size, so there each row is fetched in chunks.
 */
export const runLargeQuery = <Row>(
  client: Executor,
  sql: string,
  ...parameters: ReadonlyArray<unknown>
): Effect.Effect<ReadonlyArray<Row>, JournalUnavailable> => {
  if (!client.usesAppClient) return runQuery<Row>(client, sql, ...parameters)
  const chunkedSql = `select i, encode(substring(bytes from generate_series(1, length(bytes), ${chunkBytes}) for ${chunkBytes}), 'base64') as piece
    from (
      select (row_number() over ())::text as i, convert_to(to_json(whole)::text, 'UTF8') as bytes from (${sql}) as whole offset 0
    ) as numbered`
  return Effect.flatMap(runQuery<{ i: string; piece: string }>(client, chunkedSql, ...parameters), (rows) =>
    Effect.forEach(Object.values(Array.groupBy(rows, ({ i }) => i)), (chunks) =>
      chunks.length * chunkBytes > maxRowBytes
        ? Effect.fail(new JournalUnavailable({ reason: rowTooLargeMessage }))
        : Effect.succeed<Row>(
            JSON.parse(Buffer.concat(chunks.map(({ piece }) => Buffer.from(piece, "base64"))).toString())
          )
    )
  )
}

/**
 * These errors have no specific code, so they are matched by message. The last message comes from PostgreSQL, which
 * never translates it into other languages.
 */
const tooLargeMessages = [rowTooLargeMessage, "exceeds maxMessageSize", "invalid memory alloc request size"]

/** Whether a query failed because a row was too large for the server to build, or for this process to receive. */
export const isTooLarge = (cause: Cause.Cause<JournalUnavailable>): boolean => {
  const error = Cause.squash(cause)
  return (
    isTooLong(error) ||
    (Predicate.hasProperty(error, "reason") && tooLargeMessages.some((text) => String(error.reason).includes(text)))
  )
}
