/**
 * Reassembles lists in a run's store. A journal stores a list as an initial value plus appended chunks, but returns it
 * as one string.
 */

/**
 * Marks a list whose chunks are encrypted or compressed, and so cannot be concatenated. A JSON array of the chunks
 * follows, for the codec to decode one by one.
 */
export const encodedChunksPrefix = "encoded pieces:"

export const isList = (text: string): boolean => text.startsWith("[")

/** Concatenates JSON arrays without parsing them. */
export const joinLists = (chunks: ReadonlyArray<string>): string => {
  if (chunks.length === 1) return chunks[0]!
  if (!chunks.every(isList)) return encodedChunksPrefix + JSON.stringify(chunks)
  return `[${chunks.flatMap((chunk) => (chunk === "[]" ? [] : chunk.slice(1, -1))).join(",")}]`
}
