/** Lets a run hand on the values that it has accepted, even if their rules would refuse them by now. */

import { Result } from "effect"
import type { Run } from "../../core/engine/model.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import type { LoadedRun } from "../journal/Journal.ts"
import { codecsOf, textCodec, type ValueCodec } from "./codecs.ts"
import { isDoneByWork, textOf } from "./storedBranches.ts"

/** A stored value, with the codec that reads it. */
export type Stored = readonly [codec: ValueCodec, text: string]

/** The values of a run whose schemas have rules. They are examined only when a rule refuses a value. */
export class AcceptedValues {
  private readonly loaded: () => Iterable<Stored>
  private readonly seq: () => number
  /** The last two values of each place or key. One write may replace a value, and move it to another key. */
  private readonly written = new Map<string, readonly [Stored, Stored?]>()
  /** Signals by number, until the write after the one that takes them. */
  private readonly signals = new Map<number, Stored>()
  private taken: ReadonlyArray<number> = []
  /** Values of branches and outcomes of children, with the number of their visit. */
  private results: { readonly seq: number; readonly all: Array<Stored> } | undefined
  /** What the rules have said against each of these values, by codec and text. */
  private objections = new Map<ValueCodec, Map<string, ReadonlySet<string>>>()

  /** `loaded` returns the values that the run had in the journal, and `seq` the number of its present visit. */
  constructor(run: Run, loaded: () => Iterable<Stored>, seq: () => number) {
    this.loaded = loaded
    this.seq = seq
    byRun.set(run, this)
  }

  /** Encodes a value. A rule may refuse a part of it only if that part is new to the run. */
  encode(codec: ValueCodec, value: unknown): string {
    try {
      return codec.encode(value)
    } catch (error) {
      const text = codec.hasRules() ? Result.getOrUndefined(Result.try(() => codec.rewrite(value))) : undefined
      if (text === undefined) throw error
      const objections = codec.objections(text)
      if (objections.length === 0) throw error
      if (this.hasAll(objections)) return text
      // A rule may have changed its answer since it was asked.
      this.objections = new Map()
      if (this.hasAll(objections)) return text
      throw error
    }
  }

  /** Encodes a value that takes the place of the last one with this name. */
  replace(name: string, codec: ValueCodec, value: unknown): string {
    return this.replaceText(name, codec, this.encode(codec, value))
  }

  /** Does the same for a value that is encoded already. */
  replaceText(name: string, codec: ValueCodec, text: string): string {
    if (!codec.hasRules()) return text
    const [last] = this.written.get(name) ?? []
    if (last?.[0] !== codec || last[1] !== text) this.written.set(name, last ? [[codec, text], last] : [[codec, text]])
    return text
  }

  addResult(codec: ValueCodec, text: string): void {
    if (!codec.hasRules()) return
    const seq = this.seq()
    if (this.results?.seq !== seq) this.results = { seq, all: [] }
    this.results.all.push([codec, text])
  }

  addSignal(number: number, codec: ValueCodec, text: string): void {
    if (codec.hasRules()) this.signals.set(number, [codec, text])
  }

  takeSignals(numbers: ReadonlyArray<number>): void {
    for (const number of this.taken) this.signals.delete(number)
    this.taken = numbers
  }

  /** Whether the accepted values have these objections, too. It forgets those of values that the run no longer has. */
  private hasAll(objections: ReadonlyArray<string>): boolean {
    const before = this.objections
    this.objections = new Map()
    const known = this.all()
      .filter(([codec]) => codec.hasRules())
      .map(([codec, text]) => {
        const byText = this.objections.get(codec) ?? new Map<string, ReadonlySet<string>>()
        const own = byText.get(text) ?? before.get(codec)?.get(text) ?? new Set(codec.objections(text))
        this.objections.set(codec, byText.set(text, own))
        return own
      })
    return objections.every((objection) => known.some((own) => own.has(objection)))
  }

  private all(): ReadonlyArray<Stored> {
    const written = [...this.written.values()].flatMap(([last, before]) => (before ? [last, before] : [last]))
    return [...this.loaded(), ...written, ...this.signals.values(), ...(this.results?.all ?? [])]
  }
}

/** Returns the input, the payload, the store and the values of the branches of a run in the journal. */
export const storedValues = (graph: Graph, { cells, input, parts, visit }: LoadedRun): ReadonlyArray<Stored> => {
  const codecs = codecsOf(graph)
  const { kept = {} } = graph.places.find(({ name }) => name === visit.place)?.work ?? {}
  const keys = Object.keys(graph.cells).filter((name) => Object.hasOwn(cells, name))
  return [
    [codecs.payload(graph.start), input],
    [codecs.payload(visit.place), visit.payload],
    ...keys.map((name): Stored => [codecs.cell(name), cells[name]!]),
    ...parts.filter(isDoneByWork).flatMap((part): ReadonlyArray<Stored> => {
      const schema = Object.hasOwn(kept, part.name) ? kept[part.name] : kept[""]
      return schema === undefined ? [] : [[textCodec(schema), textOf(part)]]
    })
  ]
}

const byRun = new WeakMap<Run, AcceptedValues>()

/** Returns the accepted values of a run, if a process executes it with a journal. */
export const acceptedBy = (run: Run): AcceptedValues | undefined => byRun.get(run)
