/**
 * A list in JSON that gets longer in constant time. Engines join two strings without a copy until a character of the result is read. So an
 * append must use only the length and the identity of `text`.
 */
export class ListText {
  readonly text: string
  /** The text without its last bracket. */
  private readonly open: string
  private knownBytes: number | undefined

  constructor(text: string, open: string = text.slice(0, -1)) {
    this.text = text
    this.open = open
  }

  /** Size of the items in UTF-8, with their commas. */
  get bytes(): number {
    this.knownBytes ??= bytesOf(this.open) - 1
    return this.knownBytes
  }

  /** Returns this list with the items of another one at its end. */
  with(items: string): ListText {
    if (items === noItems) return this
    const more = (this.text === noItems ? "" : ",") + items.slice(1, -1)
    const open = this.open + more
    const longer = new ListText(`${open}]`, open)
    longer.knownBytes = this.bytes + bytesOf(more)
    return longer
  }

  /** Returns the items that this list has after those of another one; `undefined` if it differs in any other way. */
  beyond({ open, text }: ListText): string | undefined {
    if (this.text === text) return noItems
    // A comma after whole items is not within an item.
    const continues = this.text[open.length] === "," && this.text.slice(0, open.length) === open
    return continues ? detached(`[${this.text.slice(open.length + 1)}`) : undefined
  }
}

export const noItems = "[]"

const bytesOf = (text: string): number => new TextEncoder().encode(text).length

/** A slice keeps its whole string alive, and a journal in memory would keep one for each append. */
const detached = (text: string): string => JSON.parse(JSON.stringify(text))
