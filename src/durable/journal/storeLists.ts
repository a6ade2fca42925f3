/** Lists in the store. A journal has a list as one whole value and the items that were added later, and returns it as one text. */

/** Prefix of a list whose pieces a codec has written. The pieces follow as JSON, for the codec to read them one by one. */
export const piecesMark = "encoded pieces:"

export const isList = (text: string): boolean => text.startsWith("[")

/** Joins lists in JSON. */
export const joinLists = (pieces: ReadonlyArray<string>): string => {
  if (pieces.length === 1) return pieces[0]!
  if (!pieces.every(isList)) return piecesMark + JSON.stringify(pieces)
  return `[${pieces.flatMap((piece) => (piece === "[]" ? [] : piece.slice(1, -1))).join(",")}]`
}
