/**
 * Caches the workflow definitions, so that their codecs and fingerprints are computed only once. Test executions that
 * share a journal each need their own definitions.
 */
import type { Scenario } from "./cells.ts"
import { type Callee, defineChild, defineOrder, type Order } from "./definitions.ts"
import type { Journal } from "./journals.ts"

export class Catalog {
  readonly callee: Callee
  private readonly suffix: string
  private readonly form: Scenario["form"]
  private readonly orders = new Map<string, Order>()

  constructor(suffix: string, form?: Scenario["form"]) {
    this.form = form
    this.suffix = suffix
    this.callee = defineChild(suffix, form)
  }

  order(version: number, isLimited: boolean): Order {
    const key = `${version} ${isLimited}`
    const order = this.orders.get(key) ?? defineOrder(this.suffix, version, isLimited, this.form)
    this.orders.set(key, order)
    return order
  }
}

export const firstCatalog = new Catalog("")
const firstDurableCatalog = new Catalog("", "durable")

const plays = new WeakMap<Journal, number>()

/** Returns definitions whose names no earlier test has used in this journal. */
export const catalogFor = (journal: Journal, form: Scenario["form"]): Catalog => {
  const earlier = plays.get(journal) ?? 0
  plays.set(journal, earlier + 1)
  if (earlier > 0) return new Catalog(String(earlier), form)
  return form === undefined ? firstCatalog : firstDurableCatalog
}
