/**
 * Setting a timer notifies nobody, because the worker that set it will usually claim the run itself. A worker that is
 * full or shutting down will not, so it asks the other processes to look at its workflow's timers.
 */
import { Effect } from "effect"
import type { WorkerHost } from "../host/WorkerHost.ts"

/** The other processes find later timers with their periodic polls. */
const horizonMillis = 60_000

interface Host extends WorkerHost {
  readonly unusedSlots: number
}

export class TimerHandover {
  private readonly worker: Host
  private hasNewTimers = false
  private isAsking = false

  constructor(worker: Host) {
    this.worker = worker
  }

  recordTimer(at: number): void {
    this.hasNewTimers ||= at < this.worker.now() + horizonMillis
    this.askIfUnavailable()
  }

  askIfUnavailable(): void {
    const { worker } = this
    if (!this.hasNewTimers || this.isAsking || (worker.unusedSlots > 0 && !worker.shutdown.hasBegun)) return
    this.hasNewTimers = false
    const asking = worker.journal.shortcuts?.askOthersToPoll?.([worker.code.graph.name])
    if (asking === undefined) return
    this.isAsking = true
    worker.forkTask(
      "hand over the timers",
      Effect.map(Effect.ignore(asking), () => {
        this.isAsking = false
        this.askIfUnavailable()
      })
    )
  }
}
