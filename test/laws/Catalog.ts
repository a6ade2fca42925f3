import { type Callee, defineChild, defineOrder, type Order } from "./definitions.ts"
import type { Journal } from "./journals.ts"

export class Catalog {
  readonly callee: Callee
  private readonly suffix: string
  private readonly isDurable: boolean
  private readonly orders = new Map<string, Order>()

  constructor(suffix: string, isDurable: boolean) {
    this.isDurable = isDurable
    this.suffix = suffix
    this.callee = defineChild(suffix, isDurable)
  }

  order(version: number, isLimited: boolean): Order {
    const key = `${version} ${isLimited}`
    const order = this.orders.get(key) ?? defineOrder(this.suffix, version, isLimited, this.isDurable)
    this.orders.set(key, order)
    return order
  }
}

export const inMemoryCatalog = new Catalog("", false)
const firstCatalog = new Catalog("", true)

const plays = new WeakMap<Journal, number>()

/** Returns definitions whose names no earlier test has used in this journal. */
export const catalogFor = (journal: Journal): Catalog => {
  const earlier = plays.get(journal) ?? 0
  plays.set(journal, earlier + 1)
  return earlier > 0 ? new Catalog(String(earlier), true) : firstCatalog
}
