/** Check before a deploy: it finds the runs in flight that new code could not continue or undo, or whose signals it could not read. */
import { Array, Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { openStatuses } from "../../core/base/status.ts"
import { isEncoded } from "../journal/encodedJournal.ts"
import { forEachPage } from "../journal/forEachPage.ts"
import type { Journal, LoadedRun } from "../journal/Journal.ts"
import { describe } from "./Reader.ts"
import { Rehearsal, type Served, type StepInVisit, servingOf } from "./Rehearsal.ts"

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
    yield* forEachPage(journal, { workflow, statuses: openStatuses }, (runs) =>
      Effect.flatMap(journal.inbox(runs.map(({ key }) => key)), (messages) => {
        inFlight += runs.length
        const inboxes = Array.groupBy(messages, ({ run }) => String(run))
        return Effect.forEach(runs, (run) => check.add({ ...run, inbox: inboxes[run.key] ?? [] }), { discard: true })
      })
    )
    return { inFlight, stranded: check.stranded, notLookedAt: check.notLookedAt }
  })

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
      if (isEncoded(run.input) || isEncoded(visit.payload))
        return note(this.notLookedAt, "its data is encoded, and the command cannot decode it")
      const steps = yield* this.stepsOf(run)
      const obstacle = serving.rehearsal.obstacleOf(run, steps)
      if (obstacle?.to === "continue") return note(this.stranded, describe(obstacle.error))
      const ofCallee = yield* this.problemOfCallees(run, steps)
      if (ofCallee !== undefined) return note(this.stranded, ofCallee)
      if (obstacle !== undefined) return note(this.stranded, describe(obstacle.error), { only: obstacle.to })
      if (serving.specs === undefined && steps.some(({ step }) => step.kind !== "run"))
        note(this.notLookedAt, "its compensations: export the result of `implement` from the module")
    })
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
        const callee = yield* this.journal.find(JSON.parse(step.value), step.name)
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
