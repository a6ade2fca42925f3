/** Lets several processes own runs at once in a journal that has one owner at a time, as they do in PostgreSQL. */
import { Clock, Effect, Exit, Scope } from "effect"
import type { Journal } from "./storages.ts"

/** Returns a function that makes the journal of one process. The real journal takes all of them for one. */
export const manyOwners = (real: Journal): (() => Journal) => {
  /** The present membership of each owner. */
  const owners = new Map<Journal, symbol>()
  const holders = new Map<number, Journal>()
  /** Recoveries that the real journal has not counted, by run. */
  const recoveries = new Map<number, number>()
  let ownership = Scope.makeUnsafe()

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
          return runs.map((run) => ({ ...run, recoveries: run.recoveries + (recoveries.get(run.key) ?? 0) }))
        }),
      commit: (change) => {
        // A write that is repeated after the process has joined again is lost, even if the process has taken the run again.
        const membership = owners.get(process)
        return Effect.gen(function* () {
          const { next, parts = [], run, settled = [], standing } = change
          const result = holds(run) && owners.get(process) === membership ? yield* real.commit(change) : "Lost"
          if (result === "Lost" || result === "Told") return result
          const isLeft =
            standing !== undefined &&
            (standing.wakeAt !== undefined || !["running", "undoing"].includes(standing.status))
          if (isLeft) holders.delete(run)
          if (isLeft || next !== undefined || parts.length + settled.length > 0) recoveries.delete(run)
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
    Object.assign(process.commit, real.commit)
    return process
  }
}
