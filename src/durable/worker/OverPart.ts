/** The part `over` of the present visit of a run: the work that was undone, or is about to be, and the generations that have ended. */
import { Cause } from "effect"
import type { Run } from "../../core/engine/model.ts"
import { type Generation, Generations } from "../../core/engine/run/idempotencyKeys.ts"
import type { Change, Over, Part, PartKey } from "../journal/Journal.ts"
import type { Host } from "./Host.ts"

type Written = Pick<Change, "parts" | "settled">

/** Shared empty list: in most visits, no callee fails. */
const none: ReadonlyArray<never> = []

export class OverPart {
  private readonly host: Host
  private readonly run: Run
  private readonly newKey: () => PartKey
  /** The part as it is written; `undefined` while there is none. Its list of parts has only those that still have to be undone. */
  value: (Over & { readonly key: PartKey }) | undefined
  /** Generations whose callees have failed, until the failures are written. */
  private failures: ReadonlyArray<Generation> = none

  constructor(host: Host, run: Run, parts: ReadonlyArray<Part>, newKey: () => PartKey) {
    this.host = host
    this.run = run
    this.newKey = newKey
    this.value = readOver(parts)
  }

  clear(): void {
    this.value = undefined
    this.failures = none
  }

  get generations(): Generations | undefined {
    return this.value && new Generations(this.value.lives)
  }

  /** Replaces the part. Returns the change to write. */
  replace(now: Omit<Over, "lives">, ended: ReadonlyArray<Generation>): Written {
    const { run, value: before } = this
    const generations = new Generations(before?.lives)
    for (const generation of ended) generations.end(generation)
    const key = this.newKey()
    const value = { ...now, lives: generations.data } satisfies Over
    this.value = { ...value, key }
    const part: Part = { ...key, state: run.state, kind: "over", name: "", value: JSON.stringify(value), undo: false }
    return { parts: [part], settled: before && [before.key] }
  }

  undone(n: number): void {
    const { value } = this
    if (value !== undefined) this.value = { ...value, parts: value.parts.filter((part) => part !== n) }
  }

  failed(ended: ReadonlyArray<Generation>): void {
    this.failures = [...this.failures, ...ended]
  }

  /** Returns the changes for generations whose callees have failed. They are written as soon as the visit waits or ends. */
  takeFailed(): Written {
    const { failures, host, run, value } = this
    if (failures.length === 0) return {}
    this.failures = none
    const now = value ?? { parts: [], from: run.seq, cause: host.code.codecs.cause.encode(Cause.empty) }
    return this.replace({ parts: now.parts, from: now.from, undone: value?.undone, cause: now.cause }, failures)
  }
}

const readOver = (parts: ReadonlyArray<Part>): OverPart["value"] => {
  const part = parts.find(({ kind }) => kind === "over")
  if (part === undefined) return undefined
  const over: Over = JSON.parse(part.value)
  const left = parts.filter(({ n, undo }) => undo && over.parts.includes(n)).map(({ n }) => n)
  return { ...over, parts: left, key: { seq: part.seq, n: part.n } }
}
