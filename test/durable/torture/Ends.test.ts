/** The torture's check must excuse exactly the repeats that a lost run explains. Lives 0 and 1 belong to one process. */
import { expect, it } from "@effect/vitest"
import { Effect, Fiber } from "effect"
import { TestClock } from "effect/testing"
import { Ends, type NumberedEntry } from "./Ends.ts"
import type { Eviction } from "./evictions.ts"
import { type Event, Ledger, work } from "./ledger.ts"
import { nameOf } from "./storage.ts"

const doneIn = (life: number, at: number): NumberedEntry => ({
  kind: "done",
  run: "r",
  key: "r/0",
  what: "pack",
  life,
  time: at,
  at
})

const evictedAt = (time: number): Eviction => ({ name: nameOf(0), remover: nameOf(1), time, isLast: true })

it.each<[string, number, ReadonlyArray<Event>, ReadonlyArray<Eviction>, boolean]>([
  ["nothing has happened", 1000, [], [], false],
  ["the first process was only struck", 1000, [{ kind: "struck", life: 0 }], [], false],
  ["the first process was killed before it", 1000, [{ kind: "killed", life: 0 }], [], true],
  ["the first process has learned that it lost its runs", 1000, [{ kind: "lost", life: 0 }], [], true],
  ["the first process was declared dead before it, and never found out", 1000, [], [evictedAt(15)], true],
  ["the first process was declared dead only later", 1000, [], [evictedAt(25)], false],
  ["it is in the same life, which was lost later", 0, [{ kind: "lost", life: 0 }], [], false]
])("a repeat is judged correctly if %s", (_, life, events, evictions, isExcused) => {
  const entries = [doneIn(0, 10), doneIn(life, 20)]
  expect(new Ends(events, evictions).unexplained(entries, entries[1]).length === 0).toBe(isExcused)
})

it.effect("work that outlives the loss of its run belongs to the life in which it began", () =>
  Effect.gen(function* () {
    let life = 0
    const written: Array<number> = []
    const ledger = Ledger.of({ life: () => life, write: (_, of = life) => void written.push(of) })
    const packing = Effect.provideService(work({ id: "r", idempotencyKey: "r/0" }, "pack", "2 seconds"), Ledger, ledger)
    const fiber = yield* Effect.forkChild(packing, { startImmediately: true })
    life++
    yield* TestClock.adjust("2 seconds")
    expect([yield* Fiber.join(fiber), written]).toEqual([0, [0]])
  })
)
