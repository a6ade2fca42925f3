/**
 * A JSON array that can be appended to in constant time. JavaScript engines concatenate strings lazily, and only copy
 * them once a character is read. Code that appends must therefore not read the characters of `text`. Reading its length
 * is fine.
 */

export class AppendOnlyJson {
  readonly text: string
  /** The JSON without its closing bracket. */
  private readonly unclosed: string
  private knownBytes: number | undefined

  constructor(text: string, unclosed: string = text.slice(0, -1)) {
    this.text = text
    this.unclosed = unclosed
  }

  /** The UTF-8 size of the items and the commas between them. */
  get bytes(): number {
    this.knownBytes ??= utf8Length(this.unclosed) - 1
    return this.knownBytes
  }

  concat(items: string): AppendOnlyJson {
    if (items === emptyJsonArray) return this
    const suffix = (this.text === emptyJsonArray ? "" : ",") + items.slice(1, -1)
    const unclosed = this.unclosed + suffix
    const longer = new AppendOnlyJson(`${unclosed}]`, unclosed)
    longer.knownBytes = this.bytes + utf8Length(suffix)
    return longer
  }

  /**
   * Returns the items that were appended to the given list to make this one, or `undefined` if the lists differ in any
   * other way.
   */
  itemsAfter({ unclosed, text }: AppendOnlyJson): string | undefined {
    if (this.text === text) return emptyJsonArray
    // The shared prefix consists of complete items, so a comma right after it must be a separator.
    const continues = this.text[unclosed.length] === "," && this.text.slice(0, unclosed.length) === unclosed
    return continues ? copyString(`[${this.text.slice(unclosed.length + 1)}`) : undefined
  }
}

export const emptyJsonArray = "[]"

const utf8Length = (text: string): number => new TextEncoder().encode(text).length

/**
 * Copies a substring. A slice keeps the whole original string alive, so without the copy an in-memory journal would
 * retain the full list for every append.
 */
const copyString = (text: string): string => JSON.parse(JSON.stringify(text))
