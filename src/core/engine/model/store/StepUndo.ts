/** Gives each attempt of one step's undo its store, and takes back the changes of the attempts that are repeated. */
import type { CompletedStep } from "../work.ts"
import type { StoreLog } from "./StoreLog.ts"
import { UndoAuthor, type UndoneWork } from "./UndoAuthor.ts"

export class StepUndo {
  private readonly log: StoreLog
  private readonly step: CompletedStep
  private readonly work: UndoneWork | undefined
  /** The latest attempt. */
  author: UndoAuthor | undefined = undefined

  constructor(log: StoreLog, step: CompletedStep, isOfCurrentStep: boolean) {
    const { generation, produced, undo } = step
    this.log = log
    this.step = step
    this.work =
      isOfCurrentStep && undo.kind !== "run"
        ? { name: log.nameOf(produced.named, generation?.call), hasResult: undo.kind !== "unfinished" }
        : undefined
  }

  beginAttempt(): UndoAuthor {
    this.author?.takeBack()
    this.author = new UndoAuthor(this.log, this.step.produced.named, this.work)
    return this.author
  }

  /**
   * An undo that has failed may be tried again, and then needs its work's changes again. The state's own work may have
   * another attempt to undo.
   */
  end(hasSucceeded: boolean): void {
    this.author?.finish()
    if (hasSucceeded && this.work?.name !== undefined) this.log.forget(this.work.name)
  }
}
