/** Events that a durable run keeps in its journal, while this process executes it. */
import { Effect, Record } from "effect"
import { formatErrorLine } from "../../../core/base/formatErrorLine.ts"
import { warnOnce } from "../../../core/engine/warnOnce.ts"
import { writeEvents } from "../../encoding/runStore.ts"
import { eventEntryName } from "../../journal/storedNames.ts"
import { ExecutionHelper } from "./ExecutionCore.ts"

export class KeptEvents extends ExecutionHelper {
  emitted(state: string, event: string, payload: unknown): void {
    const { cells, isLeft, run } = this.execution
    // Work that continues after the end of its state emits no events.
    if (isLeft || state !== run.state) return
    cells.keepEvent(eventEntryName(event), () => this.encode(event, payload))
    this.host.eventWriter.add(this)
  }

  private encode(event: string, payload: unknown): string | undefined {
    const { execution, host } = this
    try {
      return execution.encoder.encodeStoreValue(eventEntryName(event), payload)
    } catch (error) {
      const { id, workflow } = execution.run
      const problem = `Event '${event}' of run '${id}' (workflow '${workflow}') was not stored, and the run continues`
      const warning = warnOnce(host.eventWriter, event, `${problem}: ${formatErrorLine(error)}`)
      if (warning !== undefined) host.fork(warning)
      return undefined
    }
  }

  /** Writes the last events that the run keeps, if they are not written yet. */
  get writeEvents(): Effect.Effect<void> {
    return Effect.suspend(() => {
      const { cells, isLeft, key, seq } = this.execution
      const events = cells.unwrittenEvents
      const texts = isLeft ? {} : writeEvents(events)
      if (Record.isEmptyRecord(texts)) return Effect.void
      return Effect.map(this.host.commit({ run: key, seq, cells: texts }), (committed) => {
        // If the result is `Lost`, an earlier transition has written the events.
        if (committed === "Written") cells.markEventsWritten(events)
      })
    })
  }
}
