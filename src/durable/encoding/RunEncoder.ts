/** Encodes the payloads and store values of one run, and refuses those that are too large. */

import { errorLine } from "../../core/base/errorLine.ts"
import type { Run, Transition } from "../../core/engine/model.ts"
import { PayloadNotStorable, PayloadTooLarge } from "../journal/durableErrors.ts"
import { sizeOver } from "../journal/payloadLimit.ts"
import type { AcceptedValues } from "./AcceptedValues.ts"
import type { Codecs } from "./codecs.ts"

export class RunEncoder {
  private readonly run: Run
  private readonly codecs: Codecs
  private readonly accepted: AcceptedValues
  /** Largest text, in bytes. */
  private readonly limit: number

  constructor(run: Run, codecs: Codecs, limit: number, accepted: AcceptedValues) {
    this.accepted = accepted
    this.run = run
    this.codecs = codecs
    this.limit = limit
  }

  /** Returns the text of a payload, and the value that is read from it. */
  payload({ _tag: target, payload }: Transition): { readonly text: string; readonly value: unknown } {
    const stored = this.readBack(target, payload)
    this.checkSize(stored.text, target, "payload")
    return stored
  }

  private readBack(target: string, payload: unknown): { readonly text: string; readonly value: unknown } {
    try {
      const codec = this.codecs.payload(target)
      const text = this.accepted.replace("", codec, payload)
      return { text, value: codec.decode(text) }
    } catch (error) {
      const { id: runId, state, workflow } = this.run
      throw new PayloadNotStorable({ workflow, runId, state, target, issue: errorLine(error) })
    }
  }

  value(name: string, value: unknown): string {
    const text = this.accepted.replace(name, this.codecs.cell(name), value)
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
