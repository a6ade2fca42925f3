/** Processes that work on durable runs, one after the other: when one dies, the next goes on with what it has written. */
import { Effect, type Layer, type Scope } from "effect"
import { TestClock } from "effect/testing"
import type { MemoryDatabase } from "../../src/durable/backends/memory/MemoryJournal.ts"
import type { Journal } from "../../src/durable/journal/Journal.ts"
import { superviseProcess as keepProcessUp } from "../../src/testing/processes.ts"
import type { WriteBoundary } from "../../src/testing/SimulatedProcess.ts"

/** What runs have done: all that a process had done since it last wrote something is forgotten with it, for it is done again. */
export class Deeds implements Witness {
  private done: Array<string> = []
  private kept = 0

  add(what: string): void {
    this.done.push(what)
  }

  /** How often something was done. */
  count(what: string): number {
    return this.done.filter((done) => done === what).length
  }

  /** Gives all that was done, and begins anew. */
  takeAll(): ReadonlyArray<string> {
    const { done } = this
    this.done = []
    this.kept = 0
    return done
  }

  written(): void {
    this.kept = this.done.length
  }

  forget(): void {
    this.done.length = this.kept
  }
}

/** Is told what of the work of runs is written, and what is lost when a process dies. */
export interface Witness {
  written(): void
  forget(): void
}

/** Says at each boundary whether the process dies there. */
export type DiesAt = (boundary: WriteBoundary) => boolean

/** So often processes die at most: where every attempt of many has something written, none would ever be the last. */
const mostDeaths = 50

/** Lets processes die at every boundary, once at each; or at some of them, by a pattern that repeats itself. */
export const everywhere = (pattern: ReadonlyArray<boolean> = [true]): DiesAt => {
  const seen = new Set<string>()
  let commits = 0
  let deaths = 0
  return ({ call, isWritten }) => {
    if (call === "commit" && isWritten) commits++
    const boundary = `${commits} ${call} ${isWritten}`
    const isNew = !seen.has(boundary)
    seen.add(boundary)
    return isNew && pattern[seen.size % pattern.length]! && deaths++ < mostDeaths
  }
}

/** Keeps a process up as long as the scope lasts; gives what kills the present one. */
export const keepUp = <A, E>(
  memory: MemoryDatabase,
  layer: Layer.Layer<A, E, Journal>,
  witness: Witness = new Deeds(),
  diesAt: DiesAt = () => false
): Effect.Effect<() => void, never, Scope.Scope> =>
  keepProcessUp({
    memory,
    layer,
    diesAt: (boundary) => {
      if (boundary.call === "commit" && boundary.isWritten) witness.written()
      return diesAt(boundary)
    },
    died: () => witness.forget()
  })

/** A test clock that waits for everything that can go on, however busy the machine is. */
export const patientClock = TestClock.layer({ warningDelay: "1 hour" })

/** What comes of an Effect within two months. It dies otherwise, so that no test passes by hanging before its assertions. */
export const passing = <A, E, R>(effect: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> =>
  Effect.gen(function* () {
    // What begins by sleeping, the clock waits for until it can go on no more.
    const fiber = yield* Effect.forkChild(Effect.delay(Effect.scoped(effect), 1))
    yield* TestClock.adjust("60 days")
    return yield* fiber.pollUnsafe() ?? Effect.die(new Error("The scenario has not ended within two months"))
  }).pipe(Effect.provide(patientClock))
