/**
 * Wraps a journal that allows only one owner at a time, so that several processes can own runs concurrently, as they
 * can with PostgreSQL.
 */
import { Clock, Effect, Exit, Scope } from "effect"
import type { Change, LoadedRun } from "../../../src/durable/journal/Journal.ts"
import { hasProgressRows } from "../../../src/durable/journal/progressRows.ts"
import { isExecuting } from "../../../src/durable/journal/runStatus.ts"
import type { Journal } from "./Storage.ts"

/** Returns a factory for per-process journals. The real journal sees all the processes as a single owner. */
export const manyOwners = (real: Journal): (() => Journal) => {
  /** A token for each current owner, which changes whenever the process rejoins. */
  const owners = new Map<Journal, symbol>()
  const holders = new Map<number, Journal>()
  /** For each run, the number of recoveries that the real journal does not know about. */
  const recoveries = new Map<number, number>()
  let ownership = Scope.makeUnsafe()

  const withRecoveries = (runs: ReadonlyArray<LoadedRun>) =>
    runs.map((run) => ({ ...run, recoveries: run.recoveries + (recoveries.get(run.key) ?? 0) }))

  /** Follows the rules of `LoadedRun.recoveries`. */
  const onWritten = (change: Change): void => {
    const { next, run, standing } = change
    const isLeft = standing !== undefined && !isExecuting(standing)
    if (isLeft) holders.delete(run)
    if ((isLeft && standing.status !== "blocked") || next !== undefined || hasProgressRows(change))
      recoveries.delete(run)
  }

  const join = (process: Journal) =>
    Effect.suspend(() => {
      if (owners.set(process, Symbol()).size > 1) return Effect.void
      ownership = Scope.makeUnsafe()
      return Scope.provide(
        real.own(() => {}),
        ownership
      )
    })

  const leave = (process: Journal) =>
    Effect.gen(function* () {
      const runs = [...holders].flatMap(([run, holder]) => (holder === process ? [run] : []))
      for (const run of runs) holders.delete(run)
      owners.delete(process)
      if (owners.size === 0) return yield* Scope.close(ownership, Exit.void)
      for (const run of runs) recoveries.set(run, (recoveries.get(run) ?? 0) + 1)
      yield* Effect.orDie(real.putOff(runs, yield* Clock.currentTimeMillis))
    })

  return () => {
    const holds = (run: number) => holders.get(run) === process
    const process: Journal = {
      ...real,
      own: () => Effect.acquireRelease(join(process), () => leave(process)),
      create: (run) =>
        Effect.flatMap(real.create(run), (created) => {
          if (created.isHeld && !owners.has(process))
            return Effect.as(real.putOff([created.key], run.startedAt), { ...created, isHeld: false })
          if (created.isHeld) holders.set(created.key, process)
          return Effect.succeed(created)
        }),
      take: (served, now, limit, known) =>
        Effect.gen(function* () {
          const runs = owners.has(process) ? yield* real.take(served, now, limit, known) : []
          for (const { key } of runs) holders.set(key, process)
          return withRecoveries(runs)
        }),
      list: (...args) => Effect.map(real.list(...args), withRecoveries),
      revise: (change, from) =>
        Effect.tap(real.revise(change, from), (isWritten) => Effect.sync(() => isWritten && onWritten(change))),
      commit: (change) => {
        // A write that is retried after the process has rejoined must report `Lost`, even if the process has claimed
        // the run again.
        const membership = owners.get(process)
        return Effect.gen(function* () {
          const result = holds(change.run) && owners.get(process) === membership ? yield* real.commit(change) : "Lost"
          if (result !== "Lost" && result !== "Told") onWritten(change)
          return result
        })
      },
      putOff: (runs, until) =>
        Effect.gen(function* () {
          const own = runs.filter(holds)
          yield* real.putOff(own, until)
          for (const run of own) holders.delete(run)
        }),
      messagesSince: (n) => Effect.map(real.messagesSince(n), (messages) => messages.filter(({ run }) => holds(run)))
    }
    return process
  }
}
