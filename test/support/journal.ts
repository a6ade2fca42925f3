/**
 * Tracks the steps that a run completes and undoes, and detects mistakes in the rollback. Despite its name, this is not
 * a durable journal.
 */
import { Effect } from "effect"

/** Records each step as it is completed or undone. */
export class Journal {
  /** The steps that are completed and not undone, in the order of their completion. */
  private readonly kept: Array<string> = []
  private readonly done = new Set<string>()
  /** The mistakes found so far. */
  readonly problems: Array<string> = []
  private readonly inOrder: (step: string) => boolean

  /** `inOrder` says which steps are undone strictly in reverse order of their completion. */
  constructor(inOrder: (step: string) => boolean) {
    this.inOrder = inOrder
  }

  /** How many steps were completed. */
  get size(): number {
    return this.done.size
  }

  /** Records a completed step under a unique name, and returns the result of calling `make` with that name. */
  complete<A>(what: string, make: (step: string) => A): A {
    const step = `${what} ${this.done.size + 1}`
    this.done.add(step)
    this.kept.push(step)
    return make(step)
  }

  /** Returns a compensation that undoes the named step. */
  undo(step: unknown): Effect.Effect<void> {
    return Effect.sync(() => {
      const name = String(step)
      const at = this.kept.indexOf(name)
      if (at === -1) this.problems.push(`${name} was undone, and was ${this.done.has(name) ? "already" : "never done"}`)
      else this.kept.splice(at, 1)
      const later = this.kept.slice(Math.max(0, at)).filter(this.inOrder)
      if (this.inOrder(name) && later.length > 0) this.problems.push(`${name} was undone before ${later.join(", ")}`)
    })
  }

  /** Checks that a step whose result the run continues with has not been undone. */
  goesOn(step: unknown): void {
    const name = String(step)
    if (this.done.has(name) && !this.kept.includes(name)) this.problems.push(`goes on with ${name}, which is undone`)
  }

  /** Checks, once the run is idle, that repeated steps have been undone except for one of each kind. */
  rests(): void {
    const kinds = this.kept.map((name) => name.split(" ")[0])
    if (new Set(kinds).size !== kinds.length) this.problems.push(`keeps too much: ${this.kept.join(", ")}`)
  }

  /** Checks, once the run has ended without success, that every step has been undone. */
  isOver(): void {
    if (this.kept.length > 0) this.problems.push(`never undone: ${this.kept.join(", ")}`)
  }
}
