/**
 * Finds the runs of a list in SQLite.
 */
import { Effect } from "effect"
import type { RunFilter } from "../../../journal/Journal.ts"
import {
  findKeys,
  fitting,
  type Index,
  type IndexRange,
  type Share,
  shareQueries,
  type Tables,
  waysTo,
  workflowsQuery
} from "../../list.ts"
import type { Sql, Value } from "./Sql.ts"

type Connection = Pick<Sql, "prepare">

const tables: Tables = { schema: "main", isHeld: "held = 1", isLeft: "held = 0" }

/** Returns the keys of the runs that match a filter, the newest `limit` before the key `before`. */
export const listKeys = (db: Connection, filter: RunFilter, before: number, limit: number): ReadonlyArray<number> => {
  const workflows = filter.workflow === undefined ? workflowsOf(db) : [filter.workflow]
  const looks = new Map<Index, ReturnType<typeof lookAt>>()
  const lookOf = (index: Index) => {
    const look = looks.get(index) ?? lookAt(db, index, filter, limit)
    looks.set(index, look)
    return look
  }
  const finding = findKeys(waysTo(tables, filter, workflows, before), limit, (parts, most) =>
    Effect.sync(() => parts.map((part) => lookOf(part.index)(part, most)))
  )
  return Effect.runSync(finding)
}

/** Prepares the search in an index. The returned function reads at most `most` runs of a part. */
const lookAt = (
  db: Connection,
  index: Index,
  filter: RunFilter,
  limit: number
): ((part: IndexRange, most: number) => Share) => {
  const values = index.conditions.map((_, i) => `?${i + 1}`)
  const next = (i: number) => `?${values.length + i}`
  const conditions: Array<string> = []
  const queries = shareQueries(
    index,
    { values, before: next(1), most: next(2), rest: next(3), limit: next(4) },
    fitting(tables, filter, (value) => next(4 + conditions.push(value)))
  )
  const [askRest, askFound] = [db.prepare(queries.rest), db.prepare(queries.found)]
  return ({ before, values }, most) => {
    const part: ReadonlyArray<Value> = [...values, before, most]
    const { n = null } = askRest.get(...part) ?? {}
    const rest = n === null ? null : Number(n)
    return {
      rest,
      found: askFound.all(...part, rest, limit, ...conditions).map(({ n }) => Number(n))
    }
  }
}

/** The workflows that have runs. */
const workflowsOf = (db: Connection): ReadonlyArray<string> =>
  db
    .prepare(workflowsQuery(tables))
    .all()
    .map(({ workflow }) => String(workflow))
