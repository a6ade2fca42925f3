/** Identity of a run and of each piece of its work. A run creates this object when it first needs its id or a key. */
import type { Cause, Effect } from "effect"
import type { CompletedStep, Keys, RunJournal, Signals } from "../model.ts"
import { FinalCalls } from "./FinalCalls.ts"
import { type Frame, guardStartOf } from "./frame.ts"
import {
  calleeIdOf,
  first,
  type Generation,
  Generations,
  isCallOfSignal,
  type Named,
  originOf
} from "./idempotencyKeys.ts"
import { carriedUse, fingerprintOf, type KeyUse, useName } from "./keyUses.ts"
import { presentFormat, type RunFormat } from "./RunFormat.ts"
import { makeRunId } from "./runId.ts"

/** A run, as far as its keys need it. */
interface Keyed {
  readonly seq: number
  readonly journal: RunJournal | undefined
  readonly signals: Pick<Signals, "carried" | "waitNotes">
  undoing(
    steps: ReadonlyArray<CompletedStep>,
    generations: ReadonlyArray<Generation>,
    cause: Cause.Cause<unknown>
  ): Effect.Effect<void> | undefined
}

/** Identity that a run was given at its start. */
interface GivenIdentity {
  readonly id?: string | undefined
  readonly origin?: string | undefined
  readonly keptOrigin?: (() => string | undefined) | undefined
  readonly format?: RunFormat | undefined
  readonly madeFinal?: (() => void) | undefined
}

export class RunKeys implements Keys {
  private readonly run: Keyed
  private readonly given: GivenIdentity | undefined
  private ownId: string | undefined
  private ownOrigin: string | undefined = undefined
  private ownGenerations: Generations | undefined = undefined
  finalCalls: FinalCalls | undefined = undefined

  constructor(run: Keyed, given: GivenIdentity | undefined) {
    this.run = run
    this.given = given
    this.ownId = given?.id
  }

  get id(): string {
    this.ownId ??= makeRunId()
    return this.ownId
  }

  takeOriginAsId(): void {
    this.ownId = this.origin
  }

  get origin(): string {
    const { given } = this
    // A random id is unique by itself.
    this.ownOrigin ??= given?.keptOrigin?.() ?? given?.origin ?? (given?.id === undefined ? this.id : originOf(this.id))
    return this.ownOrigin
  }

  get format(): RunFormat {
    return this.given?.format ?? presentFormat
  }

  get generations(): Generations {
    this.ownGenerations ??= this.run.journal?.parts.generations ?? new Generations()
    return this.ownGenerations
  }

  /** Forgets the generations of the last visit. */
  enter(): void {
    this.ownGenerations = undefined
  }

  generationOf(named: Named | undefined, frame: Frame | undefined): Generation | undefined {
    const call = frame?.call?.name
    if (call !== undefined) {
      const number = Math.max(this.generations.numberOfCall(call), this.run.signals.carried.get(call) ?? 1)
      return { state: 1, call, number }
    }
    // Most visits have undone nothing, and need no `Generations`.
    if (this.ownGenerations === undefined && this.run.journal?.parts.generations === undefined)
      return named && { state: 1, branch: named, number: 1 }
    return this.generations.now(named, guardStartOf(frame))
  }

  keyOf(named: Named | undefined, frame: Frame | undefined): string {
    const { journal, seq } = this.run
    // Most work belongs to a state in memory, and nothing was undone there.
    if (named === undefined && frame?.call === undefined && this.ownGenerations === undefined && journal === undefined)
      return `${this.origin}/${seq}`
    return this.keyAt(seq, this.generationOf(named, frame))
  }

  keyFor(use: KeyUse, named: Named | undefined, frame: Frame | undefined): () => string {
    const { seq, signals } = this.run
    const generation = this.generationOf(named, frame)
    let key: string | undefined
    return () => {
      if (key !== undefined) return key
      if (use === "catch") signals.carried.set(carriedUse(seq, useName(use, generation)), generation?.number ?? 1)
      else signals.carried.set(carriedUse(seq, useName("input")), fingerprintOf(use.input))
      key = this.keyAt(seq, generation)
      return key
    }
  }

  originFor(input: unknown, generation: Generation | undefined): (() => string | undefined) | undefined {
    const { journal, seq } = this.run
    if (journal === undefined) return undefined
    return () => {
      const fingerprint = fingerprintOf(input)
      this.run.signals.carried.set(carriedUse(seq, useName("call", generation)), fingerprint)
      return journal.earlier?.originAt(seq, generation, fingerprint)
    }
  }

  keyAt(seq: number, generation: Generation | undefined): string {
    return this.run.journal?.earlier?.keyAt(seq, generation) ?? this.format.workKey(this.origin, seq, generation)
  }

  keyOfUnfinished(seq: number, generation: Generation = first): string {
    const key = this.keyAt(seq, generation)
    if (seq !== this.run.seq || generation.call !== undefined || generation.branch !== undefined) return key
    const { firstCall } = this.run.signals.waitNotes
    return firstCall?.hasStayed && firstCall.life === generation.state ? `${key}/waiting` : key
  }

  calleeIdOf(generation: Generation = first): string {
    const { journal, seq } = this.run
    return journal?.parts.calleeIdOf(generation) ?? calleeIdOf(this.origin, seq, generation)
  }

  end(generation: Generation): boolean {
    const { call, number } = generation
    if (call !== undefined && isCallOfSignal(call)) this.run.signals.carried.set(call, number + 1)
    return this.generations.end(generation)
  }

  endGeneration(generation: Generation = first, cause: Cause.Cause<unknown>): Effect.Effect<void> | undefined {
    return this.generations.end(generation) ? this.run.undoing([], [generation], cause) : undefined
  }

  addFinalCall(id: string): void {
    this.finalCalls ??= new FinalCalls()
    const replaced = this.finalCalls.add(id)
    if (replaced === undefined) return
    this.run.journal?.finality.called(id, replaced)
    this.given?.madeFinal?.()
  }

  failGeneration(generation: Generation = first): void {
    if (this.generations.end(generation)) this.run.journal?.parts.failed(generation)
  }
}
