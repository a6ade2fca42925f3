/** A table of rows to pay, as a database driver returns it. */
import type { Life, Step } from "../life/Life.ts"
import type { Release } from "./releases.ts"
import type { Row } from "./untyped.ts"

export const parts = ["0", "1", "2"]

export const readsTable = ({ kind, source }: Step): boolean =>
  kind === "forEach" && (source === "table" || source === "stream")

/** Only `Join.all` lets the program know that the rows which have left the list are paid. */
export const readsUnpaid = (step: Step): boolean => readsTable(step) && step.list === "unpaid" && !step.join

export class Table {
  private readonly life: Life
  private reads = 0
  /** Visits that have read their items. */
  private readonly readers = new Set<string>()

  constructor(life: Life) {
    this.life = life
  }

  all(release: Release): ReadonlyArray<Row> {
    return this.rows(release, parts, true)
  }

  /** Returns the items of a visit to a forEach, which may differ from those of its last attempt. */
  items(release: Release, step: Step, visit: string, isPaid: (part: string) => boolean): ReadonlyArray<Row> {
    const isAgain = this.readers.has(visit)
    this.readers.add(visit)
    // The manual asks for a `name` if the content of items changes. Without a journal, a run has to warn otherwise.
    const rows = (ids: ReadonlyArray<string>) =>
      this.rows(release, ids, step.name === true || this.life.noJournal === true)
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
      // The entries are those of the row.
      return life.keyOrder && read % 2 ? (Object.fromEntries(Object.entries(row).reverse()) as typeof row) : row
    })
  }
}
