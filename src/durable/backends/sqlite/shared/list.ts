/** Runs the index search from `backends/list.ts` on SQLite, to list the runs that match a filter. */
import { Effect } from "effect"
import type { SharedFilter } from "../../../journal/Journal.ts"
import {
  filterCondition,
  findKeys,
  type Index,
  type IndexRange,
  planSearches,
  type ScanResult,
  scanQueries,
  type Tables,
  workflowsQuery,
  workflowsToSearch
} from "../../list.ts"
import type { Sql, Value } from "./Sql.ts"

type Connection = Pick<Sql, "prepare">

const tables: Tables = { schema: "main", ownedCondition: "held = 1", unownedCondition: "held = 0" }

export const listKeys = (
  db: Connection,
  filter: SharedFilter,
  before: number,
  limit: number
): ReadonlyArray<number> => {
  const workflows = workflowsToSearch(filter) ?? listWorkflows(db)
  const scanners = new Map<Index, ReturnType<typeof prepareScanner>>()
  const scannerFor = (index: Index) => {
    const scanner = scanners.get(index) ?? prepareScanner(db, index, filter, limit)
    scanners.set(index, scanner)
    return scanner
  }
  const search = findKeys(planSearches(tables, filter, workflows, before), limit, (ranges, maxRows) =>
    Effect.sync(() => ranges.map((range) => scannerFor(range.index)(range, maxRows)))
  )
  return Effect.runSync(search)
}

const prepareScanner = (
  db: Connection,
  index: Index,
  filter: SharedFilter,
  limit: number
): ((range: IndexRange, maxRows: number) => ScanResult) => {
  const values = index.conditions.map((_, i) => `?${i + 1}`)
  const placeholder = (i: number) => `?${values.length + i}`
  const filterValues: Array<string> = []
  const queries = scanQueries(
    index,
    { values, before: placeholder(1), maxRows: placeholder(2), rest: placeholder(3), limit: placeholder(4) },
    filterCondition(tables, filter, (value) => placeholder(4 + filterValues.push(value)))
  )
  const [restQuery, foundQuery] = [db.prepare(queries.rest), db.prepare(queries.found)]
  return ({ before, values }, maxRows) => {
    const rangeParameters: ReadonlyArray<Value> = [...values, before, maxRows]
    const { n = null } = restQuery.get(...rangeParameters) ?? {}
    const rest = n === null ? null : Number(n)
    return {
      rest,
      found: foundQuery.all(...rangeParameters, rest, limit, ...filterValues).map(({ n }) => Number(n))
    }
  }
}

export const listWorkflows = (db: Connection): ReadonlyArray<string> =>
  db
    .prepare(workflowsQuery(tables))
    .all()
    .map(({ workflow }) => String(workflow))
