/**
 * A 64-bit hash of a text, from two hashes with different factors. The hashes are part of stored keys and may never change. Effect does not
 * promise that for its `Hash`.
 */
export class TextHash {
  private one = 0x811c9dc5 | 0
  private other = 0x9e3779b9 | 0

  /** Appends to the text. */
  add(text: string): this {
    let { one, other } = this
    for (let at = 0; at < text.length; at++) {
      const code = text.charCodeAt(at)
      one = Math.imul(one ^ code, 0x01000193)
      other = Math.imul(other ^ code, 0x85ebca6b)
      other ^= other >>> 13
    }
    this.one = one
    this.other = other
    return this
  }

  get digest(): string {
    return [this.one, this.other].map((part) => (part >>> 0).toString(36).padStart(7, "0")).join("")
  }
}

export const hash = (text: string): string => new TextHash().add(text).digest
