/**
 * Has work undone if it does not finish. Its compensation is registered before the work begins, to cover a timeout, an
 * interruption or, in a durable run, a crash.
 */
import { Effect, Exit } from "effect"
import type { AnyExit } from "../../base/effectInternals.ts"
import type { AnyEffect } from "../../graph/HandlerSpec.ts"
import type { Frame, Undo, UnfinishedWork, WorkStage } from "../model/frame.ts"
import { Parked } from "../model/waiting.ts"
import type { CompletedBranch, CompletedStep } from "../model/work.ts"
import type { WorkId } from "../names/idempotencyKeys.ts"
import type { Run, Visit } from "../visit/Visit.ts"
import { mayShareKey } from "./sharedKeys.ts"

/** Runs `work`, which counts as finished once it calls `finish`, or returns a value that passes `isFinished`. */
export const undoUnlessFinished = (
  isFinished: (value: unknown) => boolean,
  undo: Undo,
  produced: CompletedBranch,
  visit: Visit,
  work: (started: StartedWork) => AnyEffect
): AnyEffect =>
  Effect.suspend(() => {
    const started = new StartedWork(undo, produced, visit)
    const trackedWork = Effect.onExitPrimitive(
      Effect.suspend(() => work(started)),
      (exit) => void started.onEnded(exit, isFinished)
    )
    const written = started.write()
    return written === undefined ? trackedWork : Effect.andThen(written, trackedWork)
  })

export class StartedWork implements UnfinishedWork {
  readonly undo: Undo
  readonly frame: Frame | undefined
  private readonly run: Run
  private readonly isBranch: boolean
  private step: CompletedStep
  private hasFinished = false
  private hasEnded = false
  private hasReachedUserCode = false
  private completeLate: (() => void) | undefined = undefined

  constructor(undo: Undo, produced: CompletedBranch, { frame, named, runtime: run }: Visit) {
    this.undo = undo
    this.frame = frame
    this.run = run
    this.isBranch = named !== undefined
    this.step = run.steps.begin(undo, produced, frame, run.keys.currentGeneration(named, frame))
  }

  get generation(): WorkId | undefined {
    return this.step.generation
  }

  /** Stores the step in a durable run's journal. */
  write(): Effect.Effect<void> | undefined {
    return this.run.undoLog?.register(this.step)
  }

  reach(stage: WorkStage): void {
    const { run, step } = this
    this.hasReachedUserCode ||= stage === "userCode"
    const mayHaveActed =
      this.hasReachedUserCode ||
      mayShareKey(run, step.generation?.number ?? 1) ||
      run.undoLog?.mayHaveBegunEarlier(step)
    run.steps.setUnadmitted(step, !mayHaveActed)
  }

  moveTo(generation: WorkId | undefined): AnyEffect {
    return Effect.uninterruptible(
      Effect.suspend(() => {
        this.completeLate = undefined
        this.unregister()
        this.step = this.run.steps.begin(this.undo, this.step.produced, this.frame, generation)
        return this.write() ?? Effect.void
      })
    )
  }

  finish(): void {
    if (this.hasFinished) return
    this.hasFinished = true
    this.unregister()
  }

  finishLate(complete: () => void): void {
    if (this.hasEnded) complete()
    else this.completeLate = complete
  }

  onEnded(exit: AnyExit, isFinished: (value: unknown) => boolean): void {
    const { frame, run } = this
    // `Parked` means that the run is being unloaded from memory and will resume later, so there is no outcome to
    // record yet.
    if (Exit.isSuccess(exit) && exit.value instanceof Parked) return
    this.hasEnded = true
    const isCompleted = Exit.isSuccess(exit) && isFinished(exit.value)
    // A branch's join, and a handler's turn, decide for themselves whether their changes count.
    if (!this.isBranch && frame?.call === undefined) {
      if (isCompleted) run.storeLogIfAny?.onCompleted(undefined, frame, false)
      else run.storeLogIfAny?.onDiscarded(undefined, frame)
    }
    if (isCompleted) this.finish()
    else if (this.completeLate !== undefined) {
      this.completeLate()
      this.finish()
    } else if (!this.hasFinished) run.undoLog?.parts.recordEnded(this.step, false)
  }

  private unregister(): void {
    this.run.steps.finish(this.step)
    this.run.undoLog?.parts.recordEnded(this.step, true)
  }
}
