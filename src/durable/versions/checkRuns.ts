/** Check before a deploy: it finds the runs in flight that new code could not continue or undo, or whose signals it could not read. */
import { Array, Effect, Equal } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { openStatuses } from "../../core/base/status.ts"
import { isDoneByWork } from "../encoding/storedBranches.ts"
import { isEncoded } from "../journal/encodedJournal.ts"
import { forEachPage } from "../journal/forEachPage.ts"
import type { Journal, LoadedRun } from "../journal/Journal.ts"
import { workflowOf } from "../records/parts.ts"
import { describe } from "./CompatibilityCheck.ts"
import { keptNameOf, Rehearsal, type Served, type StepInVisit, servingOf, type TakenSignal } from "./DryRun.ts"
import { unconvertedIn } from "./deletedMigrations.ts"
import { readFingerprint } from "./fingerprint.ts"

export type { Served }

/** A run with its state and a problem. */
export interface Stranded {
  readonly workflow: string
  readonly id: string
  readonly version: number
  readonly state: string
  readonly problem: string
  /** Present if the run would continue: only its rollback would fail, or it would not take a signal. */
  readonly only?: "rollback" | "signal"
}

/** Number of runs in flight, those with a problem, and those that were not checked in full. */
export interface Checked {
  readonly inFlight: number
  readonly stranded: ReadonlyArray<Stranded>
  readonly notLookedAt: ReadonlyArray<Stranded>
}

/** Checks the runs in flight of one workflow, or of all workflows. It changes none of them. */
export const checkRuns = (
  journal: Journal,
  served: ReadonlyArray<Served>,
  workflow?: string
): Effect.Effect<Checked, JournalUnavailable> =>
  Effect.gen(function* () {
    const check = new RunsCheck(journal, served)
    let inFlight = 0
    yield* forEachPage(
      journal,
      { workflow, statuses: openStatuses },
      (runs) =>
        Effect.flatMap(journal.inbox(runs.map(({ key }) => key)), (messages) => {
          inFlight += runs.length
          const inboxes = Array.groupBy(messages, ({ run }) => String(run))
          return Effect.forEach(runs, (run) => check.add({ ...run, inbox: inboxes[run.key] ?? [] }), { discard: true })
        }),
      { withLists: true }
    )
    return { inFlight, stranded: check.stranded, notLookedAt: check.notLookedAt }
  })

/** Callee that has ended, with the steps that a rollback of its caller would undo. */
interface EndedCallee {
  readonly run: LoadedRun
  readonly steps: ReadonlyArray<StepInVisit>
}

const encoded = "its data is encoded, and the CLI cannot decode it"

const exportHandlers = "export the result of `implement` from the module"

/** Whether some steps need a compensation of the workflow itself. */
const hasOwn = (steps: ReadonlyArray<StepInVisit>): boolean => steps.some(({ step }) => step.kind !== "run")

class RunsCheck {
  readonly stranded: Array<Stranded> = []
  readonly notLookedAt: Array<Stranded> = []
  private readonly journal: Journal
  private readonly served: ReadonlyArray<Served & { readonly rehearsal: Rehearsal }>

  constructor(journal: Journal, served: ReadonlyArray<Served>) {
    this.journal = journal
    this.served = served.map((one) => ({ ...one, rehearsal: new Rehearsal(one) }))
  }

  add(run: LoadedRun): Effect.Effect<void, JournalUnavailable> {
    return Effect.gen({ self: this }, function* () {
      const { id, version, visit, workflow } = run
      const note = (list: Array<Stranded>, problem: string, more?: Pick<Stranded, "only">): void =>
        void list.push({ workflow, id, version, state: visit.place, problem, ...more })
      const serving = servingOf(this.served, workflow, version)
      if (serving === undefined) return note(this.stranded, `the module exports no workflow '${workflow}'`)
      if (isEncoded(run.input) || isEncoded(visit.payload)) return note(this.notLookedAt, encoded)
      const steps = yield* this.stepsOf(run)
      const { perhaps, taken } = yield* this.signalsOf(run)
      const obstacle = serving.rehearsal.obstacleOf(run, steps, taken)
      if (obstacle?.to === "continue") return note(this.stranded, describe(obstacle.error))
      const ofCallee = yield* this.problemOfCallees(run, steps)
      if (ofCallee !== undefined) return note(this.stranded, ofCallee)
      const ended = yield* this.endedCallees(steps)
      const doubts = ended.flatMap((callee) => this.doubtOfUndoing(callee) ?? [])
      const broken = doubts.find(({ isCertain }) => isCertain)
      if (broken !== undefined && obstacle?.to !== "rollback")
        return note(this.stranded, broken.problem, { only: "rollback" })
      if (obstacle !== undefined) return note(this.stranded, describe(obstacle.error), { only: obstacle.to })
      for (const one of [{ run, steps }, ...ended]) {
        const error = yield* this.unconvertedOf(one)
        if (error !== undefined) return note(this.stranded, describe(error), { only: "rollback" })
      }
      if (serving.specs === undefined && hasOwn(steps))
        return note(this.notLookedAt, `its compensations: ${exportHandlers}`)
      if (serving.specs === undefined && taken.length > 0)
        return note(this.notLookedAt, `the signals of its branches: ${exportHandlers}`)
      if (doubts[0] !== undefined) return note(this.notLookedAt, doubts[0].problem)
      if (perhaps.length > 0 && serving.rehearsal.obstacleOf(run, [], perhaps) !== undefined)
        note(
          this.notLookedAt,
          "one of its branches is gone, and an earlier release has not stored whether it took a signal"
        )
    })
  }

  /** Returns the error of a step that needs a deleted migration. */
  private unconvertedOf({ run, steps }: EndedCallee): Effect.Effect<Error | undefined, JournalUnavailable> {
    const serving = servingOf(this.served, run.workflow, run.version)
    if (serving === undefined || steps.length === 0) return Effect.undefined
    return Effect.map(unconvertedIn(this.journal, serving.graph, serving.migrations), (errorOf) =>
      steps.flatMap(({ step, visit }) => errorOf?.(step, visit) ?? []).at(0)
    )
  }

  /** Returns the signals that the branches of a run have taken. The fingerprint of an earlier release shows only their schemas. */
  private signalsOf(
    run: LoadedRun
  ): Effect.Effect<Readonly<Record<"taken" | "perhaps", ReadonlyArray<TakenSignal>>>, JournalUnavailable> {
    const { parts, version, visit, workflow } = run
    const done = parts.filter(isDoneByWork)
    if (done.length === 0) return Effect.succeed({ taken: [], perhaps: [] })
    return Effect.map(readFingerprint(this.journal, workflow, version), (stored) => {
      const taken: Array<TakenSignal> = []
      const perhaps: Array<TakenSignal> = []
      for (const part of done) {
        const kept = stored?.places[visit.place]?.kept?.[keptNameOf(part, run)]
        if (typeof kept?.signal === "string") taken.push({ part, signal: kept.signal })
        if (kept?.signal !== undefined) continue
        for (const [signal, { schema }] of Object.entries(stored?.signals ?? {}))
          if (kept === undefined || Equal.equals(schema, kept.schema)) perhaps.push({ part, signal })
      }
      return { taken, perhaps }
    })
  }

  /** Returns the callees at any depth that have ended at an exit. The others are in flight, and checked as such. */
  private endedCallees(
    steps: ReadonlyArray<StepInVisit>
  ): Effect.Effect<ReadonlyArray<EndedCallee>, JournalUnavailable> {
    return Effect.gen({ self: this }, function* () {
      const ended: Array<EndedCallee> = []
      for (const { step } of steps) {
        if (step.kind !== "run") continue
        const run = yield* this.journal.find(workflowOf(step), step.name)
        if (run?.status !== "done") continue
        const own = yield* this.stepsOf(run)
        ended.push({ run, steps: own }, ...(yield* this.endedCallees(own)))
      }
      return ended
    })
  }

  /** Returns why an ended callee could not be undone, or why that is not known. */
  private doubtOfUndoing({
    run,
    steps
  }: EndedCallee): { readonly problem: string; readonly isCertain: boolean } | undefined {
    const doubt = (reason: string, isCertain = false) => ({
      problem: `its ended child run of '${run.workflow}': ${reason}`,
      isCertain
    })
    const serving = servingOf(this.served, run.workflow, run.version)
    if (serving === undefined) return steps.length === 0 ? undefined : doubt(exportHandlers)
    // A rollback reads a callee even if it has no steps, unless its exit is final.
    if (serving.graph.places.some(({ final, name }) => final && name === run.visit.place)) return undefined
    if (isEncoded(run.input) || isEncoded(run.visit.payload)) return doubt(encoded)
    const obstacle = serving.rehearsal.obstacleOf(run, steps)
    if (obstacle !== undefined) return doubt(describe(obstacle.error), true)
    return serving.specs === undefined && hasOwn(steps) ? doubt(exportHandlers) : undefined
  }

  private stepsOf({ key }: LoadedRun): Effect.Effect<ReadonlyArray<StepInVisit>, JournalUnavailable> {
    const { journal } = this
    return Effect.flatMap(journal.toUndo(key, undefined, Number.MAX_SAFE_INTEGER), (steps) =>
      Effect.forEach(steps, (step) => Effect.map(journal.visits(key, step.seq, 1), ([visit]) => ({ step, visit })))
    )
  }

  /** Returns why a run could not read the exit of a run that it awaits, and that has ended already. */
  private problemOfCallees(
    { visit }: LoadedRun,
    steps: ReadonlyArray<StepInVisit>
  ): Effect.Effect<string | undefined, JournalUnavailable> {
    return Effect.gen({ self: this }, function* () {
      for (const { step } of steps) {
        if (step.kind !== "run" || step.seq !== visit.seq) continue
        const callee = yield* this.journal.find(workflowOf(step), step.name)
        if (callee?.status !== "done") continue
        const obstacle = servingOf(this.served, callee.workflow, callee.version)?.rehearsal.obstacleOfCaller(
          callee.visit
        )
        if (obstacle !== undefined) return `it awaits an ended run of '${callee.workflow}': ${describe(obstacle.error)}`
      }
      return undefined
    })
  }
}
