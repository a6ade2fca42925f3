/**
 * A pre-deploy check. It finds the runs in flight that the new code could not continue or roll back, or whose signals
 * it could not decode.
 */
import { Array, Effect, Equal } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { openStatuses } from "../../core/base/status.ts"
import { isDoneByWork } from "../encoding/storedBranches.ts"
import { findEncodedValue } from "../journal/encodedText.ts"
import { forEachPage } from "../journal/forEachPage.ts"
import type { Journal, LoadedRun } from "../journal/Journal.ts"
import { workflowOf } from "../records/parts.ts"
import { describeDecodeError } from "./CompatibilityCheck.ts"
import {
  branchSchemaKey,
  type DeployedWorkflow,
  DryRun,
  findWorkflowFor,
  type StepInVisit,
  type TakenSignal
} from "./DryRun.ts"
import { loadMissingMigrationCheck } from "./deletedMigrations.ts"
import { readFingerprint } from "./fingerprint.ts"

export type { DeployedWorkflow }

export interface FlaggedRun {
  readonly workflow: string
  readonly id: string
  readonly version: number
  readonly state: string
  readonly problem: string
  /** Set if the run could continue, and the problem only affects its rollback or one of its signals. */
  readonly only?: "rollback" | "signal"
}

/**
 * How many runs are in flight, which of them have a problem (`stranded`), and which could not be fully checked
 * (`notLookedAt`).
 */
export interface RunCheckResult {
  readonly inFlight: number
  readonly stranded: ReadonlyArray<FlaggedRun>
  readonly notLookedAt: ReadonlyArray<FlaggedRun>
}

/** Checks the runs in flight of one workflow, or of all workflows, without changing them. */
export const checkRuns = (
  journal: Journal,
  served: ReadonlyArray<DeployedWorkflow>,
  workflow?: string
): Effect.Effect<RunCheckResult, JournalUnavailable> =>
  Effect.gen(function* () {
    const check = new RunsCheck(journal, served)
    yield* check.loadRenames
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

interface EndedChild {
  readonly run: LoadedRun
  readonly steps: ReadonlyArray<StepInVisit>
}

/** All that is kept of an ended child, because a parent may have thousands with large payloads. */
interface ChildFindings {
  readonly undoProblem: { readonly problem: string; readonly isCertain: boolean } | undefined
  readonly missingMigration: Error | undefined
}

const encodedDataProblem = "its data is encoded, and the CLI needs `--codec` to decode it"

const exportHandlersAdvice = "export the result of `implement` from the module"

/** Whether any step needs one of this workflow's own compensations, rather than a child's. */
const needsOwnCompensation = (steps: ReadonlyArray<StepInVisit>): boolean =>
  steps.some(({ step }) => step.kind !== "run")

class RunsCheck {
  readonly stranded: Array<FlaggedRun> = []
  readonly notLookedAt: Array<FlaggedRun> = []
  private readonly journal: Journal
  private readonly served: ReadonlyArray<DeployedWorkflow & { readonly dryRun: DryRun }>

  constructor(journal: Journal, served: ReadonlyArray<DeployedWorkflow>) {
    this.journal = journal
    this.served = served.map((workflow) => ({ ...workflow, dryRun: new DryRun(workflow) }))
  }

  get loadRenames(): Effect.Effect<void, JournalUnavailable> {
    return Effect.forEach(this.served, ({ dryRun }) => dryRun.loadRenames(this.journal), { discard: true })
  }

  add(run: LoadedRun): Effect.Effect<void, JournalUnavailable> {
    return Effect.gen({ self: this }, function* () {
      const { id, version, visit, workflow } = run
      const report = (list: Array<FlaggedRun>, problem: string, more?: Pick<FlaggedRun, "only">): void =>
        void list.push({ workflow, id, version, state: visit.place, problem, ...more })
      const deployed = findWorkflowFor(this.served, workflow, version)
      if (deployed === undefined) return report(this.stranded, `the module exports no workflow '${workflow}'`)
      if (findEncodedValue(run) !== undefined) return report(this.notLookedAt, encodedDataProblem)
      const steps = yield* this.stepsOf(run)
      const { perhaps, taken } = yield* this.readBranchSignals(run)
      const obstacle = deployed.dryRun.findObstacle(run, steps, taken)
      if (obstacle?.to === "continue") return report(this.stranded, describeDecodeError(obstacle.error))
      const childProblem = yield* this.findChildOutcomeProblem(run, steps)
      if (childProblem !== undefined) return report(this.stranded, childProblem)
      const ended = yield* this.checkEndedChildren(steps)
      const undoProblems = ended.flatMap(({ undoProblem }) => undoProblem ?? [])
      const broken = undoProblems.find(({ isCertain }) => isCertain)
      if (broken !== undefined && obstacle?.to !== "rollback")
        return report(this.stranded, broken.problem, { only: "rollback" })
      if (obstacle !== undefined)
        return report(this.stranded, describeDecodeError(obstacle.error), { only: obstacle.to })
      const error =
        (yield* this.findMissingMigration({ run, steps })) ??
        ended.find((child) => child.missingMigration)?.missingMigration
      if (error !== undefined) return report(this.stranded, describeDecodeError(error), { only: "rollback" })
      if (deployed.specs === undefined && needsOwnCompensation(steps))
        return report(this.notLookedAt, `its compensations: ${exportHandlersAdvice}`)
      if (deployed.specs === undefined && taken.length > 0)
        return report(this.notLookedAt, `the signals of its branches: ${exportHandlersAdvice}`)
      if (undoProblems[0] !== undefined) return report(this.notLookedAt, undoProblems[0].problem)
      if (perhaps.length > 0 && deployed.dryRun.findObstacle(run, [], perhaps) !== undefined)
        report(
          this.notLookedAt,
          "one of its branches is gone, and an earlier release has not stored whether it took a signal"
        )
    })
  }

  private findMissingMigration({ run, steps }: EndedChild): Effect.Effect<Error | undefined, JournalUnavailable> {
    const deployed = findWorkflowFor(this.served, run.workflow, run.version)
    if (deployed === undefined || steps.length === 0) return Effect.undefined
    return Effect.map(loadMissingMigrationCheck(this.journal, deployed.graph, deployed.migrations), (errorOf) =>
      steps.flatMap(({ step, visit }) => errorOf?.(step, visit) ?? []).at(0)
    )
  }

  /**
   * Returns the signals that the run's branches have consumed (`taken`). Older releases did not record which signal a
   * branch waits for. For those branches, `perhaps` lists every signal with a matching schema.
   */
  private readBranchSignals(
    run: LoadedRun
  ): Effect.Effect<Readonly<Record<"taken" | "perhaps", ReadonlyArray<TakenSignal>>>, JournalUnavailable> {
    const { parts, version, visit, workflow } = run
    const done = parts.filter(isDoneByWork)
    if (done.length === 0) return Effect.succeed({ taken: [], perhaps: [] })
    return Effect.map(readFingerprint(this.journal, workflow, version), (stored) => {
      const taken: Array<TakenSignal> = []
      const perhaps: Array<TakenSignal> = []
      for (const part of done) {
        const branchInfo = stored?.places[visit.place]?.kept?.[branchSchemaKey(part, run)]
        if (typeof branchInfo?.signal === "string") taken.push({ part, signal: branchInfo.signal })
        if (branchInfo?.signal !== undefined) continue
        for (const [signal, { schema }] of Object.entries(stored?.signals ?? {}))
          if (branchInfo === undefined || Equal.equals(schema, branchInfo.schema)) perhaps.push({ part, signal })
      }
      return { taken, perhaps }
    })
  }

  /**
   * Checks the descendant runs that have reached an exit. Children that are still in flight are checked separately.
   */
  private checkEndedChildren(
    steps: ReadonlyArray<StepInVisit>
  ): Effect.Effect<ReadonlyArray<ChildFindings>, JournalUnavailable> {
    return Effect.gen({ self: this }, function* () {
      const ended: Array<ChildFindings> = []
      for (const { step } of steps) {
        if (step.kind !== "run") continue
        const run = yield* this.journal.find(workflowOf(step), step.name)
        if (run?.status !== "done") continue
        const child = { run, steps: yield* this.stepsOf(run) }
        ended.push(
          { undoProblem: this.findUndoProblem(child), missingMigration: yield* this.findMissingMigration(child) },
          ...(yield* this.checkEndedChildren(child.steps))
        )
      }
      return ended
    })
  }

  /**
   * Explains why an ended child run could not be rolled back (`isCertain` is true), or why we cannot tell (`isCertain`
   * is false).
   */
  private findUndoProblem({ run, steps }: EndedChild): ChildFindings["undoProblem"] {
    const childProblem = (reason: string, isCertain = false) => ({
      problem: `its ended child run of '${run.workflow}': ${reason}`,
      isCertain
    })
    const deployed = findWorkflowFor(this.served, run.workflow, run.version)
    if (deployed === undefined) return steps.length === 0 ? undefined : childProblem(exportHandlersAdvice)
    // A rollback skips a child that ended in a `final` exit. It decodes any other child, even one with no steps to
    // undo.
    if (deployed.graph.places.some(({ final, name }) => final && name === run.visit.place)) return undefined
    if (findEncodedValue(run) !== undefined) return childProblem(encodedDataProblem)
    const obstacle = deployed.dryRun.findObstacle(run, steps)
    if (obstacle !== undefined) return childProblem(describeDecodeError(obstacle.error), true)
    return deployed.specs === undefined && needsOwnCompensation(steps) ? childProblem(exportHandlersAdvice) : undefined
  }

  private stepsOf({ key }: LoadedRun): Effect.Effect<ReadonlyArray<StepInVisit>, JournalUnavailable> {
    const { journal } = this
    return Effect.gen(function* () {
      const steps = yield* journal.toUndo(key, undefined, Number.MAX_SAFE_INTEGER)
      // The items of a `forEach` share their visit, so its payload is loaded only once.
      const visits = new Map<number, StepInVisit["visit"]>()
      for (const { seq } of steps) if (!visits.has(seq)) visits.set(seq, (yield* journal.visits(key, seq, 1))[0])
      return steps.map((step) => ({ step, visit: visits.get(step.seq) }))
    })
  }

  /** Explains why the run could not decode the outcome of an awaited child that has already ended. */
  private findChildOutcomeProblem(
    { visit }: LoadedRun,
    steps: ReadonlyArray<StepInVisit>
  ): Effect.Effect<string | undefined, JournalUnavailable> {
    return Effect.gen({ self: this }, function* () {
      for (const { step } of steps) {
        if (step.kind !== "run" || step.seq !== visit.seq) continue
        const child = yield* this.journal.find(workflowOf(step), step.name)
        if (child?.status !== "done") continue
        const obstacle = findWorkflowFor(this.served, child.workflow, child.version)?.dryRun.findObstacleForParent(
          child
        )
        if (obstacle !== undefined)
          return `it cannot read the outcome of its ended child run of '${child.workflow}': ${describeDecodeError(obstacle.error)}`
      }
      return undefined
    })
  }
}
