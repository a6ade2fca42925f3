/**
 * Caches the workflow definitions, so that their codecs and fingerprints are computed only once. Test executions that
 * share a journal each need their own definitions.
 */
import { type Callee, defineChild, defineOrder, type Order } from "./definitions.ts"
import type { Journal } from "./journals.ts"

export class Catalog {
  readonly callee: Callee
  private readonly suffix: string
  private readonly orders = new Map<string, Order>()

  constructor(suffix: string) {
    this.suffix = suffix
    this.callee = defineChild(suffix)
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

/** Returns definitions whose names no earlier test has used in this journal. */
export const catalogFor = (journal: Journal): Catalog => {
  const earlier = plays.get(journal) ?? 0
  plays.set(journal, earlier + 1)
  return earlier === 0 ? firstCatalog : new Catalog(String(earlier))
}
