/**
 * Finds the runs of a list without reading all runs.
 *
 * Several indexes may lead to these runs: those of a tag, of a status, and of ids. Only a search shows which index is the shortest way. The
 * indexes are therefore searched in turns, each time for twice as many runs. The search ends when one index has a full page or is at its
 * end. With two indexes, the other one has then read at most twice as many runs.
 */
import { Effect } from "effect"
import { runStatuses } from "../../core/base/status.ts"
import type { RunFilter } from "../journal/Journal.ts"

/** An index of runs. */
export interface Index {
  readonly table: string
  /** Column with the key of a run. */
  readonly key: string
  /** Condition that is the same for all parts. */
  readonly where: string
  /** Beginnings of the conditions of a part. Each one is completed by a value. */
  readonly conditions: ReadonlyArray<string>
  /** Whether the index can return the runs of a part with the newest first. */
  readonly isSorted: boolean
}

/** Part of an index that has not been searched to its end. */
export interface IndexRange {
  readonly index: Index
  readonly values: ReadonlyArray<string>
  /** Key before which the part may have more runs. */
  readonly before: number
}

/** Result of one query for a part of a list. */
export interface Share {
  /** Keys of the newest runs in the share that match the filter. */
  readonly found: ReadonlyArray<number>
  /** Key before which the part may have more runs; `null` at the end of the part. */
  readonly rest: number | null
}

/** Schema of the tables of a journal, and the conditions on the rows of runs with and without an owner. */
export interface Tables {
  readonly schema: string
  readonly isHeld: string
  readonly isLeft: string
}

/** Size of the first share of each index, in pages. */
const firstShare = 4

/** Finds the keys of the newest `limit` runs. `look` reads `most` runs of each part. */
export const findKeys = <E>(
  ways: ReadonlyArray<ReadonlyArray<IndexRange>>,
  limit: number,
  look: (parts: ReadonlyArray<IndexRange>, most: number) => Effect.Effect<ReadonlyArray<Share>, E>
): Effect.Effect<ReadonlyArray<number>, E> =>
  Effect.gen(function* () {
    const searches = ways.map((parts) => ({ parts, page: [] as ReadonlyArray<number> }))
    for (let most = firstShare * limit; ; most *= 2)
      for (const search of searches) {
        const shares = yield* look(search.parts, most)
        const found = new Set([...search.page, ...shares.flatMap(({ found }) => found)])
        search.page = [...found].sort((one, other) => other - one).slice(0, limit)
        const last = search.page[limit - 1] ?? 0
        search.parts = search.parts.flatMap((part, i) => {
          const { rest } = shares[i]!
          return rest !== null && rest > last ? [{ ...part, before: rest }] : []
        })
        if (search.parts.length === 0) return search.page
      }
  })

/**
 * Returns the ways to the runs that match a filter and are older than the key `before`. A way is a list of parts of one or two indexes that
 * together have all these runs.
 */
export const waysTo = (
  { isHeld, isLeft, schema }: Tables,
  { idPrefix = "", place, statuses, tags = {}, workflow }: RunFilter,
  workflows: ReadonlyArray<string>,
  before: number
): ReadonlyArray<ReadonlyArray<IndexRange>> => {
  if (statuses?.length === 0) return [[]]
  const runs: Index = { table: `${schema}.sluice_run`, key: "n", where: "true", conditions: [], isSorted: true }
  const partsOf = (others: Partial<Index>, ...parts: ReadonlyArray<ReadonlyArray<string>>) => {
    const index = { ...runs, ...others }
    return parts.map((values): IndexRange => ({ index, values, before }))
  }
  const tagged = { table: `${schema}.sluice_tag`, key: "run", conditions: ["name =", "value ="] }
  const named = { conditions: ["workflow =", "id >=", "id <"], isSorted: false }
  const ways = [
    ...Object.entries(tags).map((tag) => partsOf(tagged, tag)),
    ...(idPrefix === "" ? [] : [partsOf(named, ...workflows.map((name) => [name, idPrefix, behind(idPrefix)]))])
  ]
  if (workflow === undefined && statuses === undefined && place === undefined)
    return ways.length === 0 ? [partsOf({}, [])] : ways

  const conditions = ["workflow =", "status ="]
  const pairs = workflows.flatMap((workflow) => (statuses ?? runStatuses).map((status) => [workflow, status]))
  // Most runs of a large journal are `done`. So the index of statuses is the first to search for any other status.
  const withOthers = (byStatus: ReadonlyArray<IndexRange>) =>
    statuses === undefined || statuses.includes("done") ? [...ways, byStatus] : [byStatus, ...ways]
  if (place === undefined) return withOthers(partsOf({ conditions }, ...pairs))
  const left = { where: isLeft, conditions: [...conditions, "place ="] }
  const placed = pairs.map((values) => [...values, place])
  return withOthers([...partsOf(left, ...placed), ...partsOf({ where: isHeld, isSorted: false }, [])])
}

/** Returns the first text after all texts that begin with `prefix`. */
const behind = (prefix: string): string => {
  const characters = Array.from(prefix)
  const last = characters.pop()!.codePointAt(0)!
  // A text must not have half of a surrogate pair.
  return characters.join("") + String.fromCodePoint(last === 0xd7ff ? 0xe000 : Math.min(last + 1, 0x10ffff))
}

/** Query for the workflows that have runs. It goes from one workflow to the next, and does not read all runs. */
export const workflowsQuery = ({ schema }: Tables): string => `with recursive known (workflow) as (
    select min(workflow) from ${schema}.sluice_run
    union all
    select (select min(workflow) from ${schema}.sluice_run as run where run.workflow > known.workflow) from known
    where workflow is not null
  )
  select workflow from known where workflow is not null`

/** SQL expressions for the values of a query. */
interface Names {
  readonly values: ReadonlyArray<string>
  readonly before: string
  readonly most: string
  readonly rest: string
  readonly limit: string
}

/** Queries for `rest` and `found` of a share. An index that is not sorted is searched only when its part has fewer than `most` runs. */
export const shareQueries = (
  { conditions, isSorted, key, table, where }: Index,
  { before, limit, most, rest, values }: Names,
  /** Condition that a filter lets the run with a key through. */
  fits: (key: string) => string
): Record<keyof Share, string> => {
  const part = [where, ...conditions.map((condition, i) => `${condition} ${values[i]}`)].join(" and ")
  const inOrder = `order by ${key} desc limit`
  return isSorted
    ? {
        rest: `select ${key} as n from ${table} where ${part} and ${key} < ${before} ${inOrder} 1 offset ${most} - 1`,
        found: `select ${key} as n from ${table} as share where ${part} and ${key} < ${before}
          and ${key} >= coalesce(${rest}, 0) and ${fits(`share.${key}`)} ${inOrder} ${limit}`
      }
    : {
        rest: `select case when count(*) = ${most} then ${before} end as n from (
          select 1 from ${table} where ${part} limit ${most}
        ) as share`,
        found: `select n from (select ${key} as n from ${table} where ${part} and ${rest} is null) as share
          where n < ${before} and ${fits("share.n")} order by n desc limit ${limit}`
      }
}

/** Returns the condition that the run with a key matches a filter. `given` writes a value into a query. */
export const fitting = (
  { isHeld, schema }: Tables,
  { idPrefix = "", place, statuses, tags = {}, workflow }: RunFilter,
  given: (value: string) => string
): ((key: string) => string) => {
  const conditions = Object.entries(tags).map(
    ([name, value]) =>
      `exists (select 1 from ${schema}.sluice_tag where name = ${given(name)} and value = ${given(value)} and run = run.n)`
  )
  if (workflow !== undefined) conditions.push(`workflow = ${given(workflow)}`)
  if (statuses !== undefined) conditions.push(`status in (${statuses.map(given)})`)
  if (place !== undefined)
    conditions.push(`case when ${isHeld} then ${presentPlace(schema)} else place end = ${given(place)}`)
  // In this form, planners do not use the index of ids.
  if (idPrefix !== "") conditions.push(`substr(id, 1, length(${given(idPrefix)})) = ${given(idPrefix)}`)
  // With an offset, planners look up each run by its key, and do not make a join.
  return (key) =>
    `exists (select 1 from ${schema}.sluice_run as run where ${[`run.n = ${key}`, ...conditions].join(" and ")} limit 1 offset 0)`
}

/** Query for the place of a run with an owner. The row of such a run does not have it. */
export const presentPlace = (schema: string): string =>
  `(select place from ${schema}.sluice_step where run = run.n order by seq desc limit 1)`
