/**
 * Benchmarks in-memory runs against the same steps written by hand with Effect, and against XState.
 *
 * Each row is measured in its own process, so that it does not inherit JIT-optimised code from another row.
 * `npm run bench -- speed` prints the table, and further arguments filter the rows by name. It fails if a row is over
 * its budget. To print the ratios of another build too, such as the last release, set `BENCH_BESIDE` to its folder.
 * The arguments `machines` and `handles` select the tables of `drivenMachines/tables.ts`.
 *
 * A budget is there to catch an accident, so keep it at least a tenth above the measured ratio.
 */
import { spawnSync } from "node:child_process"
import { Data, Effect, Fiber, Schema, type Scope } from "effect"
import { Join, Workflow } from "sluice"
import { createActor, setup } from "xstate"
import { atMost } from "./budgets.ts"
import { printHandles, printMachines } from "./drivenMachines/tables.ts"
import { batchOf, type Delay, delayOf, type Engine, engines } from "./exchange.ts"
import { guardedSearches, measuredSearches, tracedSearches } from "./guards.ts"
import { type Comparison, columns, compare, type Subject } from "./harness.ts"
import { forkedRuns, requestsTo } from "./signals.ts"

const steps = 100_000

class Ring extends Workflow.define("Ring")
  .state("A", Schema.Number, ["B", "Done"])
  .state("B", Schema.Number, ["A"])
  .exit("Done", Schema.Number)
  .start("A") {}

const fromA = ({ payload, to }: Workflow.Context<typeof Ring, "A">) =>
  payload < steps ? to.B(payload + 1) : to.Done(payload)
const fromB = ({ payload, to }: Workflow.Context<typeof Ring, "B">) => to.A(payload + 1)

const ringOf = {
  succeed: Ring.implement({
    A: ({ payload, to }) => Effect.succeed(payload < steps ? to.B(payload + 1) : to.Done(payload)),
    B: ({ payload, to }) => Effect.succeed(to.A(payload + 1))
  }),
  plain: Ring.implement({
    A: ({ payload, to }) => (payload < steps ? to.B(payload + 1) : to.Done(payload)),
    B: ({ payload, to }) => to.A(payload + 1)
  }),
  async: Ring.implement({
    A: async ({ payload, to }) => (payload < steps ? to.B(payload + 1) : to.Done(payload)),
    B: async ({ payload, to }) => to.A(payload + 1)
  }),
  passing: Ring.implement({ A: (context) => fromA(context), B: (context) => fromB(context) }),
  generator: Ring.implement({
    *A({ payload, to }) {
      const next = yield* Effect.succeed(payload + 1)
      return next <= steps ? to.B(next) : to.Done(next)
    },
    *B({ payload, to }) {
      return to.A(yield* Effect.succeed(payload + 1))
    }
  }),
  waiting: Ring.implement({
    *A({ payload, to }) {
      const next = yield* Effect.sync(() => payload + 1)
      return next <= steps ? to.B(next) : to.Done(next)
    },
    *B({ payload, to }) {
      return to.A(yield* Effect.sync(() => payload + 1))
    }
  })
}

type Place =
  | { readonly _tag: "A"; readonly payload: number }
  | { readonly _tag: "B"; readonly payload: number }
  | { readonly _tag: "Done"; readonly payload: number }

type Handlers = Record<"A" | "B", (payload: number) => Effect.Effect<Place>>

/** The loop that a user of Effect would write without Sluice. */
const byHand = (handlers: Handlers) =>
  Effect.gen(function* () {
    let place: Place = { _tag: "A", payload: 0 }
    while (place._tag !== "Done") place = yield* handlers[place._tag](place.payload)
    return place
  })

const hand = {
  async: byHand({
    A: (n) => Effect.promise(async () => (n < steps ? { _tag: "B", payload: n + 1 } : { _tag: "Done", payload: n })),
    B: (n) => Effect.promise(async () => ({ _tag: "A", payload: n + 1 }))
  }),
  succeed: byHand({
    A: (n) => Effect.succeed(n < steps ? { _tag: "B", payload: n + 1 } : { _tag: "Done", payload: n }),
    B: (n) => Effect.succeed({ _tag: "A", payload: n + 1 })
  }),
  generator: byHand({
    A: Effect.fnUntraced(function* (n): Effect.fn.Return<Place> {
      const next = yield* Effect.succeed(n + 1)
      return next <= steps ? { _tag: "B", payload: next } : { _tag: "Done", payload: next }
    }),
    B: Effect.fnUntraced(function* (n): Effect.fn.Return<Place> {
      return { _tag: "A", payload: yield* Effect.succeed(n + 1) }
    })
  }),
  waiting: byHand({
    A: Effect.fnUntraced(function* (n): Effect.fn.Return<Place> {
      const next = yield* Effect.sync(() => n + 1)
      return next <= steps ? { _tag: "B", payload: next } : { _tag: "Done", payload: next }
    }),
    B: Effect.fnUntraced(function* (n): Effect.fn.Return<Place> {
      return { _tag: "A", payload: yield* Effect.sync(() => n + 1) }
    })
  })
}

const sync = (operations: number, effect: Effect.Effect<unknown>): Subject => ({
  operations,
  run: () => Effect.runSync(effect)
})

const promise = (operations: number, effect: Effect.Effect<unknown, unknown>): Subject => ({
  operations,
  run: () => Effect.runPromise(effect)
})

const xstateRing: Subject = {
  operations: 1_000,
  run: () => {
    const machine = setup({ types: { context: {} as { n: number }, events: {} as { type: "next" } } }).createMachine({
      context: { n: 0 },
      initial: "A",
      states: {
        A: { on: { next: { target: "B", actions: ({ context }) => void context.n++ } } },
        B: { on: { next: { target: "A", actions: ({ context }) => void context.n++ } } }
      }
    })
    const actor = createActor(machine).start()
    for (let i = 0; i < 1_000; i++) actor.send({ type: "next" })
    actor.stop()
  }
}

type Rows = Record<string, () => Promise<Comparison>>

type Pair = readonly [ours: Subject, theirs: Subject]

const row = (name: string, budget: number, subjects: () => Pair | Promise<Pair>): Rows => ({
  [name]: async () => compare(name, budget, ...(await subjects()))
})

/**
 * Repeats a large batch within each round. A single batch causes only a few garbage collections, which can fall in step
 * with the rounds, so that one side keeps paying for the other's garbage.
 */
const severalOf = ({ operations, run }: Subject, times = 5): Subject => ({
  operations: operations * times,
  run: async () => {
    for (let i = 0; i < times; i++) await run()
  }
})

const requests: Rows = {
  ...row("request of the ad exchange, against Effect by hand", 1.15, () => [
    severalOf(batchOf("Sluice")),
    severalOf(batchOf("Effect"))
  ]),
  ...row("request of the ad exchange, against Promises by hand", 1.15, () => [batchOf("Sluice"), batchOf("Promises")]),
  ...row("request of the ad exchange, against XState", 1, () => [batchOf("Sluice"), batchOf("XState")]),
  ...row("search with four policies, a branch, against Effect by hand", 1.75, guardedSearches),
  ...row("search with Metrics.layer, a branch, against one counter", 2.5, measuredSearches),
  // A guard against regression: a run also has spans for its states and attempts, and records error types.
  ...row("search with tracing, a branch, against spans by hand", 1.65, tracedSearches)
}

// Guards against regression: a run also orders its signals and timers, isolates store changes, and records events.
const signals: Rows = {
  ...row("signal with a reply, to a wait, against a Queue and a Deferred", 3.9, () => requestsTo("wait")),
  ...row("signal with a reply, to .on, against a Queue and a Deferred", 3.4, () => requestsTo("on")),
  ...row("signal with a reply, to a wait with a deadline, against one without", 2, () => [
    requestsTo("deadline")[0],
    requestsTo("wait")[0]
  ]),
  ...row("forked run with a store and a deadline, against a fiber", 8, forkedRuns)
}

const transitions: Rows = {
  ...row("transition, handler returns Effect.succeed", 1.25, () => [
    sync(steps, ringOf.succeed.run(0)),
    sync(steps, hand.succeed)
  ]),
  ...row("transition, plain function", 0.5, () => [sync(steps, ringOf.plain.run(0)), sync(steps, hand.succeed)]),
  ...row("transition, generator", 1.25, () => [sync(steps, ringOf.generator.run(0)), sync(steps, hand.generator)]),
  ...row("transition, generator that waits", 1.25, () => [
    promise(steps, ringOf.waiting.run(0)),
    promise(steps, hand.waiting)
  ]),
  ...row("transition, async function", 2, () => [promise(steps, ringOf.async.run(0)), promise(steps, hand.async)]),
  // A guard against regression: such a handler needs every property of the context, whereas the loop builds none.
  ...row("transition, function that passes its context on", 7, () => [
    sync(steps, ringOf.passing.run(0)),
    sync(steps, hand.succeed)
  ]),
  ...row("transition, plain function, against XState", 1, () => [sync(steps, ringOf.plain.run(0)), xstateRing])
}

const sagaSteps = 100

const sagaTasks = {
  succeed: {
    A: Ring.task("A", ({ payload, to }) => Effect.succeed(payload < sagaSteps ? to.B(payload + 1) : to.Done(payload))),
    B: Ring.task("B", ({ payload, to }) => Effect.succeed(to.A(payload + 1)))
  },
  plain: {
    A: Ring.task("A", ({ payload, to }) => (payload < sagaSteps ? to.B(payload + 1) : to.Done(payload))),
    B: Ring.task("B", ({ payload, to }) => to.A(payload + 1))
  },
  waiting: {
    A: Ring.task("A", function* ({ payload, to }) {
      const next = yield* Effect.sync(() => payload + 1)
      return next <= sagaSteps ? to.B(next) : to.Done(next)
    }),
    B: Ring.task("B", function* ({ payload, to }) {
      return to.A(yield* Effect.sync(() => payload + 1))
    })
  }
}

/** Returns the same run twice: with a compensation for every step, and without compensations. */
const saga = ({ A, B }: typeof sagaTasks.succeed | typeof sagaTasks.plain | typeof sagaTasks.waiting) => {
  const nothing = () => Effect.void
  const compensated = Ring.implement({
    A: A.undo(nothing),
    B: B.undo(nothing)
  })
  return [promise(sagaSteps, compensated.run(0)), promise(sagaSteps, Ring.implement({ A, B }).run(0))] as const
}

const sagas: Rows = {
  // Guards against regression: a synchronous step is so cheap that recording it costs more than executing it.
  ...row("step with compensation, Effect.succeed, against one without", 30, () => saga(sagaTasks.succeed)),
  ...row("step with compensation, plain function, against one without", 50, () => saga(sagaTasks.plain)),
  ...row("step with compensation, generator that waits, against one without", 4.5, () => saga(sagaTasks.waiting))
}

class Fan extends Workflow.define("Fan")
  .state("Split", Schema.Number, ["Done"])
  .exit("Done", Schema.Number)
  .start("Split") {}

class Failed extends Data.TaggedError("Failed") {}

const branchesOf = <A, E>(count: number, branch: (index: number) => Effect.Effect<A, E>) =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`b${index}`, () => branch(index)]))

const splitAll = (count: number, branch: (index: number) => Effect.Effect<number>) => {
  const branches = branchesOf(count, branch)
  const ours = Fan.implement({
    Split: Fan.split("Split", branches).join(Join.all, ({ results, to }) => to.Done(results.b0!))
  })
  const theirs = Effect.suspend(() =>
    Effect.all(Object.fromEntries(Object.entries(branches).map(([name, run]) => [name, run()])), {
      concurrency: "unbounded"
    })
  )
  return [promise(count, ours.run(0)), promise(count, theirs)] as const
}

const losers = (count: number, join: "any" | "atLeast", isScoped = false) => {
  const branch = (index: number): Effect.Effect<number, Failed> =>
    index === count - 1 ? Effect.as(Effect.yieldNow, index) : Effect.never
  const split = Fan.split("Split", branchesOf(count, branch))
  const decided =
    join === "any"
      ? split.join(Join.any, ({ results, to }) => to.Done(results.value)).catch(({ to }) => to.Done(0))
      : split
          .join(Join.atLeast(1), ({ results, to }) => to.Done(results.successes.length))
          .catch(({ to }) => to.Done(0))
  const racer = isScoped ? (index: number) => Effect.scoped(branch(index)) : branch
  const race = Effect.suspend(() => Effect.raceAll(Array.from({ length: count }, (_, i) => racer(i))))
  return [promise(count, Fan.implement({ Split: decided }).run(0)), promise(count, race)] as const
}

const counts = [3, 10, 100, 1000]

/**
 * Guards against regression: the baselines start no run, and give their branches no scope. Starting the run is a large
 * part of the cost with few branches, and collecting garbage with a thousand. The rows against scoped branches compare
 * equal guarantees.
 */
const unscopedBudget = (count: number): number => (count <= 10 ? 1.7 : count <= 100 ? 1.6 : 1.8)

const splits: Rows = Object.assign(
  {},
  ...counts.map((n) =>
    row(`split all, ${n} finished branches, a branch`, n === 3 ? unscopedBudget(n) : 1.3, () =>
      splitAll(n, Effect.succeed)
    )
  ),
  ...counts.map((n) =>
    row(`split all, ${n} branches that yield, a branch`, n <= 10 ? unscopedBudget(n) : 1.3, () =>
      splitAll(n, (i) => Effect.as(Effect.yieldNow, i))
    )
  ),
  ...counts.map((n) => row(`split any, ${n - 1} sleeping losers, a branch`, unscopedBudget(n), () => losers(n, "any"))),
  ...counts.map((n) =>
    row(`split any, ${n - 1} sleeping losers, against scoped branches`, 1.15, () => losers(n, "any", true))
  ),
  ...counts.map((n) =>
    row(`split atLeast, ${n - 1} sleeping losers, a branch`, unscopedBudget(n), () => losers(n, "atLeast"))
  )
)

const concurrentRuns = 10_000

class Five extends Workflow.define("Five")
  .state("S1", Schema.Number, ["S2"])
  .state("S2", Schema.Number, ["S3"])
  .state("S3", Schema.Number, ["S4"])
  .state("S4", Schema.Number, ["S5"])
  .state("S5", Schema.Number, ["Done"])
  .exit("Done", Schema.Number)
  .start("S1") {}

const five = Five.implement({
  S1: ({ payload, to }) => Effect.as(Effect.yieldNow, to.S2(payload)),
  S2: ({ payload, to }) => Effect.as(Effect.yieldNow, to.S3(payload)),
  S3: ({ payload, to }) => Effect.as(Effect.yieldNow, to.S4(payload)),
  S4: ({ payload, to }) => Effect.as(Effect.yieldNow, to.S5(payload)),
  S5: ({ payload, to }) => Effect.as(Effect.yieldNow, to.Done(payload))
})

const fiveByHand = (n: number) =>
  Effect.gen(function* () {
    for (let i = 0; i < 5; i++) yield* Effect.yieldNow
    return n
  })

const manyOf = (makeRun: (n: number) => Effect.Effect<unknown>): Subject =>
  promise(
    concurrentRuns,
    Effect.forEach(
      Array.from({ length: concurrentRuns }, (_, i) => i),
      makeRun,
      { concurrency: "unbounded", discard: true }
    )
  )

const singleState = Fan.implement({ Split: ({ payload, to }) => to.Done(payload) })

/** Starts and finishes runs one after another. */
const repeat = (run: () => unknown): Subject => ({
  operations: 1000,
  run: () => {
    for (let i = 0; i < 1000; i++) run()
  }
})

const runs: Rows = {
  // A guard against regression: the whole baseline costs as much as one step.
  ...row("one-state run through Effect.runFork", 3.5, () => [
    repeat(() => Effect.runFork(singleState.run(1))),
    repeat(() => Effect.runFork(Effect.succeed(1)))
  ]),
  ...row("one-state run through Effect.runPromise", 2, () => [
    promise(1, singleState.run(1)),
    promise(1, Effect.succeed(1))
  ]),
  // `Effect.runSync` skips creating a fiber for an already completed Effect, so the baseline is suspended to make it
  // pay for one too.
  ...row("one-state run through Effect.runSync, suspended", 2, () => [
    repeat(() => Effect.runSync(singleState.run(1))),
    repeat(() => Effect.runSync(Effect.suspend(() => Effect.succeed(1))))
  ]),
  // A guard against regression: each of these runs waits, so it pays for a second fiber.
  ...row("10,000 concurrent runs of five states, a run", 1.6, () => [
    severalOf(manyOf((n) => five.run(n))),
    severalOf(manyOf(fiveByHand))
  ])
}

/** Returns the heap that one waiting fiber uses, in bytes, averaged over `count` fibers. */
const parkedBytes = async (count: number, parked: Effect.Effect<unknown, unknown>): Promise<number> => {
  const collect = globalThis.gc ?? (() => {})
  collect()
  const before = process.memoryUsage().heapUsed
  const fibers = Array.from({ length: count }, () => Effect.runFork(parked))
  await new Promise((resolve) => setTimeout(resolve, 100))
  collect()
  const bytes = (process.memoryUsage().heapUsed - before) / count
  await Effect.runPromise(Fiber.interruptAll(fibers))
  return bytes
}

const parking = (wait: Effect.Effect<never>) =>
  Fan.implement({ Split: ({ payload, to }) => Effect.as(wait, to.Done(payload)) })

const parkedRun = (wait: Effect.Effect<never>) => parking(wait).run(0)

const parkedByHand = (wait: Effect.Effect<never>) =>
  Effect.gen(function* () {
    let place: Place = { _tag: "A", payload: 0 }
    while (place._tag !== "Done") place = yield* Effect.as(wait, { _tag: "Done" as const, payload: place.payload })
    return place
  })

/** Forks an Effect in a scope, and then waits forever. */
const parkedScope = <A>(fork: Effect.Effect<A, unknown, Scope.Scope>): Effect.Effect<unknown, unknown> =>
  Effect.scoped(Effect.flatMap(fork, (handle) => Effect.andThen(Effect.never, Effect.succeed(handle))))

const parked = (
  name: string,
  ours: Effect.Effect<unknown, unknown>,
  theirs: Effect.Effect<unknown, unknown>,
  budget: number
): Rows => ({
  [name]: async () => {
    await parkedBytes(1000, theirs)
    await parkedBytes(1000, ours)
    const theirBytes = await parkedBytes(100_000, theirs)
    const ourBytes = await parkedBytes(100_000, ours)
    return { name, ours: ourBytes, theirs: theirBytes, ratio: ourBytes / theirBytes, budget }
  }
})

const hour = Effect.andThen(Effect.sleep("1 hour"), Effect.never)

const memory: Rows = {
  // Guards against regression: a waiting run has a second fiber, so that the fibers of its handlers end with it.
  ...parked("memory of a run parked in Effect.never, bytes", parkedRun(Effect.never), Effect.never, 8.4),
  ...parked("memory of a run parked in a sleep, bytes", parkedRun(hour), hour, 3.7),
  ...parked("the same, against the loop by hand, bytes", parkedRun(hour), parkedByHand(hour), 2.5),
  // A forked run costs more, because it keeps its events and its handle stays in memory.
  ...parked(
    "memory of a parked run with a handle, bytes",
    parkedScope(parking(Effect.never).fork(0)),
    parkedScope(Effect.forkScoped(parkedRun(Effect.never))),
    2.5
  )
}

const rows: Rows = { ...requests, ...signals, ...transitions, ...sagas, ...splits, ...runs, ...memory }

const spawn = (script: string, args: ReadonlyArray<string>) =>
  spawnSync(process.execPath, ["--expose-gc", script, ...args], { encoding: "utf8" })

const measureInChildProcess = <A>(...args: ReadonlyArray<string>): A => {
  const { stderr, stdout } = spawn(import.meta.filename, args)
  if (stdout === "") throw new Error(`'${args.join(" ")}' could not be measured: ${stderr}`)
  return JSON.parse(stdout)
}

const beside = process.env.BENCH_BESIDE

/** Returns a dash if the other build has no such row. */
const ratioIn = (build: string, name: string): string => {
  const { stdout } = spawn(`${build}/bench/speed.ts`, ["--row", name])
  return stdout === "" ? "-" : JSON.parse(stdout).ratio.toFixed(2)
}

/** The JIT compiler's choices vary between processes, so a row fails only if the median of three is over its budget. */
const measureRow = (name: string): Comparison => {
  const measure = () => measureInChildProcess<Comparison>("--row", name)
  const first = measure()
  return first.ratio <= first.budget ? first : [first, measure(), measure()].sort((a, b) => a.ratio - b.ratio)[1]!
}

const printRow = (name: string): void => {
  const { budget, ours, ratio, theirs } = measureRow(name)
  const figures = [ours.toFixed(0), theirs.toFixed(0), ratio.toFixed(2)]
  columns(name, ...figures, ...(beside ? [ratioIn(beside, name)] : []), `  ${atMost(budget, ratio)}`)
}

const printDelays = () => {
  columns("\ndelay past the deadline of the bids, in milliseconds".padEnd(73), "p50", "p99", "bids")
  for (const count of ["1000", "10000"])
    for (const engine of Object.keys(engines)) {
      const { bids, p50, p99 } = measureInChildProcess<Delay>("--delay", engine, count)
      columns(`${count} requests at once, ${engine}`, p50.toFixed(1), p99.toFixed(1), `${(bids * 100).toFixed(0)} %`)
    }
}

const [first, ...rest] = process.argv.slice(2)
if (first === "--row") {
  console.log(JSON.stringify(await rows[rest[0]!]!()))
} else if (first === "--delay") {
  // The cast is safe because `printDelays` passes a key of `engines`.
  console.log(JSON.stringify(await delayOf(rest[0] as Engine, Number(rest[1]))))
} else {
  columns("nanoseconds an operation", "Sluice", "other", "ratio", ...(beside ? ["beside"] : []), "budget")
  const words = first === undefined ? [""] : [first, ...rest]
  for (const name of Object.keys(rows)) {
    if (words.some((word) => name.includes(word))) printRow(name)
  }
  if (words.some((word) => "delay of a request".includes(word))) printDelays()
  if (words.some((word) => "machines".includes(word))) printMachines(beside)
  if (words.some((word) => "handles".includes(word))) printHandles()
}
