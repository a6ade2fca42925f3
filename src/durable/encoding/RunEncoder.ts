/** Encodes the payloads and store values of one run, and refuses those that are too large. */
import { errorLine } from "../../core/base/errorLine.ts"
import type { Run, Transition } from "../../core/engine/model.ts"
import { PayloadNotStorable, PayloadTooLarge } from "../journal/durableErrors.ts"
import { sizeOver } from "../journal/payloadLimit.ts"
import type { Codecs } from "./codecs.ts"

export class RunEncoder {
  private readonly run: Run
  private readonly codecs: Codecs
  /** Largest text, in bytes. */
  private readonly limit: number

  constructor(run: Run, codecs: Codecs, limit: number) {
    this.run = run
    this.codecs = codecs
    this.limit = limit
  }

  payload({ _tag: target, payload }: Transition): string {
    let text: string
    try {
      text = this.codecs.payload(target).encode(payload)
    } catch (error) {
      const { id: runId, state, workflow } = this.run
      throw new PayloadNotStorable({ workflow, runId, state, target, issue: errorLine(error) })
    }
    this.checkSize(text, target, "payload")
    return text
  }

  value(name: string, value: unknown): string {
    const text = this.codecs.cell(name).encode(value)
    if (this.run.keys.format.limitsStore) this.checkSize(text, name, "value")
    return text
  }

  private checkSize(text: string, target: string, kind: "payload" | "value"): void {
    const { limit } = this
    const size = sizeOver(text, limit)
    if (size === undefined) return
    const { id: runId, state, workflow } = this.run
    throw new PayloadTooLarge({ workflow, runId, state, target, size, limit, kind })
  }
}
