/** A process that cannot read a run leaves it to one that can, and otherwise goes on claiming runs. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import { type MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { manyOwners } from "../../simulator/world/manyOwners.ts"
import { boot, play } from "../../support/business.ts"
import { NewParcel, OldParcel, releases, reportingUnblocks, workerOf } from "./addedState.ts"

/** Returns a factory for the journals of processes that compete for runs and notify each other, as in PostgreSQL. */
const clusterOf = (memory: MemoryDatabase) => {
  const open = manyOwners(make(memory))
  const listeners = new Map<object, (blocked?: number) => void>()
  return (claimMillis: number) =>
    Layer.sync(Durable.Journal, () => {
      const journal = open()
      const notifying = <A, E>(writing: Effect.Effect<A, E>, blocked?: number) =>
        Effect.tap(writing, () =>
          Effect.sync(() => {
            for (const [owner, changed] of listeners) if (owner !== journal) changed(blocked)
          })
        )
      return {
        ...journal,
        own: (changed, lost) => {
          listeners.set(journal, changed)
          return journal.own(changed, lost)
        },
        take: (...args) => Effect.delay(journal.take(...args), claimMillis),
        create: (run) => notifying(journal.create(run)),
        send: (...args) => notifying(journal.send(...args)),
        revise: (...args) => notifying(journal.revise(...args)),
        commit: (change) =>
          notifying(journal.commit(change), change.standing?.status === "blocked" ? change.run : undefined)
      }
    })
}

const statusOf = (id: string) => Effect.map(Durable.get(NewParcel, id), ({ status }) => status)
const start = (id: string) => Durable.start(NewParcel, undefined, { id })
const go = (id: string) => Durable.signal(NewParcel, id, { signal: "Go" })
const client = Durable.client(NewParcel)

it.live.each([1, 4])("runs in a new state continue beside %i old processes that claim runs sooner", (oldCount) =>
  play(function* ({ memory }) {
    const journalAt = clusterOf(memory)
    const withClient = Effect.provide(Layer.provide(client, journalAt(0)))
    const ids = ["a", "b", "c"]
    let unblocks = 0
    const countingUnblocks = reportingUnblocks(() => unblocks++)
    yield* boot(workerOf("new", Layer.provide(countingUnblocks, journalAt(5))))
    yield* withClient(Effect.forEach(ids, start))
    yield* Effect.sleep("10 seconds")
    for (let n = 0; n < oldCount; n++) yield* boot(workerOf("old", journalAt(1)))

    for (const id of ids) {
      yield* Effect.delay(withClient(go(id)), "10 seconds")
      expect(yield* Effect.delay(withClient(statusOf(id)), 500)).toBe("done")
    }
    expect(unblocks).toBeGreaterThan(0)
    // Each old process blocks each run three times when its start wakes the run, and once more for the signal.
    expect(unblocks).toBeLessThanOrEqual(4 * oldCount * ids.length)
  })
)

it.live("the old process claims runs again a second after it has left one to the new process", () =>
  play(function* ({ memory }) {
    const journalAt = clusterOf(memory)
    const withClient = Effect.provide(Layer.provide(client, journalAt(0)))
    const stopNew = yield* boot(workerOf("new", journalAt(5)))
    yield* withClient(start("packed"))
    yield* Effect.delay(boot(workerOf("old", journalAt(1))), "10 seconds")
    yield* Effect.delay(withClient(go("packed")), "10 seconds")
    yield* Effect.delay(stopNew, 100)

    yield* withClient(Effect.andThen(start("next"), go("next")))
    const statuses = withClient(Effect.forEach(["packed", "next"], statusOf))
    expect(yield* Effect.delay(statuses, 1000)).toEqual(["done", "done"])
  })
)

it.live.each([
  ["its own process", 5],
  ["another process", 1]
] as const)("after a rollback, retries of an unreadable run from %s delay no other run", ([operator, retries]) =>
  play(function* ({ memory }) {
    const withClient = Effect.provide(client)
    const stopNew = yield* boot(releases.new)
    yield* withClient(start("packed"))
    yield* Effect.delay(stopNew, "1 second")
    yield* boot(releases.old)
    yield* withClient(start("healthy"))
    yield* Effect.delay(withClient(go("packed")), "1 second")

    const oldClient = Durable.client(OldParcel)
    const otherJournal = Layer.succeed(Durable.Journal, make(memory))
    const asOperator = Effect.provide(
      operator === "its own process" ? oldClient : Layer.provide(oldClient, otherJournal)
    )
    for (let n = 0; n < retries; n++) yield* Effect.delay(asOperator(Durable.retry(OldParcel, "packed")), 1)
    yield* Effect.delay(withClient(go("healthy")), 1)
    const statuses = withClient(Effect.forEach(["packed", "healthy"], statusOf))
    expect(yield* Effect.delay(statuses, 1)).toEqual(["blocked", "done"])
  })
)
