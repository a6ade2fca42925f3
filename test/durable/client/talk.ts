/**
 * Shared tests for the `start` option of `Durable.signal`, which starts a run if none is active. They are run against
 * each journal backend.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Schema, type Scope, Stream } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Open } from "../kinds.ts"

export class Talk extends Workflow.durable("Talk", { timeout: Infinity })
  .signal("Say", Schema.Number)
  .signal("Knock", Schema.Number, { early: "drop" })
  .signal("Ask", Schema.Number, { reply: Schema.String })
  .signal("Open")
  .state("Listen", Schema.String, ["Heard"])
  .exit("Heard", Schema.Number)
  .start("Listen") {}

/** Each run ends after one `Say`, `Ask` or `Knock` signal. */
export const talk = Talk.implement({
  Listen: Talk.wait("Listen", {
    Say: ({ signal, to }) => to.Heard(signal),
    Ask: ({ payload, signal, to }) => to.Heard(signal).reply(payload),
    Open: ({ stay }) => stay(),
    Knock: ({ signal, to }) => to.Heard(signal)
  })
})

export const say = (n: number, id = "t") =>
  Durable.signal(Talk, id, { signal: "Say", payload: n, id: `m${n}`, start: { input: `for ${n}` } })

/** Waits until all runs have ended, and returns the signal payload that each one received, oldest first. */
export const heard = Effect.gen(function* () {
  while (true) {
    const runs = yield* Durable.list(Talk)
    const outcomes = runs.flatMap((run) => (run.state === "Heard" ? [run.payload] : []))
    if (outcomes.length === runs.length && runs[0]?.id === "t") return outcomes.reverse()
    yield* Durable.wait(Talk, "t")
  }
})

export const testStarts = (make: Effect.Effect<Open, never, Scope.Scope>): void => {
  const processes = Effect.map(make, (open) => {
    const journal = Layer.effect(Durable.Journal, open)
    return { worker: Layer.provide(Durable.layer(talk), journal), client: Layer.provide(Durable.client(Talk), journal) }
  })

  // Two senders signal the same run id. Each time a run ends, a remaining signal starts the next run.
  it.live(
    "concurrent signals are each handled exactly once when they use the `start` option to create a missing run",
    () =>
      Effect.gen(function* () {
        const { client, worker } = yield* processes
        const senders = [yield* Layer.build(worker), yield* Layer.build(client)]
        const all = Array.from({ length: 30 }, (_, n) => n)
        const sending = senders.map((sender) =>
          Effect.provide(
            Effect.forEach(all, (n) => say(n), { concurrency: 3 }),
            sender
          )
        )
        yield* Effect.all(sending, { concurrency: 2 })
        expect((yield* Effect.provide(heard, senders[0]!)).sort((a, b) => a - b)).toEqual(all)
      })
  )

  it.live("`wait` and `follow` keep watching the original run when a new run starts with the same id", () =>
    Effect.gen(function* () {
      const open = yield* make
      const journal = yield* open
      let reads = 0
      const find: typeof journal.find = (...args) => Effect.tap(journal.find(...args), () => Effect.sync(() => reads++))
      const begun = <A, E, R>(reading: Effect.Effect<A, E, R>) =>
        Effect.gen(function* () {
          const before = reads
          const fiber = yield* Effect.forkScoped(reading)
          while (reads === before) yield* Effect.sleep(1)
          return fiber
        })
      yield* Effect.gen(function* () {
        yield* Effect.all([say(1), say(2), say(3)])
        const waiting = yield* begun(Durable.wait(Talk, "t"))
        const following = yield* begun(Stream.runCollect(Durable.follow(Talk, "t")))
        yield* Durable.work(Layer.provide(Durable.layer(talk), Layer.effect(Durable.Journal, open)))
        expect(yield* Fiber.join(waiting)).toEqual({ _tag: "Heard", payload: 1 })
        expect(yield* Fiber.join(following)).toMatchObject([{ payload: "for 1" }, { payload: 1 }])
        expect(yield* heard).toEqual([1, 2, 3])
      }).pipe(Effect.provide(Layer.provide(Durable.client(Talk), Layer.succeed(Durable.Journal, { ...journal, find }))))
    })
  )

  // The signal is resent without the `start` option. The same rule applies to a request.
  it.live("a resent signal is ignored if an earlier run with the same run id has already received it", () =>
    Effect.flatMap(processes, ({ worker }) =>
      Effect.gen(function* () {
        const begin = (input: string) =>
          Durable.signal(Talk, "t", { signal: "Open", payload: undefined, start: { input } })
        const tell = (n: number, run = "t") => Durable.signal(Talk, run, { signal: "Say", payload: n, id: `m${n}` })
        const ask = Durable.signal(Talk, "t", { signal: "Ask", payload: 2, id: "m1" })
        const end = Durable.wait(Talk, "t")
        // This run's id merely looks like the id given to an earlier run of "t".
        yield* Effect.all([Durable.start(Talk, "", { id: "t~1" }), tell(3, "t~1"), Durable.wait(Talk, "t~1")])
        yield* Effect.all([begin("a"), tell(1), end, begin("b"), tell(1), ask, end, begin("c"), tell(1)])
        expect(yield* ask).toBe("b")
        yield* Effect.all([tell(3), end, tell(1)])
        expect(yield* ask).toBe("b")
        expect(yield* heard).toEqual([3, 1, 2, 3])
      }).pipe(Effect.provide(worker))
    )
  )

  it.live("a duplicate signal does not start a new run, even with the `start` option", () =>
    Effect.flatMap(processes, ({ worker }) =>
      Effect.gen(function* () {
        // The second run receives two different signals with the id `m2`.
        for (const n of [1, 2]) {
          yield* Durable.signal(Talk, "t", {
            signal: "Open",
            payload: undefined,
            id: `m${2 * n - 2}`,
            start: { input: "" }
          })
          yield* Durable.signal(Talk, "t", { signal: "Say", payload: n, id: `m${n}` })
          yield* Durable.wait(Talk, "t")
        }
        yield* Effect.forEach([3, 1, 2, 4], (n) => say(n))
        expect(yield* heard).toEqual([1, 2, 3, 4])
      }).pipe(Effect.provide(worker))
    )
  )

  // A new run would repeat the handler's side effect under a different key. The signal is listed in `leftOver` instead.
  // The signal is sent with the `start` option. Reading the idempotency key counts as a possible side effect.
  it.live("a signal is not delivered again if its failed handler may have caused a side effect", () =>
    Effect.gen(function* () {
      const journal = Layer.effect(Durable.Journal, yield* make)
      const keys = new Set<string>()
      const Listen = Talk.wait("Listen", {
        Say: function* ({ run, signal, to }) {
          if (signal === 1) {
            keys.add(run.idempotencyKey)
            return yield* Effect.fail("no answer")
          }
          return to.Heard(signal)
        },
        Ask: ({ stay }) => stay(""),
        Open: ({ stay }) => stay(),
        Knock: ({ stay }) => stay()
      })
      const worker = Durable.layer(Talk.implement({ Listen: Listen.catch(({ to }) => to.Heard(0)) }))
      const sending = Effect.all([Durable.start(Talk, "", { id: "t" }), say(1), say(2)])
      yield* Effect.provide(sending, Layer.provide(Durable.client(Talk), journal))
      yield* Effect.gen(function* () {
        expect(yield* heard).toEqual([0, 2])
        expect(keys.size).toBe(1)
        const [, former] = yield* Durable.list(Talk)
        expect((yield* Durable.get(Talk, former!.id)).leftOver).toMatchObject([{ signal: "Say", payload: 1 }])
      }).pipe(Effect.provide(Layer.provide(worker, journal)))
    })
  )

  it.live("a cancelled run gets another id once a new run has started with the same id", () =>
    Effect.flatMap(processes, ({ worker }) =>
      Effect.gen(function* () {
        yield* Durable.start(Talk, "first", { id: "t" })
        yield* Durable.cancel(Talk, "t")
        yield* say(1)
        yield* Effect.exit(Durable.wait(Talk, "t"))
        expect(yield* Durable.wait(Talk, "t")).toEqual({ _tag: "Heard", payload: 1 })
        const [former] = yield* Durable.list(Talk, { status: "cancelled" })
        expect(former!.id).toMatch(/^t~\d+$/)
      }).pipe(Effect.provide(worker))
    )
  )
}
