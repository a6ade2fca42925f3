/**
 * Lets a run keep passing on values that it has already accepted, even if their schema's refinements would reject them
 * now. For example, a date that had to be in the future must not fail the run once that date has passed.
 */

import { Result } from "effect"
import type { Graph } from "../../core/graph/Graph.ts"
import type { LoadedRun } from "../journal/Journal.ts"
import { codecsOf, textCodec, type ValueCodec } from "./codecs.ts"
import { encodedResultOf, isDoneByWork } from "./storedBranches.ts"

export type StoredValue = readonly [codec: ValueCodec, text: string]

/**
 * The values that a run has already validated against schemas with refinements. If a refinement later rejects data from
 * one of these values, we ignore the error.
 */
export class ValidatedValues {
  private readonly loaded: () => Iterable<StoredValue>
  private readonly seq: () => number
  /**
   * The last two values written to each store key or payload. One write may overwrite key `a` and move its old value to
   * key `b`. That old value must still count as validated.
   */
  private readonly written = new Map<string, readonly [StoredValue, StoredValue?]>()
  /**
   * Signal payloads by message number. A consumed signal's payload still counts as validated for one more journal
   * write.
   */
  private readonly signals = new Map<number, StoredValue>()
  private taken: ReadonlyArray<number> = []
  /** The branch results and child outcomes of visit `seq`. */
  private results: { readonly seq: number; readonly all: Array<StoredValue> } | undefined
  private errorCache = new Map<ValueCodec, Map<string, ReadonlySet<string>>>()

  constructor(loaded: () => Iterable<StoredValue>, seq: () => number) {
    this.loaded = loaded
    this.seq = seq
  }

  /** Encodes a value. Refinement errors are ignored if they concern data that the run has validated before. */
  encode(codec: ValueCodec, value: unknown): string {
    try {
      return codec.encode(value)
    } catch (error) {
      const text = codec.hasRefinements()
        ? Result.getOrUndefined(Result.try(() => codec.encodeLenient(value)))
        : undefined
      if (text === undefined) throw error
      const errors = codec.refinementErrors(text)
      if (errors.length === 0) throw error
      if (this.areAllAlreadyAccepted(errors)) return text
      // A refinement may depend on the time, so the cached errors could be stale.
      this.errorCache = new Map()
      if (this.areAllAlreadyAccepted(errors)) return text
      throw error
    }
  }

  /** Encodes a value, and remembers it as the latest one under `name`. */
  replace(name: string, codec: ValueCodec, value: unknown): string {
    return this.replaceText(name, codec, this.encode(codec, value))
  }

  replaceText(name: string, codec: ValueCodec, text: string): string {
    if (!codec.hasRefinements()) return text
    const [last] = this.written.get(name) ?? []
    if (last?.[0] !== codec || last[1] !== text) this.written.set(name, last ? [[codec, text], last] : [[codec, text]])
    return text
  }

  addResult(codec: ValueCodec, text: string): void {
    if (!codec.hasRefinements()) return
    const seq = this.seq()
    if (this.results?.seq !== seq) this.results = { seq, all: [] }
    this.results.all.push([codec, text])
  }

  addSignal(number: number, codec: ValueCodec, text: string): void {
    if (codec.hasRefinements()) this.signals.set(number, [codec, text])
  }

  takeSignals(numbers: ReadonlyArray<number>): void {
    for (const number of this.taken) this.signals.delete(number)
    this.taken = numbers
  }

  /**
   * Whether each of these refinement errors also occurs in a value that the run has validated before. Also evicts
   * cached errors for values that the run no longer has.
   */
  private areAllAlreadyAccepted(errors: ReadonlyArray<string>): boolean {
    const before = this.errorCache
    this.errorCache = new Map()
    const errorSets = this.allValues()
      .filter(([codec]) => codec.hasRefinements())
      .map(([codec, text]) => {
        const byText = this.errorCache.get(codec) ?? new Map<string, ReadonlySet<string>>()
        const valueErrors = byText.get(text) ?? before.get(codec)?.get(text) ?? new Set(codec.refinementErrors(text))
        this.errorCache.set(codec, byText.set(text, valueErrors))
        return valueErrors
      })
    return errors.every((error) => errorSets.some((valueErrors) => valueErrors.has(error)))
  }

  private allValues(): ReadonlyArray<StoredValue> {
    const written = [...this.written.values()].flatMap(([last, before]) => (before ? [last, before] : [last]))
    return [...this.loaded(), ...written, ...this.signals.values(), ...(this.results?.all ?? [])]
  }
}

/** Lists a loaded run's input, payload, store values and branch results, each with its codec. */
export const storedValues = (graph: Graph, { cells, input, parts, visit }: LoadedRun): ReadonlyArray<StoredValue> => {
  const codecs = codecsOf(graph)
  const { kept = {} } = graph.places.find(({ name }) => name === visit.place)?.work ?? {}
  const keys = Object.keys(graph.cells).filter((name) => Object.hasOwn(cells, name))
  return [
    [codecs.payload(graph.start), input],
    [codecs.payload(visit.place), visit.payload],
    ...keys.map((name): StoredValue => [codecs.storeEntry(name), cells[name]!]),
    ...parts.filter(isDoneByWork).flatMap((part): ReadonlyArray<StoredValue> => {
      const schema = Object.hasOwn(kept, part.name) ? kept[part.name] : kept[""]
      return schema === undefined ? [] : [[textCodec(schema), encodedResultOf(part)]]
    })
  ]
}
