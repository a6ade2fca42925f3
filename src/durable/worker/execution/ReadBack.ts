/**
 * Input and payload of a durable run. The run sees only what is read from their stored texts, so a restart makes no difference. Each
 * attempt and each handler reads them anew, because the one before may have changed its objects.
 */
import type { StoredValues } from "../../../core/engine/model.ts"
import type { CopyValue } from "../../../core/graph/Store.ts"
import type { Codecs } from "../../encoding/codecs.ts"
import type { StoreBuffer } from "../../encoding/runStore.ts"
import type { Visit } from "../../journal/Journal.ts"
import type { ReadableRun } from "../../versions/Reader.ts"

type Place = Pick<Visit, "place" | "payload">

export class ReadBack implements StoredValues {
  private readonly codecs: Codecs
  private readonly cells: StoreBuffer
  private readonly start: Place
  readonly copy: CopyValue
  private present: Place
  /** Input of the present attempt; `undefined` until it is read. */
  private read: { readonly input: unknown } | undefined

  constructor(codecs: Codecs, start: string, { cells, run }: ReadableRun) {
    this.codecs = codecs
    this.cells = cells
    this.copy = cells.copy
    this.start = { place: start, payload: run.input }
    this.present = run.visit
  }

  get input(): unknown {
    this.read ??= { input: this.decode(this.start) }
    return this.read.input
  }

  enter(next: Place): void {
    this.present = next
    this.read = undefined
  }

  readAgain(): unknown {
    this.read = undefined
    this.cells.readBackChanged()
    return this.decode(this.present)
  }

  private decode({ payload, place }: Place): unknown {
    return this.codecs.payload(place).decode(payload)
  }
}
