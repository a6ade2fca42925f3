/** The definitions of a play. Plays share them unless they share a journal, so that their codecs and fingerprints are made once. */
import { type Callee, defineCallee, defineOrder, type Order } from "./definitions.ts"
import type { Journal } from "./journals.ts"

export class Catalog {
  readonly callee: Callee
  private readonly suffix: string
  private readonly orders = new Map<string, Order>()

  constructor(suffix: string) {
    this.suffix = suffix
    this.callee = defineCallee(suffix)
  }

  order(version: number, isLimited: boolean): Order {
    const key = `${version} ${isLimited}`
    const order = this.orders.get(key) ?? defineOrder(this.suffix, version, isLimited)
    this.orders.set(key, order)
    return order
  }
}

export const firstCatalog = new Catalog("")

const plays = new WeakMap<Journal, number>()

/** Returns definitions with names that no earlier play has used in a journal. */
export const catalogFor = (journal: Journal): Catalog => {
  const earlier = plays.get(journal) ?? 0
  plays.set(journal, earlier + 1)
  return earlier === 0 ? firstCatalog : new Catalog(String(earlier))
}
