/** Splits long strings across several rows, because a Durable Object limits each row to 2 MB. */

/**
 * Measured in UTF-16 code units. Each takes at most three bytes in UTF-8, so a chunk stays below a Durable Object's row
 * limit of 2 MB.
 */
const maxChunkLength = 600_000

/** Splits a string into chunks that each fit in a row, without breaking a surrogate pair. */
export const splitIntoChunks = (text: string): ReadonlyArray<string> => {
  if (text.length <= maxChunkLength) return [text]
  const end = text.codePointAt(maxChunkLength - 1)! > 0xffff ? maxChunkLength - 1 : maxChunkLength
  return [text.slice(0, end), ...splitIntoChunks(text.slice(end))]
}

export interface Chunk {
  /** The index of this chunk within its string, from 0. The name comes from the SQL column. */
  readonly piece: number
  readonly text: string
}

/**
 * Joins rows that hold consecutive chunks of a string. For each string, returns its first row with `text` set to the
 * whole string.
 */
export const joinChunks = <Row extends Chunk>(rows: ReadonlyArray<Row>): ReadonlyArray<Row> => {
  const joined: Array<Row> = []
  for (const row of rows) {
    const previous = row.piece > 0 ? joined.pop() : undefined
    joined.push(previous === undefined ? row : { ...previous, text: previous.text + row.text })
  }
  return joined
}
