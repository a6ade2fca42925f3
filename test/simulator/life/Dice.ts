/** A seeded random generator that picks the features of a scenario. */

/**
 * For each property, the probability that it is set, followed by its possible values. If no values are listed, it is
 * set to `true`.
 */
type Chances<A> = { readonly [K in keyof A]?: readonly [chance: number, ...values: ReadonlyArray<NonNullable<A[K]>>] }

export class Dice {
  private state: number
  private readonly allowed: Map<string, boolean>

  constructor(seed: number, without: ReadonlyArray<string>) {
    this.state = Math.imul(seed, 0x9e3779b1)
    this.allowed = new Map(without.map((name) => [name, false]))
  }

  /** Returns a number in [0, 1), by mixing a counter with the MurmurHash3 finalizer. */
  next(): number {
    this.state = (this.state + 0x7f4a7c15) | 0
    const first = Math.imul(this.state ^ (this.state >>> 16), 0x85ebca6b)
    const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35)
    return ((second ^ (second >>> 16)) >>> 0) / 2 ** 32
  }

  pick<const A>(all: ReadonlyArray<A>): A {
    return all[Math.floor(this.next() * all.length)]!
  }

  some<A>(min: number, max: number, make: (index: number) => A): ReadonlyArray<A> {
    return Array.from({ length: min + Math.floor(this.next() * (max - min + 1)) }, (_, index) => make(index))
  }

  /**
   * Returns `true` with the given probability. Each scenario disables about a third of the features entirely, so that a
   * common bug cannot mask a rare one.
   */
  has(name: string, chance: number): boolean {
    if (!this.allowed.has(name)) this.allowed.set(name, this.next() < 0.67)
    return this.next() < chance && this.allows(name)
  }

  allows(name: string): boolean {
    return this.allowed.get(name) !== false
  }

  features<A>(chances: Chances<A>): Partial<A> {
    const rows = Object.entries<readonly [number, ...ReadonlyArray<unknown>] | undefined>(chances)
    const chosen = rows.flatMap(([name, [chance, ...values] = [0]]) => {
      const value = values.length === 0 ? true : this.pick(values)
      return this.has(name, chance) && this.allows(`${name}=${value}`) ? [[name, value]] : []
    })
    return Object.fromEntries(chosen)
  }
}
