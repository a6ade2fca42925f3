/** Simulates a database table of rows to pay, including the ways in which repeated reads can differ. */
import type { Life, Step } from "../life/Life.ts"
import type { Release } from "./releases.ts"
import type { Row } from "./untyped.ts"

export const parts = ["0", "1", "2"]

/** Returns the branches of a split, which a deploy may have changed. */
export const partsOf = ({ fewerBranches, moreBranches }: Step): ReadonlyArray<string> => [
  ...parts.slice(fewerBranches ? 1 : 0),
  ...(moreBranches ? ["3"] : [])
]

export const readsTable = ({ kind, source }: Step): boolean =>
  kind === "forEach" && (source === "table" || source === "stream")

/**
 * Whether the step reads only unpaid rows. This needs `Join.all`, because only then is every row that left the list
 * known to be paid.
 */
export const readsUnpaid = (step: Step): boolean => readsTable(step) && step.list === "unpaid" && !step.join

export class Table {
  private readonly life: Life
  private reads = 0
  /** The step executions that have already read their items. */
  private readonly readers = new Set<string>()

  constructor(life: Life) {
    this.life = life
  }

  all(release: Release): ReadonlyArray<Row> {
    return this.rows(release, parts, true)
  }

  /** Returns the items for one execution of a forEach. They may differ from the items of the previous attempt. */
  items(
    release: Release,
    step: Step,
    visit: string,
    isPaid: (part: string) => boolean,
    isReadOnce: boolean
  ): ReadonlyArray<Row> {
    const isAgain = this.readers.has(visit)
    this.readers.add(visit)
    // Where a list may be read again, only a `name` can keep the key of an item whose content changes.
    const mayChange = isReadOnce || step.name === true || step.source === "stream"
    const rows = (ids: ReadonlyArray<string>) => this.rows(release, ids, mayChange)
    if (readsUnpaid(step)) return rows(parts.filter((part) => !isPaid(part)))
    if (step.list === "grows" && isAgain) return rows(["3", ...parts])
    return rows(step.list === "shuffled" && this.reads % 2 ? ["2", "0", "1"] : parts)
  }

  private rows({ rowField }: Release, ids: ReadonlyArray<string>, mayChange: boolean): ReadonlyArray<Row> {
    const { life } = this
    const read = this.reads++
    return ids.map((id) => {
      const row = {
        ...{ id, account: `row-${id}`, cents: 100n + BigInt(id), since: new Date(0) },
        ...(life.undefined && { note: undefined }),
        ...(rowField && { bic: "B" }),
        ...(life.extra && { readAt: life.extra === "changing" && mayChange ? read : 0 })
      }
      // Reversing the entries changes only their order, so the type is the same.
      return life.keyOrder && read % 2 ? (Object.fromEntries(Object.entries(row).reverse()) as typeof row) : row
    })
  }
}
