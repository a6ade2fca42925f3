/** `Durable.group` provides several workflows with one Layer, and stops them together. */
import { assert, describe, expect, it } from "@effect/vitest"
import { Clock, Context, type Duration, Effect, Exit, Layer, Schema, Scope } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { playInMemory, workFor } from "../../scenario.ts"

/** Starts workers, runs `action` with them, and shuts them down a second later. Returns the seconds that the shutdown took. */
const secondsToStop = <A, R>(
  workers: Layer.Layer<A, never, R>,
  action: Effect.Effect<unknown, unknown, NoInfer<A>>,
  onShutdown: () => void = () => {}
) =>
  Effect.gen(function* () {
    const scope = yield* Scope.make()
    yield* Effect.provide(action, yield* Layer.buildWithScope(Layer.fresh(workers), scope))
    yield* Effect.sleep("1 second")
    const began = yield* Clock.currentTimeMillis
    onShutdown()
    yield* Scope.close(scope, Exit.void)
    return ((yield* Clock.currentTimeMillis) - began) / 1000
  })

const wrapJournal = (wrap: (journal: Durable.Journal) => Partial<Durable.Journal>) =>
  Layer.effect(
    Durable.Journal,
    Durable.Journal.useSync((journal) => ({ ...journal, ...wrap(journal) }))
  )

const twoSteps = <const Name extends string>(name: Name, step: Effect.Effect<unknown>) => {
  const Job = Workflow.durable(name, { timeout: "1 day" })
    .state("First", Schema.Void, ["Second"])
    .state("Second", Schema.Void, ["Done"])
    .exit("Done")
    .start("First")
  const job = Job.implement({
    First: ({ to }) => Effect.as(step, to.Second()),
    Second: ({ to }) => Effect.as(step, to.Done())
  })
  return [Job, job] as const
}

describe("the workflows of a group", () => {
  class Bank extends Context.Service<Bank, string>()("Bank") {}
  class Ping extends Workflow.durable("Ping", { timeout: "1 day" })
    .tag("left", Schema.Int)
    .state("Hit", Schema.Int, ["Done"])
    .exit("Done", Schema.String)
    .start("Hit") {}
  class Pong extends Workflow.durable("Pong", { timeout: "1 day" })
    .state("Hit", Schema.Int, ["Done"])
    .exit("Done", Schema.String)
    .start("Hit") {}
  const ping = Ping.implement({
    Hit: Workflow.call(Pong, ({ payload }) => payload, { Done: ({ result, to }) => to.Done(result) })
  })
  const pong = Pong.implement({
    *Hit({ payload, run, to }) {
      if (payload > 0) yield* Durable.start(Ping, payload - 1, { id: run.idempotencyKey })
      return to.Done(yield* Bank)
    }
  })
  const tags = ({ input }: { input: number }) => ({ left: input })

  it.effect.each([
    { order: "parent first", game: Durable.group().add(ping, { tags }).add(pong) },
    { order: "child first", game: Durable.group().add(pong).add(ping, { tags }) }
  ])("continue the runs that a client has started, and use each other (order: $order)", ({ game }) =>
    playInMemory(game.client, function* (warnings) {
      yield* Durable.start(Ping, 2, { id: "first" })
      yield* Effect.sleep("1 minute")
      assert.deepStrictEqual(yield* Durable.list(Pong), [])

      yield* workFor("1 minute", Layer.provide(game.layer(), Layer.succeed(Bank, "paid")))
      const runs = yield* Durable.list(Ping)
      assert.sameDeepMembers(
        runs.map(({ outcome, tags }) => [tags.left, outcome?.payload]),
        [0, 1, 2].map((left) => [left, "paid"])
      )
      assert.deepStrictEqual(warnings, [])
    })
  )

  it("are listed in the order of `add`, which leaves the earlier group unchanged", () => {
    const first = Durable.group().add(pong)
    assert.deepStrictEqual(first.add(ping, { tags }).workflows, [pong, ping])
    assert.deepStrictEqual(first.workflows, [pong])
  })

  class Pong2 extends Workflow.durable("Pong", { version: 2, timeout: "1 day" })
    .state("Hit", Schema.Int, ["Done"])
    .exit("Done")
    .start("Hit") {}
  const pong2 = Pong2.implement({ Hit: ({ to }) => to.Done() })

  it("may include two versions of one workflow", () => {
    assert.lengthOf(Durable.group().add(pong).add(pong2).workflows, 2)
  })

  it.effect("don't warn of an old version's runs if that version is added later", () =>
    playInMemory(Durable.client(Pong), function* (warnings) {
      yield* Durable.start(Pong, 0, { id: "old" })
      const game = Durable.group().add(pong2).add(ping, { tags }).add(pong)
      yield* Durable.work(Layer.provide(game.layer(), Layer.succeed(Bank, "paid")))
      assert.deepStrictEqual([(yield* Durable.get(Pong, "old")).status, warnings], ["done", []])
    })
  )

  it("are checked without the compiler too", () => {
    const group = Durable.group().add(pong)
    // @ts-expect-error
    expect(() => group.add(pong)).toThrow("workflow 'Pong' is added twice: remove one")
    // @ts-expect-error
    expect(() => group.add(ping)).toThrow("workflow 'Ping' declares tags: add it with the option `tags`")
    // @ts-expect-error
    expect(() => group.add(Ping, { tags })).toThrow("`add` takes a workflow, which `implement` returns")
    expect(() => group.add(ping, { tags, concurrency: 0 })).toThrow("concurrency must be")
    expect(() => group.layer({ shutdownTimeout: -1 })).toThrow("shutdownTimeout is less than zero")
  })
})

describe("the shutdown of a group", () => {
  type Timeout = { readonly shutdownTimeout?: Duration.Input }
  const cases: ReadonlyArray<{ step: number; group: Timeout; own: Timeout; seconds: number; finished: number }> = [
    { step: 3600, group: {}, own: {}, seconds: 30, finished: 0 },
    { step: 3600, group: { shutdownTimeout: "20 seconds" }, own: {}, seconds: 20, finished: 0 },
    { step: 3600, group: { shutdownTimeout: 0 }, own: {}, seconds: 0, finished: 0 },
    { step: 8, group: {}, own: {}, seconds: 7, finished: 3 },
    { step: 80, group: { shutdownTimeout: Infinity }, own: {}, seconds: 79, finished: 3 },
    { step: 8, group: { shutdownTimeout: "3 seconds" }, own: { shutdownTimeout: "1 minute" }, seconds: 7, finished: 1 },
    { step: 8, group: {}, own: { shutdownTimeout: "3 seconds" }, seconds: 7, finished: 2 }
  ]

  it.effect.each(cases)(
    "begins no step, and counts every timeout from the same moment (steps of $step s, group: $group, one workflow: $own)",
    ({ group, own, step, ...expected }) =>
      playInMemory(Layer.empty, function* () {
        let [begun, finished] = [0, 0]
        const work = Effect.suspend(() => {
          begun++
          return Effect.map(Effect.sleep(step * 1000), () => finished++)
        })
        const [[A, a], [B, b], [C, c]] = [twoSteps("A", work), twoSteps("B", work), twoSteps("C", work)]
        const now = yield* Clock.currentTimeMillis
        const starting = Effect.forEach([0, 2, 15], (seconds) => {
          const options = { at: new Date(now + seconds * 1000) }
          return Effect.all([
            Durable.start(A, undefined, options),
            Durable.start(B, undefined, options),
            Durable.start(C, undefined, options)
          ])
        })
        const seconds = yield* secondsToStop(Durable.group().add(a).add(b, own).add(c).layer(group), starting)
        assert.deepStrictEqual({ begun, finished, seconds }, { begun: 3, ...expected })
      })
  )

  it.effect("stops every worker immediately, even while one of them waits for a slow claim", () =>
    playInMemory(Layer.empty, function* () {
      let [begun, isSlow] = [0, false]
      const work = Effect.suspend(() => Effect.sleep(++begun === 1 ? "3 seconds" : "1 hour"))
      const [[A, a], [, b]] = [twoSteps("A", work), twoSteps("B", work)]
      const slowClaims = wrapJournal(({ take }) => ({
        take: (...args) => Effect.suspend(() => Effect.delay(take(...args), isSlow ? "10 seconds" : 0))
      }))
      const starting = Effect.gen(function* () {
        yield* Effect.sleep("1 second")
        yield* Durable.start(A, undefined)
        yield* Durable.start(A, undefined)
        yield* Effect.sleep(100)
        isSlow = true
        yield* Durable.start(A, undefined, { at: new Date((yield* Clock.currentTimeMillis) + 500) })
      })
      const workers = Layer.provide(Durable.group().add(a).add(b).layer({ shutdownTimeout: "20 seconds" }), slowClaims)
      assert.deepStrictEqual([yield* secondsToStop(workers, starting), begun], [20, 2])
    })
  )
})

describe("a parent during the shutdown of its group", () => {
  class Parcel extends Workflow.durable("Parcel", { timeout: "1 day" })
    .state("Book", Schema.String, ["Label"])
    .state("Label", Schema.String, ["Done"])
    .exit("Done")
    .start("Book") {}
  class Batch extends Workflow.durable("Batch", { timeout: "1 day" })
    .state("Ship", Schema.Void, ["Done"])
    .exit("Done")
    .start("Ship") {}

  const steps: Array<string> = []
  const work = (name: string, duration: Duration.Input = "2 seconds") =>
    Effect.suspend(() => {
      steps.push(name)
      return Effect.sleep(duration)
    })
  const parcel = Parcel.implement({
    Book: ({ payload, to }) => Effect.as(work(`book ${payload}`), to.Label(payload)),
    Label: ({ payload, to }) => Effect.as(work(`label ${payload}`), to.Done())
  })
  const forEach = (options: { concurrency?: number } = {}) =>
    Batch.forEach(
      "Ship",
      () => ["a", "b"],
      Workflow.call(Parcel, ({ item }) => item),
      { ...options, name: ({ item }) => item }
    ).join(Join.all, ({ to }) => to.Done())
  const [sendA, sendB] = [Workflow.call(Parcel, () => "a"), Workflow.call(Parcel, () => "b")]
  const both = ["book a", "book b", "label a", "label b"]
  const start = Durable.start(Batch, undefined, { id: "batch" })
  const status = Effect.map(Durable.get(Batch, "batch"), ({ status }) => status)

  it.effect.each([
    { form: "a forEach", batch: Batch.implement({ Ship: forEach() }), expected: both },
    { form: "a forEach with a limit", batch: Batch.implement({ Ship: forEach({ concurrency: 1 }) }), expected: both },
    {
      form: "a split with a stored branch",
      batch: Batch.implement({
        Ship: Batch.split("Ship", { a: sendA, b: sendB, mail: () => work("mail", 0) })
          .journal({ mail: Schema.Void })
          .join(Join.all, ({ to }) => to.Done())
      }),
      expected: [...both, "mail"]
    },
    {
      form: "a branch with a timeout",
      batch: Batch.implement({
        Ship: Batch.split("Ship", { a: sendA, b: sendB })
          .policy({ a: (a) => a.timeout("1 hour") })
          .join(Join.all, ({ to }) => to.Done())
      }),
      expected: both
    }
  ])(
    "leaves with its children's last step, and the next process repeats nothing (form: $form)",
    ({ batch, expected }) =>
      playInMemory(Durable.client(Batch), function* (warnings) {
        steps.length = 0
        const workers = Durable.group().add(batch, { concurrency: 5 }).add(parcel).layer()
        assert.deepStrictEqual([yield* secondsToStop(workers, start), yield* status], [1, "waiting"])
        yield* workFor("1 minute", workers)
        assert.deepStrictEqual([yield* status, steps.toSorted(), warnings], ["done", expected, []])
      })
  )

  class Round extends Workflow.durable("Round", { timeout: Infinity })
    .state("Ship", Schema.Void, ["Done"])
    .exit("Done")
    .start("Ship") {}
  const round = Round.implement({
    Ship: Round.split("Ship", { a: sendA, mail: () => work("mail", 0) })
      .join(Join.all, ({ to }) => to.Done())
      .orDie()
  })

  it.effect("stays if a restart would repeat a branch, so that another process can finish its children", () =>
    playInMemory(Durable.client(Round), function* () {
      steps.length = 0
      const workers = Durable.group().add(round).add(parcel).layer()
      yield* Effect.forkScoped(Effect.delay(workFor("1 minute", Durable.layer(parcel)), "5 seconds")).pipe(
        Effect.andThen(secondsToStop(workers, Durable.start(Round, undefined, { id: "round" }))),
        Effect.scoped
      )
      const { status } = yield* Durable.get(Round, "round")
      assert.deepStrictEqual([status, steps.toSorted()], ["done", ["book a", "label a", "mail"]])
    })
  )

  it.effect("can still call a child whose worker has stopped, even if the journal is unavailable for a moment", () =>
    playInMemory(Durable.client(Batch), function* () {
      steps.length = 0
      let failures = 0
      const flaky = wrapJournal(({ create }) => ({
        create: (...args) =>
          Effect.suspend(() =>
            failures-- > 0 ? new Durable.JournalUnavailable({ reason: "restarting" }) : create(...args)
          )
      }))
      const batch = Batch.implement({
        Ship: Batch.split("Ship", { a: sendA })
          .policy({ a: (a) => a.guard(Effect.delay("2 seconds")) })
          .join(Join.all, ({ to }) => to.Done())
      })
      const workers = Layer.provide(Durable.group().add(batch).add(parcel).layer(), flaky)
      yield* secondsToStop(workers, start, () => {
        failures = 3
      })
      assert.deepStrictEqual([failures < 0, yield* status], [true, "waiting"])
      yield* workFor("1 minute", workers)
      assert.deepStrictEqual([yield* status, steps], ["done", ["book a", "label a"]])
    })
  )
})
