/** In an outage, every item fails into its catch. That must stay cheap, and each catch must keep its key. */
import { describe, expect, it } from "@effect/vitest"
import { Array, Effect, Layer, type Scope } from "effect"
import * as Durable from "sluice/durable"
import { make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { encodedJournal } from "../../../../src/durable/journal/encodedJournal.ts"
import { boot, play } from "../../../support/business.ts"
import { keepUp } from "../../../support/processes.ts"
import { billingOf, chargeCounts, childForms, forms, letterKeyCounts, type Outage, untilLetter } from "./outage.ts"

/** Returns the changes that billing `count` customers writes. */
const changesOf = (outage: Outage, count: number) =>
  Effect.gen(function* () {
    const changes: Array<string> = []
    yield* play(function* ({ bank }) {
      const real = yield* Durable.Journal
      const commit: typeof real.commit = (change) => {
        changes.push(JSON.stringify(change))
        return real.commit(change)
      }
      const { bill, workers } = billingOf(bank, outage)
      const journal = Layer.succeed(Durable.Journal, { ...real, commit })
      yield* boot(Layer.provide(workers, journal))
      expect((yield* Effect.provide(bill(count), journal)).status).toBe("done")
    })
    return changes
  })

describe("the bytes that failures write", () => {
  it.live.each([
    ...childForms.map((form) => ({ form, millis: 0 })),
    // The parent is idle for long enough to save its progress.
    { form: "children", millis: 20_000 } as const
  ])("grow with the number of children, and no faster ($form, failing after $millis ms)", (outage) =>
    Effect.gen(function* () {
      const few = yield* changesOf({ ...outage, concurrency: 4 }, 12)
      const many = yield* changesOf({ ...outage, concurrency: 4 }, 120)
      expect(many.join().length).toBeLessThan(11 * few.join().length)
    })
  )

  it.live("are shared by the items that fail at about the same time, once the checkpoint is long", () =>
    Effect.gen(function* () {
      const changes = yield* changesOf({ form: "undo and throw", concurrency: 10 }, 150)
      const late = changes.filter((change) => change.includes("work 1 60"))
      expect(late.length).toBeGreaterThan(0)
      expect(late.length).toBeLessThanOrEqual(10)
    })
  )
})

describe.each(forms)("with more failures than a checkpoint holds (%s)", (form) => {
  const [count, payloadLimit] = [24, 2000]
  const charges = Array.replicate(1, count)

  it.live.each(["crash", "shutdown"])("each catch keeps its key after a %s, and the rows are deleted", (stop) =>
    play(function* ({ bank, memory }) {
      const { bill, workers } = billingOf(bank, { form, payloadLimit, counts: form === "stored children" })
      const rows = () => [...memory.runs.values()].flatMap(({ parts }) => parts.inVisit(0)).filter(isFailureRow)
      const seen: Array<number> = []
      const interrupt = (restart: Effect.Effect<unknown, unknown, Durable.Journal | Scope.Scope>) =>
        Effect.all([untilLetter(bank, count - 2), Effect.sync(() => seen.push(rows().length)), restart])
      const restart =
        stop === "crash"
          ? Effect.sync(yield* keepUp(memory, workers))
          : Effect.andThen(yield* boot(workers), boot(workers))
      yield* Effect.forkScoped(interrupt(restart))
      const { status, store } = yield* bill(count)
      expect([status, bank.timesOf(`letter ${count - 2}`).length]).toEqual(["done", 2])
      expect([letterKeyCounts(bank, count), chargeCounts(bank, count)]).toEqual([Array.replicate(1, count), charges])
      expect(store.letters).toBe(form === "stored children" ? count : 0)

      expect([seen[0]! > 0, rows()]).toEqual([true, []])
    })
  )
})

describe.each([1400, 20_000])("`Durable.work` ends while catches wait for the journal (payloadLimit %i)", (limit) => {
  it.live.each([185, 215, 245, 305])("each charge's store change counts once (timeout %i ms)", (timeout) =>
    play(function* ({ bank }) {
      const real = yield* Durable.Journal
      const commit: typeof real.commit = (change) => Effect.delay(real.commit(change), 20)
      const slowJournal = Layer.succeed(Durable.Journal, { ...real, commit })
      const outage = {
        form: "undo and throw",
        concurrency: 3,
        counts: true,
        countsCharges: true,
        payloadLimit: limit
      } as const
      const { bill, workers } = billingOf(bank, outage)
      const work = Effect.delay(Durable.work(Layer.provide(workers, slowJournal), { timeout }), 1)
      yield* Effect.forkScoped(Effect.andThen(work, boot(workers)))
      const { status, store } = yield* bill(12)
      expect([status, store]).toEqual(["done", { charges: 0, letters: 12 }])
    })
  )
})

const isFailureRow = ({ kind }: { readonly kind: string }): boolean => kind === "work"

it.live("the value of a child's catch is reused after a crash", () =>
  play(function* ({ bank, memory }) {
    const { bill, workers } = billingOf(bank, { form: "stored children" })
    yield* Effect.forkScoped(Effect.map(untilLetter(bank, 2), yield* keepUp(memory, workers)))
    expect((yield* bill(4)).status).toBe("done")
    expect([0, 1, 2, 3].map((item) => bank.timesOf(`letter ${item}`).length)).toEqual([1, 1, 2, 1])
  })
)

it.live("a journal's codec encodes the rows of failures, and a restart reads them", () =>
  play(function* ({ bank, memory }) {
    const codec = { encode: btoa, decode: atob }
    const journal = Layer.effect(
      Durable.Journal,
      Effect.map(Durable.Journal, (journal) => encodedJournal(journal, codec))
    )
    const { bill, workers } = billingOf(bank, { form: "undo and throw", payloadLimit: 2000 })
    const kill = yield* keepUp(memory, Layer.provide(workers, journal))
    const stored: Array<string> = []
    const inspect = () => stored.push(JSON.stringify([...memory.runs.values()].map(({ parts }) => parts.inVisit(0))))
    yield* Effect.forkScoped(Effect.all([untilLetter(bank, 22), Effect.sync(inspect), Effect.sync(kill)]))
    const { status } = yield* Effect.provideService(bill(24), Durable.Journal, encodedJournal(make(memory), codec))
    expect([status, letterKeyCounts(bank, 24)]).toEqual(["done", Array.replicate(1, 24)])
    expect([stored[0]!.includes('"work"'), stored[0]!.includes("Declined")]).toEqual([true, false])
  })
)

describe("after an operator's `retry`", () => {
  const [count, payloadLimit] = [24, 2000]

  it.live.each([
    ["an item whose failure was caught starts afresh", "undo and throw", 0, 2],
    ["a child whose failure was caught is not called again", "children", count, 1]
  ] as const)("%s", ([, form, rowCount, charges]) =>
    play(function* ({ bank, memory }) {
      const { bill, retry, workers } = billingOf(bank, { form, payloadLimit, joinFails: true })
      yield* boot(workers)
      expect((yield* bill(count)).status).toBe("blocked")
      const rows = [...memory.runs.values()].flatMap(({ parts }) => parts.inVisit(0)).filter(isFailureRow)
      expect(rows).toHaveLength(rowCount)
      yield* Effect.andThen(retry, Effect.sleep("1 minute"))
      expect(chargeCounts(bank, count)).toEqual(Array.replicate(charges, count))
    })
  )
})
