/**
 * Simulates a sequence of processes that execute durable runs. When one crashes, the next continues from the journal.
 */
import { Effect, type Layer, type Scope } from "effect"
import { TestClock } from "effect/testing"
import type { MemoryDatabase } from "../../src/durable/backends/memory/MemoryJournal.ts"
import type { Journal } from "../../src/durable/journal/Journal.ts"
import { superviseProcess as keepProcessUp } from "../../src/testing/processes.ts"
import type { WriteBoundary } from "../../src/testing/SimulatedProcess.ts"

/**
 * A log of the actions of runs. A crash discards the actions since the last commit, because the next process repeats
 * them.
 */
export class Deeds implements Witness {
  private done: Array<string> = []
  private kept = 0

  add(what: string): void {
    this.done.push(what)
  }

  /** Returns how often an action was logged. */
  count(what: string): number {
    return this.done.filter((done) => done === what).length
  }

  /** Returns all logged actions, and clears the log. */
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

/** Is notified when work is committed to the journal, and when a crash loses uncommitted work. */
export interface Witness {
  written(): void
  forget(): void
}

/** Decides whether the process crashes at a given point before or after a journal write. */
export type DiesAt = (boundary: WriteBoundary) => boolean

/** Limits the number of crashes. Otherwise a run that writes on each of many attempts would never finish. */
const maxCrashes = 50

/** Crashes the process once at every write boundary, or only at the boundaries that the repeating `pattern` selects. */
export const everywhere = (pattern: ReadonlyArray<boolean> = [true]): DiesAt => {
  const seen = new Set<string>()
  let commits = 0
  let deaths = 0
  return ({ call, isWritten }) => {
    if (call === "commit" && isWritten) commits++
    const boundary = `${commits} ${call} ${isWritten}`
    const isNew = !seen.has(boundary)
    seen.add(boundary)
    return isNew && pattern[seen.size % pattern.length]! && deaths++ < maxCrashes
  }
}

/** Restarts the process after each crash until the scope closes. Returns a function that kills the current process. */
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

/** A test clock that waits for every runnable fiber before advancing, however busy the machine is. */
export const patientClock = TestClock.layer({ warningDelay: "1 hour" })

/**
 * Runs an Effect for 60 days of virtual time. Dies if it has not ended by then, so that no test passes by hanging
 * before its assertions.
 */
export const passing = <A, E, R>(effect: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> =>
  Effect.gen(function* () {
    // The test clock only waits for fibers that it has woken, so the Effect starts with a short sleep.
    const fiber = yield* Effect.forkChild(Effect.delay(Effect.scoped(effect), 1))
    yield* TestClock.adjust("60 days")
    return yield* fiber.pollUnsafe() ?? Effect.die(new Error("The scenario has not ended within two months"))
  }).pipe(Effect.provide(patientClock))
