/**
 * Steps for work that was completed before a deploy added its compensation. The journal has that work as visits and stored branches. Where
 * these do not show whether a compensation applies, the step is one that fails and asks an operator.
 */
import { Array, Effect, Result } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { reaches } from "../../core/base/reaches.ts"
import { Generations } from "../../core/engine/keys/idempotencyKeys.ts"
import { type Graph, targetsOf } from "../../core/graph/Graph.ts"
import { readLeft } from "../encoding/leftVisit.ts"
import { lostText, unknownWork } from "../encoding/withoutSchema.ts"
import type { Journal, LoadedRun, Over, Part, PartKey, Step, Visit } from "../journal/Journal.ts"
import { type Added, type AddedCompensations, addedFor } from "./addedCompensations.ts"
import { readGeneration, writeGeneration } from "./completedParts.ts"
import type { Migrations, Way } from "./Migrations.ts"

interface Reading {
  readonly journal: Journal
  readonly graph: Graph
  readonly migrations: Migrations
}

/** Steps to write, and the stored branches that they replace. */
export interface AddedSteps {
  readonly parts: ReadonlyArray<Step>
  readonly settled: ReadonlyArray<PartKey>
}

/** Parts never change, so these steps have numbers above all others. That of a target is the highest, as it is undone first. */
const [ofStored, ofUnstored, ofTarget] = [1_000_000_000, 1_900_000_000, 2_000_000_000]

/** Reads the missing steps of a run whose rollback has not begun, in its visits from `since` on. */
export const addedSteps = (
  reading: Reading,
  run: LoadedRun,
  compensations: AddedCompensations,
  since: number
): Effect.Effect<AddedSteps, JournalUnavailable> =>
  Effect.gen(function* () {
    const { journal, migrations } = reading
    const { key } = run
    const all = addedFor(compensations, run)
    const parts: Array<Step> = []
    const settled: Array<PartKey> = []
    if (all.length === 0) return { parts, settled }
    const visits = yield* journal.visits(key, since, Number.MAX_SAFE_INTEGER)
    const steps = byVisit(yield* journal.toUndo(key, undefined, Number.MAX_SAFE_INTEGER, since))
    const past = all.some(({ kind }) => kind === "branch") ? yield* journal.past?.(key) ?? Effect.undefined : undefined
    const branches = byVisit(past?.parts ?? [])
    const overParts = yield* journal.over?.(key) ?? Effect.undefined
    const overs = new Map(overParts?.map(({ seq, value }): [number, Over] => [seq, JSON.parse(value)]))
    const rollbacks = [...overs].filter(([seq, { from }]) => from < seq)
    for (const [index, visit] of visits.entries()) {
      const { seq } = visit
      // A retry has gone behind this visit.
      if (rollbacks.some(([end, { from }]) => from <= seq && seq <= end)) continue
      const isAfterGap = seq > (index === 0 ? since : visits[index - 1]!.seq + 1)
      const deleted = isAfterGap ? inDeletedVisits(reading, run, all, visit) : undefined
      if (deleted !== undefined && steps[seq - 1] === undefined) parts.push(unknown(deleted, seq - 1, ofTarget))
      const next = visits[index + 1]?.seq === seq + 1 ? visits[index + 1] : undefined
      // A visit that has ended in a later version was executed where its migration had led it.
      const state = placeOf(
        migrations,
        visit,
        next === undefined || next.version > visit.version ? "withRuns" : "inPlace"
      )
      const target = next && placeOf(migrations, next, "inPlace")
      const own = all.filter((one) => one.state === state && (one.kind === "branch" || one.name === target))
      if (own.length === 0) continue
      const left = next && readLeft(key, seq, yield* journal.cellsAt(key, next.seq))
      const generations = new Generations(overs.get(seq)?.lives)
      const written = steps[seq] ?? []
      for (const [number, added] of own.entries()) {
        const { aside, at, kind, name, unstored } = added
        const mayBeAside = left === "aside" || (aside !== undefined && visit.at <= compensations.markedSince)
        const isByWork = next !== undefined && left !== "moved" && !mayBeAside && overParts !== undefined
        const step = { seq, state, kind, name, undo: true }
        const ask = (n: number) => visit.at <= at && parts.push(unknown(added, seq, n))
        if (kind === "target") {
          if (left === "moved" || written.some((step) => step.kind === "target")) continue
          const life = writeGeneration(generations.now(undefined, undefined), next!.version)
          if (isByWork || (aside === "undone" && overParts !== undefined))
            parts.push({ ...step, n: ofTarget, name: next!.place, value: next!.payload, life })
          else if (left !== "aside" || aside !== "kept") ask(ofTarget)
          continue
        }
        const isOwn = (part: Part) =>
          (name === "" || part.name === name) && (part.kind === "branch" || part.kind === "item")
        const stored = (branches[seq] ?? []).filter(isOwn)
        for (const part of withoutStep(stored, generations)) {
          // `past` has only branches and items.
          parts.push({ ...(part as Step), n: ofStored + part.n, undo: true })
          settled.push({ seq, n: part.n })
        }
        if (stored.length > 0 || written.some(isOwn) || (unstored === undefined && past !== undefined)) continue
        const life = writeGeneration(generations.now({ name }, undefined))
        if (unstored === "all" && isByWork) parts.push({ ...step, n: ofUnstored + number, value: lostText, life })
        else ask(ofUnstored + number)
      }
    }
    return { parts, settled }
  })

const byVisit = (parts: ReadonlyArray<Part>): Readonly<Record<string, ReadonlyArray<Part>>> =>
  Array.groupBy(parts, ({ seq }) => String(seq))

const unknown = ({ kind, name, state }: Added, seq: number, n: number): Step => ({
  ...{ seq, n, state, kind, name },
  ...{ value: unknownWork, undo: true }
})

/** Returns one stored branch for each key that has no step, is not final, and was not undone. Several attempts may have stored it. */
const withoutStep = (stored: ReadonlyArray<Part>, generations: Generations): ReadonlyArray<Part> =>
  Object.values(Array.groupBy(stored, ({ life = "1.1", name }) => `${life} ${name}`)).flatMap((same) => {
    const last = same.at(-1)!
    return same.some(({ n, undo }) => undo || n < 0) || generations.hasEnded(readGeneration(last)) ? [] : last
  })

/** Returns a compensation whose work may have been among the deleted visits before a visit. */
const inDeletedVisits = (
  { graph, migrations }: Reading,
  { startedAt }: LoadedRun,
  all: ReadonlyArray<Added>,
  visit: Visit
): Added | undefined => {
  const place = placeOf(migrations, visit, "inPlace")
  const targets = new Map(graph.places.map((one) => [one.name, targetsOf(graph, one)]))
  const after = (state: string) => targets.get(state) ?? []
  return all.find(
    ({ at, isNewWork, state }) =>
      !isNewWork && startedAt <= at && reaches(state, after, (one) => after(one).includes(place))
  )
}

const placeOf = (migrations: Migrations, visit: Visit, way: Way): string =>
  Result.getOrElse(
    Result.try(() => migrations.visit(visit, way).place),
    () => visit.place
  )
