/** The store and `emit` copy a value at the call, and nothing that user code holds can change the store. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Effect, Exit, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { z } from "zod"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"
import { untyped } from "../../../support/loose.ts"
import { passing } from "../../../support/processes.ts"

const Line = z.object({ n: z.int() })

/** Its state is invisible, except to its schema. */
class Counter {
  #count: number
  constructor(count: number) {
    this.#count = count
  }
  add() {
    return ++this.#count
  }
  get count() {
    return this.#count
  }
}

const Parts = Schema.Struct({
  at: Schema.Date,
  seen: Schema.ReadonlySet(Schema.Int),
  totals: Schema.ReadonlyMap(Schema.String, Schema.Int),
  bytes: Schema.Uint8Array
})

const partsOf = (n: number) => ({
  at: new Date(n),
  seen: new Set([n]),
  totals: new Map([["sum", n]]),
  bytes: Uint8Array.of(n)
})

const setParts = <A>(parts: A, n: number) => {
  const { at, bytes, seen, totals } = untyped<ReturnType<typeof partsOf>>(parts)
  at.setTime(n)
  seen.clear()
  seen.add(n)
  totals.set("sum", n)
  bytes[0] = n
  return parts
}

const CounterJson = z.codec(z.int(), z.instanceof(Counter), {
  decode: (count) => new Counter(count),
  encode: ({ count }) => count
})

const defineImport = (isDurable: boolean) =>
  declare("Import", isDurable)
    .failure(Schema.Unknown)
    .event("Last", Line, { keep: true })
    .store(
      {
        lines: z.array(Line),
        last: Line,
        parts: Parts,
        rows: Schema.Array(Parts),
        counters: z.array(z.object({ counter: CounterJson })),
        form: z.object({ name: z.string().min(1), email: z.email() })
      },
      { lines: [], form: { name: "", email: "" } }
    )
    .state("Read", z.void(), ["Done"])
    .exit("Done")
    .start("Read")

type Context = Workflow.Context<ReturnType<typeof defineImport>, "Read">

describe.each(["memory", "a journal"])("frozen values (runs are kept in: %s)", (where) => {
  const Import = defineImport(where !== "memory")
  const runWith = (Read: (context: Context) => unknown) => {
    const workflow = Import.implement({ Read: untyped<(context: Context) => ReturnType<Context["to"]["Done"]>>(Read) })
    const layer =
      where === "memory" ? inMemoryLayer(workflow) : Layer.provide(Durable.layer(workflow), MemoryJournal.layer)
    return Effect.flatMap(Import.fork(), (run) => Effect.delay(run.snapshot, "1 minute")).pipe(
      Effect.provide(layer),
      passing
    )
  }

  const callWithOneObject = ({ emit, store }: Context) => {
    const line = { n: 1 }
    const calls = [store.append("lines", line), store.set("last", line), emit.Last(line)]
    line.n = 2
    calls.push(store.append("lines", line))
    line.n = 3
    return calls
  }
  const plain = (context: Context) => callWithOneObject(context) && context.to.Done()
  const async = async (context: Context) => plain(context)

  it.effect.each(
    Object.entries({
      plain,
      async,
      wrapped: (context: Context) => async(context),
      Effect: (context: Context) => Effect.as(Effect.all(callWithOneObject(context)), context.to.Done()),
      *generator(context: Context) {
        for (const call of callWithOneObject(context)) yield* call
        return context.to.Done()
      }
    })
  )("a call stores the value that it was given at the time (kind of function: %s)", ([, Read]) =>
    Effect.map(runWith(Read), (run) =>
      expect(run).toMatchObject({
        status: "done",
        store: { lines: [{ n: 1 }, { n: 2 }], last: { n: 1 } },
        events: { Last: { n: 1 } }
      })
    )
  )

  it.effect("a top-level list can be sorted and pushed to, which counts only if it is written back", () =>
    Effect.gen(function* () {
      const run = yield* runWith(async ({ store, to }) => {
        const lines = await store.get("lines")
        lines.push({ n: 2 }, { n: 5 })
        await store.set("lines", lines)
        lines.length = 0
        const updated = await store.update("lines", (lines) => lines.reverse())
        updated.pop()
        const [lowest] = (await store.get("lines")).sort((a, b) => a.n - b.n)
        await store.append("lines", { n: 1 })
        await store.update("lines", (lines) => lines.filter((line) => line !== lowest))
        return to.Done()
      })
      expect([run.status, run.store.lines]).toEqual(["done", [{ n: 5 }, { n: 1 }]])
    })
  )

  it.effect("a change of a Date, Map, Set or byte array counts only if it is written back", () =>
    Effect.gen(function* () {
      const seen: Array<unknown> = []
      const run = yield* runWith(async ({ store, to }) => {
        const given = partsOf(1)
        await Promise.all([store.set("parts", given), store.append("rows", given)])
        for (const parts of [given, await store.get("parts"), ...(await store.get("rows"))]) setParts(parts, 2)
        seen.push(structuredClone([await store.get("parts"), ...(await store.get("rows"))]))
        await store.update("parts", (parts) => setParts(parts, 3))
        const rows = await store.update("rows", (rows) => rows.map((row) => setParts(row, 3)))
        setParts(rows[0], 4)
        return to.Done()
      })
      expect(seen).toEqual([[partsOf(1), partsOf(1)]])
      expect([run.store.parts, run.store.rows]).toEqual([partsOf(3), [partsOf(3)]])
    })
  )

  it.effect("a function can complete a value in two calls, although its schema rejects the first", () =>
    Effect.gen(function* () {
      const run = yield* runWith(async ({ store, to }) => {
        await store.update("form", (form) => ({ ...form, name: "Ada" }))
        await store.update("form", (form) => ({ ...form, email: "ada@example.com" }))
        return to.Done()
      })
      expect([run.status, run.store.form]).toEqual(["done", { name: "Ada", email: "ada@example.com" }])
    })
  )

  if (where !== "memory")
    it.effect("a change of an instance's private state counts only if it is written back", () =>
      Effect.gen(function* () {
        const run = yield* runWith(async ({ store, to }) => {
          await store.append("counters", { counter: new Counter(0) })
          for (const { counter } of await store.get("counters")) counter.add()
          await store.update("counters", (rows) => rows.filter(({ counter }) => counter.add() > 0))
          return to.Done()
        })
        expect(run.store.counters?.map(({ counter }) => counter.count)).toEqual([1])
      })
    )

  it.effect.each<[string, (context: never) => unknown]>([
    ["async", async ({ store }: { store: { clear: unknown } }) => await store.clear],
    ["plain", (context: { store: { clear: unknown } }) => [context][0]!.store.clear],
    [
      "generator",
      function* ({ store }: { store: { clear: Effect.Effect<void> } }) {
        yield* store.clear
      }
    ]
  ])("`store.clear` stops the run, and names its replacement (kind of function: %s)", ([, Read]) =>
    Effect.map(runWith(untyped(Read)), ({ reason, status }) => {
      expect(status).toBe(where === "memory" ? "failed" : "blocked")
      expect(reason).toContain("`store.clear` was removed: call `store.remove(key)` for each key")
    })
  )
})

describe("a value with shared objects, in memory", () => {
  class Plan extends Workflow.define("Plan")
    .store({ plan: Schema.Unknown })
    .state("Save", Workflow.type<unknown>(), ["Done"])
    .exit("Done", Schema.Unknown)
    .start("Save") {}
  const plan = Plan.implement({
    Save: async ({ payload, store, to }) => {
      await store.set("plan", payload)
      return to.Done(await store.get("plan"))
    }
  })

  it.effect("an object that is reached in many ways is not copied for each of them", () => {
    let halves: ReadonlyArray<unknown> = []
    for (let level = 0; level < 60; level++) halves = [halves, halves]
    return Effect.map(plan.run(halves), ({ payload }) => expect(payload).toHaveLength(2))
  })

  it.effect("a value that contains itself is a defect that names `Workflow.type`", () => {
    const task: { next?: unknown } = {}
    task.next = task
    return Effect.map(Effect.exit(plan.run(task)), (exit) => {
      expect(Exit.hasDies(exit)).toBe(true)
      expect(Exit.isFailure(exit) && Cause.pretty(exit.cause)).toContain("Declare its key with `Workflow.type`")
    })
  })
})
