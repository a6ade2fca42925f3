/** Seeded choices of features. */

/** For each property, its chance and its values. Without values, it is `true`. */
type Chances<A> = { readonly [K in keyof A]?: readonly [chance: number, ...values: ReadonlyArray<NonNullable<A[K]>>] }

export class Dice {
  private state: number
  private readonly allowed: Map<string, boolean>

  constructor(seed: number, without: ReadonlyArray<string>) {
    this.state = Math.imul(seed, 0x9e3779b1)
    this.allowed = new Map(without.map((name) => [name, false]))
  }

  /** Returns a number from 0 to below 1: a counter, mixed by the finalizer of MurmurHash3. */
  next(): number {
    this.state = (this.state + 0x7f4a7c15) | 0
    const first = Math.imul(this.state ^ (this.state >>> 16), 0x85ebca6b)
    const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35)
    return ((second ^ (second >>> 16)) >>> 0) / 2 ** 32
  }

  pick<const A>(all: ReadonlyArray<A>): A {
    return all[Math.floor(this.next() * all.length)]!
  }

  some<A>(least: number, most: number, make: (index: number) => A): ReadonlyArray<A> {
    return Array.from({ length: least + Math.floor(this.next() * (most - least + 1)) }, (_, index) => make(index))
  }

  /** Each life lacks a third of the features altogether, so that a frequent fault does not hide a rare one. */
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
