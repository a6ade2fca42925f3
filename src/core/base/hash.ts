/**
 * An incremental 64-bit string hash, made of two 32-bit hashes. The results end up in stored keys, so the algorithm
 * must never change. Effect's `Hash` makes no such promise.
 */
export class StringHasher {
  private high = 0x811c9dc5 | 0
  private low = 0x9e3779b9 | 0

  add(text: string): this {
    let { high, low } = this
    for (let index = 0; index < text.length; index++) {
      const code = text.charCodeAt(index)
      high = Math.imul(high ^ code, 0x01000193)
      low = Math.imul(low ^ code, 0x85ebca6b)
      low ^= low >>> 13
    }
    this.high = high
    this.low = low
    return this
  }

  get digest(): string {
    return [this.high, this.low].map((half) => (half >>> 0).toString(36).padStart(7, "0")).join("")
  }
}

export const hash = (text: string): string => new StringHasher().add(text).digest
