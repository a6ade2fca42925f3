/** Texts that are too long for one row. A row of a Durable Object ends at 2 MB. */

/** Most code units in a row. Each takes at most three bytes. */
const longest = 600_000

/** Cuts a text into the pieces for its rows, never within a character. */
export const piecesOf = (text: string): ReadonlyArray<string> => {
  if (text.length <= longest) return [text]
  const end = text.codePointAt(longest - 1)! > 0xffff ? longest - 1 : longest
  return [text.slice(0, end), ...piecesOf(text.slice(end))]
}

export interface Piece {
  /** Number of the piece within its text, from 0. */
  readonly piece: number
  readonly text: string
}

/** Returns the first row of each text, with the whole text. */
export const joinPieces = <Row extends Piece>(rows: ReadonlyArray<Row>): ReadonlyArray<Row> => {
  const joined: Array<Row> = []
  for (const row of rows) {
    const begun = row.piece > 0 ? joined.pop() : undefined
    joined.push(begun === undefined ? row : { ...begun, text: begun.text + row.text })
  }
  return joined
}
