/** Rows above the 16 MiB that the driver takes by default. It closes the connection at such a row, and so ends its transaction. */
import { Buffer } from "node:buffer"
import { Array, Cause, Effect, Predicate } from "effect"
import { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { ask, type Executor, isTooLong } from "./connection.ts"

/** In bytes. A string of Node ends at 512 MiB. */
export const largestRow: number = 500 * 1024 * 1024

const pieceSize = 256 * 1024

const overLargest = "A row is too large for this process"

/** As `ask`, for a `select` whose rows may be large. On a connection of the program, each row travels in pieces. */
export const askLarge = <Row>(
  client: Executor,
  sql: string,
  ...parameters: ReadonlyArray<unknown>
): Effect.Effect<ReadonlyArray<Row>, JournalUnavailable> => {
  if (!client.isOfProgram) return ask<Row>(client, sql, ...parameters)
  const inPieces = `select i, encode(substring(bytes from generate_series(1, length(bytes), ${pieceSize}) for ${pieceSize}), 'base64') as piece
    from (
      select (row_number() over ())::text as i, convert_to(to_json(whole)::text, 'UTF8') as bytes from (${sql}) as whole offset 0
    ) as numbered`
  return Effect.flatMap(ask<{ i: string; piece: string }>(client, inPieces, ...parameters), (all) =>
    Effect.forEach(Object.values(Array.groupBy(all, ({ i }) => i)), (pieces) =>
      pieces.length * pieceSize > largestRow
        ? Effect.fail(new JournalUnavailable({ reason: overLargest }))
        : Effect.succeed<Row>(
            JSON.parse(Buffer.concat(pieces.map(({ piece }) => Buffer.from(piece, "base64"))).toString())
          )
    )
  )
}

/** Messages without an error code of their own: of the driver, and of the server, which translates no internal error. */
const overLimits = [overLargest, "exceeds maxMessageSize", "invalid memory alloc request size"]

/** Whether a statement has failed because the server cannot build one of its rows, or this process cannot take it. */
export const isTooLarge = (cause: Cause.Cause<JournalUnavailable>): boolean => {
  const error = Cause.squash(cause)
  return (
    isTooLong(error) ||
    (Predicate.hasProperty(error, "reason") && overLimits.some((text) => String(error.reason).includes(text)))
  )
}
