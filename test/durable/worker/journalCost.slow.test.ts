/**
 * Counts the calls that durable runs make to their journal. Waiting runs must make none, and the cost of a step or item
 * must not grow with the size of the run.
 */
import { assert, describe, it } from "@effect/vitest"
import { Array, Effect, Exit, Layer, Logger, Schema, Scope, Stream } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { vi } from "vitest"
import { Author } from "../../../src/core/engine/model/store/Author.ts"
import { StoreLog } from "../../../src/core/engine/model/store/StoreLog.ts"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { growingWork } from "../../support/growingWork.ts"
import { passing } from "../../support/processes.ts"

class Count extends Workflow.durable("Count", { timeout: Infinity })
  .signal("Go", Schema.Void)
  .state("Step", Schema.Int, ["Step", "Wait"])
  .state("Wait", Schema.Int, ["Done"])
  .exit("Done", Schema.Int)
  .start("Step") {}

/**
 * Sets up processes that share one in-memory journal. `takeAsked` returns and clears the list of journal calls, and
 * `steps` counts the executed steps.
 */
const setUp = () => {
  const memory = new MemoryDatabase()
  const calls: Array<string> = []
  let steps = 0
  const journal = Layer.sync(Durable.Journal, () => {
    const stamps = (runs: ReadonlyArray<number>) => Effect.succeed(new Map(runs.map((run) => [run, "as before"])))
    const journal = { ...make(memory), stamps }
    const recordingEntries = Object.entries(journal).map(([name, method]) => [
      name,
      typeof method !== "function"
        ? method
        : (...args: ReadonlyArray<unknown>) => {
            calls.push(name)
            return Reflect.apply(method, journal, args)
          }
    ])
    // The cast is sound because each wrapper has the signature of the method that it wraps.
    return Object.fromEntries(recordingEntries) as Durable.Journal
  })
  const count = Count.implement({
    Step: ({ payload, to }) => {
      steps++
      return payload === 0 ? to.Wait(0) : to.Step(payload - 1)
    },
    Wait: Count.wait("Wait", { Go: ({ payload, to }) => to.Done(payload) })
  })
  const live = Layer.fresh(Layer.provide(Durable.layer(count), journal))
  return { journal, memory, live, takeAsked: () => calls.splice(0), steps: () => steps }
}

/** Yields until a condition holds, without advancing the clock. */
const until = <E, R>(condition: Effect.Effect<boolean, E, R>) =>
  Effect.repeat(Effect.andThen(Effect.yieldNow, condition), { until: (condition) => condition, times: 100_000 }).pipe(
    Effect.map((condition) => assert.isTrue(condition))
  )

const waits = Effect.map(Durable.get(Count, "c"), ({ status }) => status === "waiting")

it.effect("a process makes no journal calls while all of its runs are waiting", () => {
  const { live, takeAsked } = setUp()
  return Effect.gen(function* () {
    yield* Effect.forEach(Array.range(1, 1000), () => Durable.start(Count, 0), { concurrency: "unbounded" })
    yield* until(Effect.map(Durable.counts(Count), ({ waiting }) => waiting === 1000))
    yield* TestClock.adjust("1 minute")
    takeAsked()
    yield* TestClock.adjust("10 minutes")
    assert.deepStrictEqual(takeAsked(), [])
  }).pipe(Effect.provide(live))
})

it.effect("watching runs with 500 calls to `Durable.follow` needs just one periodic journal query", () => {
  const { live, takeAsked } = setUp()
  return Effect.gen(function* () {
    for (const id of ["c", "d"]) yield* Durable.start(Count, 0, { id })
    yield* until(waits)
    for (let n = 0; n < 500; n++)
      yield* Effect.forkChild(Stream.runDrain(Durable.follow(Count, n % 2 === 0 ? "c" : "d")))
    yield* TestClock.adjust("1 minute")
    takeAsked()
    yield* TestClock.adjust("10 seconds")
    const calls = takeAsked()
    assert.deepStrictEqual(new Set(calls), new Set(["stamps"]))
    assert.isAtMost(calls.length, 20)
  }).pipe(Effect.provide(live))
})

it.effect.each([1, 2000])(
  "a run resumes without reading or repeating its earlier steps (number of earlier steps: %i)",
  (before) => {
    const { live, steps, takeAsked } = setUp()
    return Effect.gen(function* () {
      yield* Effect.gen(function* () {
        yield* Durable.start(Count, before - 1, { id: "c" })
        yield* until(waits)
      }).pipe(Effect.provide(live))
      takeAsked()
      yield* Effect.gen(function* () {
        yield* Count.signal("c", "Go")
        yield* TestClock.adjust("1 second")
        const stepwise = ["commit", "visits", "cellsAt", "toUndo"]
        assert.deepStrictEqual(
          takeAsked().filter((name) => stepwise.includes(name)),
          ["commit"]
        )
        assert.strictEqual((yield* Durable.get(Count, "c")).status, "done")
      }).pipe(Effect.provide(live))
      assert.strictEqual(steps(), before)
    })
  }
)

describe("many workflows in one process", () => {
  /**
   * Workflows whose runs first park until one signal arrives, and then stay in their process until a second signal
   * arrives.
   */
  const many = Array.makeBy(21, (n) => {
    const Many = Workflow.durable(`Many${n}` as "Many", { timeout: Infinity })
      .signal("Go")
      .signal("Stop")
      .state("Wait", Schema.Void, ["Work"])
      .state("Work", Schema.Void, ["Done"])
      .exit("Done")
      .start("Wait")
    const workflow = Many.implement({
      Wait: Many.wait("Wait", { Go: ({ to }) => to.Work() }),
      Work: Many.task("Work", () => Effect.never).on({ Stop: ({ to }) => to.Done() })
    })
    return { Many, workflow }
  })

  /**
   * Returns the journal queries that a process makes to handle signals from another process, while it executes one run
   * of each workflow.
   */
  const journalCallsWith = (count: number) => {
    const { journal, memory, takeAsked } = setUp()
    const other = Layer.succeed(Durable.Journal, make(memory))
    const some = many.slice(0, count)
    const send = ({ Many }: (typeof many)[number], id: string, signal: "Go" | "Stop", state: string) =>
      Effect.gen(function* () {
        yield* Many.signal(id, signal)
        yield* until(Effect.map(Durable.get(Many, id), (run) => run.state === state))
      }).pipe(Effect.provide(Layer.provide(Durable.client(Many), other)))
    const workers = some.map(({ workflow }) => Durable.layer(workflow, { shutdownTimeout: 0 }))
    return Effect.gen(function* () {
      for (const one of some) {
        for (const id of ["works", "waits"]) yield* Durable.start(one.Many, undefined, { id })
        yield* send(one, "works", "Go", "Work")
      }
      yield* TestClock.adjust("1 second")
      takeAsked()
      yield* send(some.at(-1)!, "waits", "Go", "Work")
      yield* send(some.at(-1)!, "works", "Stop", "Done")
      yield* TestClock.adjust("1 second")
      return takeAsked().filter((name) => ["take", "nextDue", "messagesSince"].includes(name))
    }).pipe(Effect.provide(Layer.provide(Layer.mergeAll(workers[0]!, ...workers.slice(1)), journal)))
  }

  it.effect("handling a signal from another process takes no more journal calls with 21 workflows than with one", () =>
    Effect.gen(function* () {
      const alone = yield* journalCallsWith(1)
      assert.include(alone, "take")
      assert.include(alone, "messagesSince")
      assert.deepStrictEqual(yield* journalCallsWith(21), alone)
    })
  )

  it.effect("a workflow with a low `concurrency` stays within its limit without slowing down another workflow", () => {
    const { journal, memory, takeAsked } = setUp()
    const [narrow, wide] = [many[0]!, many[1]!]
    const other = Layer.succeed(Durable.Journal, make(memory))
    const send = ({ Many }: typeof wide, runs: number) =>
      Effect.gen(function* () {
        for (let n = 0; n < runs; n++) yield* Many.signal(yield* Durable.start(Many, undefined), "Go")
      }).pipe(Effect.provide(Layer.provide(Durable.client(Many), other)))
    const working = ({ Many }: typeof wide) =>
      Effect.map(Durable.list(Many, { state: "Work", limit: 999 }), Array.length)
    const workers = Layer.merge(
      Durable.layer(narrow.workflow, { concurrency: 2, shutdownTimeout: 0 }),
      Durable.layer(wide.workflow, { shutdownTimeout: 0 })
    )
    return Effect.gen(function* () {
      yield* send(wide, 300)
      yield* send(narrow, 5)
      yield* Effect.gen(function* () {
        yield* until(Effect.zipWith(working(wide), working(narrow), (wide, narrow) => wide === 300 && narrow >= 2))
        yield* TestClock.adjust("1 second")
        assert.strictEqual(yield* working(narrow), 2)
      }).pipe(Effect.provide(Layer.provide(workers, journal)))
      assert.isAtMost(takeAsked().filter((name) => name === "take").length, 10)
    })
  })

  it.effect("a busy workflow does not postpone the periodic check for another workflow's due runs", () => {
    const [busy, quiet] = [many[0]!, many[1]!]
    const journal = make(new MemoryDatabase())
    const silent = Layer.succeed(Durable.Journal, { ...journal, own: () => journal.own(() => {}) })
    const workers = [busy, quiet].map(({ workflow }) => Durable.layer(workflow, { shutdownTimeout: 0 }))
    return Effect.gen(function* () {
      yield* Durable.start(quiet.Many, undefined, { id: "m" })
      yield* TestClock.adjust("1 second")
      yield* journal.send({ workflow: "Many1", id: "m" }, { kind: "signal", name: "Go", payload: "null", at: 0 })
      for (let n = 0; n < 8; n++) {
        const id = yield* Durable.start(busy.Many, undefined)
        yield* TestClock.adjust("5 seconds")
        yield* busy.Many.signal(id, "Go")
      }
      assert.strictEqual((yield* Durable.get(quiet.Many, "m")).state, "Work")
    }).pipe(Effect.provide(Layer.provide(Layer.merge(workers[0]!, workers[1]!), silent)))
  })

  it.effect(
    "if two workflows share a process and one workflow's Layer is closed, the other keeps executing its runs",
    () => {
      const { journal } = setUp()
      const [first, second] = [many[0]!, many[1]!]
      return Effect.gen(function* () {
        const scope = yield* Scope.fork(yield* Effect.scope)
        yield* Layer.buildWithScope(Durable.layer(first.workflow), scope)
        const services = yield* Layer.build(Durable.layer(second.workflow, { shutdownTimeout: 0 }))
        yield* Effect.gen(function* () {
          yield* Durable.start(second.Many, undefined, { id: "m" })
          yield* TestClock.adjust("1 second")
          yield* Scope.close(scope, Exit.void)
          yield* second.Many.signal("m", "Go")
          yield* until(Effect.map(Durable.get(second.Many, "m"), ({ state }) => state === "Work"))
        }).pipe(Effect.provideContext(services))
      }).pipe(Effect.provide(journal))
    }
  )
})

describe("processing cost as runs grow", () => {
  it.effect.each(Object.entries(growingWork).map(([name, work]) => ({ name, ...work })))(
    "JSON processing and journal reads grow at most roughly linearly with the workload (workload: $name)",
    ({ layer, run }) =>
      Effect.gen(function* () {
        const costOf = Effect.fnUntraced(function* (size: number) {
          const real = make(new MemoryDatabase())
          let parts = 0
          const take: Durable.Journal["take"] = (...args) =>
            Effect.tap(real.take(...args), (runs) =>
              Effect.sync(() => (parts += runs.flatMap((one) => one.parts).length))
            )
          const [stringify, parse] = [vi.spyOn(JSON, "stringify"), vi.spyOn(JSON, "parse")]
          yield* Effect.addFinalizer(() => Effect.sync(() => vi.restoreAllMocks()))
          yield* Effect.provide(run(size), Layer.provide(layer, Layer.succeed(Durable.Journal, { ...real, take })))
          const texts = [...stringify.mock.results.map(({ value }) => value), ...parse.mock.calls.map(([text]) => text)]
          return { characters: texts.join("").length / size, parts: parts / size }
        }, passing)
        // The first run also describes the definition.
        yield* costOf(1)
        const [small, large] = [yield* costOf(30), yield* costOf(300)]
        assert.isBelow(large.characters, 1.5 * small.characters)
        assert.isAtMost(large.parts, small.parts + 1)
      }).pipe(Effect.provide(Logger.layer([])))
  )

  it.each(["update", "blind"] as const)(
    "saving a branch's change to the run's store does not take more work as the number of branches grows (kind of change: %s)",
    (kind) => {
      const readsPerBranch = (size: number) => {
        const log = new StoreLog(new Map([["total", 0]]), true)
        const authors = Array.makeBy(
          size,
          (n) => new Author(log, { named: { name: `${n}` }, frame: undefined }, "open", false)
        )
        for (const author of authors)
          if (kind === "update") author.update("total", 0, Number)
          else author.reset("total", 0)
        let reads = 0
        const key = log.keyLog("total")
        const get = (changes: object, property: PropertyKey) => {
          reads++
          return Reflect.get(changes, property)
        }
        Reflect.set(key, "changes", new Proxy(Reflect.get(key, "changes"), { get }))
        for (const author of authors) author.write()
        assert.isFalse(key.hasUnwritten)
        return reads / size
      }
      assert.isAtMost(readsPerBranch(300), 1.5 * readsPerBranch(30))
    }
  )
})
