/** Tests what `early: "drop"` does beside timers, delays, retries, operators and deploys. See also `bursts.ts`. */
import { describe, expect, it } from "@effect/vitest"
import { Clock, Deferred, Effect, Fiber, Latch, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Join, NotWaiting, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Testing from "sluice/testing"
import type { Stay } from "sluice/types"
import { inMemoryLayer } from "../../../support/bothWays.ts"
import { boot, Down, play } from "../../../support/business.ts"
import { playIn } from "./places.ts"

const callWith = (early: "keep" | "drop") =>
  Workflow.durable("Call", { timeout: "1 day" })
    .signal("Answer", Schema.Int)
    .signal("Bye", Schema.Int, { early })
    .signal("Who", Schema.Int, { reply: Schema.String, early })
    .signal("Ping", Schema.Int)
    .signal("Skip", Schema.Int)
    .state("Dialing", Schema.Void, ["Connecting"])
    .state("Connecting", Schema.Void, ["Talking"])
    .state("Talking", Schema.Void, ["Ended"])
    .exit("Ended")
    .start("Dialing")

class Call extends callWith("drop") {}

const dialing = Call.wait("Dialing", { Answer: async ({ to }) => to.Connecting() })
const connecting = Call.task("Connecting", ({ to }) => to.Talking())
const talking = Call.wait("Talking", { Bye: ({ to }) => to.Ended(), Who: ({ stay }) => stay("Ada") })
const usual = { Dialing: dialing, Connecting: connecting, Talking: talking }
const programOf = (workflow: unknown) => ({ Definition: Call, workflow })
type SlowPing = (context: { readonly stay: () => Stay }) => Effect.Effect<Stay>
const aMinute = Effect.sleep("1 minute")

describe.each(["memory", "a journal", "a slow journal"] as const)("in %s", (place) => {
  it.each([
    ["before", 30, "Talking"],
    ["after", 90, "Ended"]
  ] as const)("a signal that was sent %s a timer was due is judged then, even by a late worker", (_, at, expected) => {
    const Dialing = dialing.after("1 minute", ({ to }) => Effect.as(aMinute, to.Connecting()))
    return playIn(place, programOf(Call.implement({ ...usual, Dialing })), function* ({ send, state, whileDown }) {
      yield* whileDown(Effect.all([Effect.sleep(at * 1000), send("Bye"), aMinute]))
      expect(yield* Effect.delay(state, "5 minutes")).toBe(expected)
    })
  })

  it.each([
    ["during", 30, "Talking"],
    ["after", 90, "Ended"]
  ] as const)("a signal that was sent %s a delay is judged then, even by a late worker", (_, at, expected) => {
    const Connecting = Call.task("Connecting", ({ to }) => to.Talking.after("1 minute"))
    return playIn(place, programOf(Call.implement({ ...usual, Connecting })), function* ({ send, state, whileDown }) {
      yield* Effect.andThen(send("Answer"), Effect.sleep(100))
      yield* whileDown(Effect.all([Effect.sleep(at * 1000), send("Bye"), aMinute]))
      expect(yield* Effect.delay(state, "5 minutes")).toBe(expected)
    })
  })

  it.each([
    [["Skip", "Bye"], "Ended"],
    [["Bye", "Skip"], "Talking"]
  ] as const)("during a delay, %s keep their order if the first or second ends that delay", (signals, expected) => {
    const Dialing = Call.wait("Dialing", { Answer: ({ to }) => to.Connecting.after("1 hour") })
    const Connecting = Call.wait("Connecting", { Bye: ({ stay }) => stay() }).on({
      Skip: async ({ to }) => to.Talking()
    })
    const workflow = Call.implement({ ...usual, Dialing, Connecting })
    return playIn(place, programOf(workflow), function* ({ send, state, whileDown }) {
      yield* Effect.andThen(send("Answer"), aMinute)
      yield* whileDown(send(...signals))
      expect(yield* Effect.delay(state, "5 minutes")).toBe(expected)
    })
  })

  it("a signal for `.on` that was sent during a delay is handled, even by a late worker", () => {
    const Connecting = Call.task("Connecting", ({ to }) => to.Talking.after("1 minute"))
    const Talking = Call.task("Talking", () => Effect.never).on({ Bye: ({ to }) => to.Ended() })
    const workflow = Call.implement({ ...usual, Connecting, Talking })
    return playIn(place, programOf(workflow), function* ({ send, state, whileDown }) {
      yield* Effect.andThen(send("Answer"), Effect.sleep(100))
      yield* whileDown(Effect.all([Effect.sleep("30 seconds"), send("Who", "Bye"), aMinute]))
      expect(yield* Effect.delay(state, "5 minutes")).toBe("Ended")
    })
  })

  it("a wait refuses a stray request before a later `.on` handler starts", () => {
    const Dialing = Call.wait("Dialing", { Answer: ({ to }) => Effect.as(Effect.sleep(100), to.Connecting()) })
    const Connecting = Call.wait("Connecting", { Skip: ({ to }) => to.Talking() }).on({
      Ping: ({ stay }) => Effect.as(aMinute, stay())
    })
    const workflow = Call.implement({ ...usual, Dialing, Connecting })
    return playIn(place, programOf(workflow), function* ({ replies, send, whileDown }) {
      yield* Effect.andThen(whileDown(send("Answer", "Who", "Ping")), Effect.sleep("10 seconds"))
      expect(replies).toEqual([undefined, "NotWaiting", undefined])
    })
  })

  it("a signal passes through a delay of zero", () => {
    const Connecting = Call.task("Connecting", ({ to }) => to.Talking.after(0))
    return playIn(place, programOf(Call.implement({ ...usual, Connecting })), function* ({ send, state, whileDown }) {
      yield* whileDown(send("Answer", "Bye"))
      expect(yield* Effect.delay(state, "1 minute")).toBe("Ended")
    })
  })

  it.each([
    ["Ping", "Ended"],
    ["Skip", "Talking"]
  ] as const)(
    "a later `%s` for the `.on` of a passing state drops a signal only by a transition",
    (later, expected) => {
      const Connecting = connecting.on({
        Ping: ({ stay }) => Effect.as(aMinute, stay()),
        Skip: ({ to }) => to.Talking()
      })
      return playIn(place, programOf(Call.implement({ ...usual, Connecting })), function* ({ send, state, whileDown }) {
        yield* whileDown(send("Answer", "Bye", later))
        expect(yield* Effect.delay(state, "5 minutes")).toBe(expected)
      })
    }
  )

  it("a signal waits behind one whose handler is retried after a short delay", () => {
    const Dialing = Call.wait("Dialing", {
      Answer: ({ attempt, to }) => (attempt < 3 ? Effect.fail(new Down()) : Effect.succeed(to.Connecting()))
    }).retry({ times: 3, delay: "1 second" })
    return playIn(place, programOf(Call.implement({ ...usual, Dialing })), function* ({ send, state }) {
      yield* Effect.all([send("Answer", "Bye"), Effect.sleep(500), send("Bye")])
      expect(yield* Effect.delay(state, "1 minute")).toBe("Ended")
    })
  })

  it("a stray request is refused while the state works, and does not wait for a later handler", () => {
    const Connecting = Call.task("Connecting", ({ to }) => Effect.as(Effect.sleep("1 hour"), to.Talking()))
    const Dialing = Call.wait("Dialing", { Answer: ({ to }) => Effect.as(aMinute, to.Connecting()) })
    const workflow = Call.implement({ ...usual, Dialing, Connecting })
    return playIn(place, programOf(workflow), function* ({ replies, send, whileDown }) {
      yield* Effect.andThen(whileDown(send("Who", "Answer", "Who")), Effect.sleep("10 seconds"))
      expect(replies).toEqual(["NotWaiting", undefined, "pending"])
      yield* Effect.all([aMinute, send("Who"), Effect.sleep("10 seconds")])
      expect(replies).toEqual(["NotWaiting", undefined, "NotWaiting", "NotWaiting"])
    })
  })

  it("a split drops the second signal for a branch that has had its own", () => {
    const Connecting = Call.split("Connecting", { bye: Workflow.signal("Bye"), skip: Workflow.signal("Skip") }).join(
      Join.all,
      ({ to }) => to.Talking()
    )
    return playIn(place, programOf(Call.implement({ ...usual, Connecting })), function* ({ send, state, whileDown }) {
      yield* whileDown(send("Answer", "Bye", "Bye", "Skip"))
      expect(yield* Effect.delay(state, "1 minute")).toBe("Talking")
    })
  })

  const slowPing = { Ping: ({ stay }: { readonly stay: () => Stay }) => Effect.as(aMinute, stay()) }
  const anHour = Call.task("Connecting", ({ to }) => Effect.as(Effect.sleep("1 hour"), to.Talking()))

  it.each([
    ["a task", anHour.on(slowPing).after("30 seconds", ({ to }) => to.Talking())],
    ["a wait", Call.wait("Connecting", slowPing).after("30 seconds", ({ to }) => to.Talking())]
  ])("in %s, a signal waits behind a timer that a slow handler holds up, even if others follow it", (_, Connecting) =>
    playIn(place, programOf(Call.implement({ ...usual, Connecting })), function* ({ send, state }) {
      yield* Effect.all([send("Answer"), Effect.sleep(100), send("Ping"), Effect.sleep("40 seconds")])
      yield* send("Bye", "Ping")
      expect(yield* Effect.delay(state, "5 minutes")).toBe("Ended")
    })
  )

  it("work that begins after a slow `.on` handler drops the signal behind that handler", () => {
    const Dialing = Call.wait("Dialing", { Answer: ({ to }) => Effect.as(Effect.sleep(100), to.Connecting()) })
    const workflow = Call.implement({ ...usual, Dialing, Connecting: anHour.on(slowPing) })
    return playIn(place, programOf(workflow), function* ({ replies, send, whileDown }) {
      yield* Effect.andThen(whileDown(send("Answer", "Ping", "Who")), Effect.sleep("50 seconds"))
      expect(replies[2]).toBe("pending")
      yield* aMinute
      expect(replies[2]).toBe("NotWaiting")
    })
  })

  it("during a delay, the `.on` handler of the state that has ended does not keep a signal", () => {
    const Connecting = Call.task("Connecting", ({ to }) => to.Talking.after("1 minute")).on({
      Bye: ({ stay }) => stay()
    })
    return playIn(place, programOf(Call.implement({ ...usual, Connecting })), function* ({ send, state }) {
      yield* Effect.all([send("Answer"), Effect.sleep("30 seconds"), send("Bye")])
      expect(yield* Effect.delay(state, "5 minutes")).toBe("Talking")
    })
  })

  it("a signal whose own handler fails is handled again by the retry", () => {
    const Talking = Call.wait("Talking", {
      Bye: ({ attempt, to }) => (attempt < 3 ? Effect.fail(new Down()) : Effect.succeed(to.Ended()))
    }).retry({ times: 3, delay: "1 second" })
    return playIn(place, programOf(Call.implement({ ...usual, Talking })), function* ({ send, state }) {
      yield* send("Answer", "Bye")
      expect(yield* Effect.delay(state, "1 minute")).toBe("Ended")
    })
  })

  it("a split passes a signal that no branch takes to its `.on` handler", () => {
    const Connecting = Call.split("Connecting", { skip: Workflow.signal("Skip") })
      .join(Join.all, ({ to }) => to.Talking())
      .on({ Who: ({ stay }) => stay("nobody yet") })
    return playIn(place, programOf(Call.implement({ ...usual, Connecting })), function* ({ replies, send }) {
      yield* Effect.all([send("Answer"), Effect.sleep(100), send("Who", "Who"), aMinute])
      expect(replies).toEqual([undefined, "nobody yet", "nobody yet"])
    })
  })

  it.each([
    [2, 1, "Connecting"],
    [2, 2, "Talking"],
    [2, 3, "Ended"],
    [1, 2, "Talking"],
    [1, 3, "Ended"]
  ])("two forEach items with a concurrency of %i leave a burst of %i signals in %s", (concurrency, count, expected) => {
    const Connecting = Call.forEach("Connecting", () => ["a", "b"], Workflow.signal("Bye"), {
      concurrency,
      name: ({ item }) => item
    }).join(Join.all, ({ to }) => to.Talking())
    return playIn(place, programOf(Call.implement({ ...usual, Connecting })), function* ({ send, state, whileDown }) {
      yield* whileDown(send("Bye", "Answer", ...Array<string>(count).fill("Bye")))
      expect(yield* Effect.delay(state, "1 minute")).toBe(expected)
    })
  })

  it("a request that is still in line when the run ends gets `NotWaiting`", () =>
    playIn(place, programOf(Call.implement(usual)), function* ({ replies, send, whileDown }) {
      yield* Effect.andThen(whileDown(send("Answer", "Who", "Bye", "Who")), aMinute)
      expect(replies).toEqual([undefined, "Ada", undefined, "NotWaiting"])
    }))
})

describe("in memory", () => {
  const fork = <E>(workflow: Workflow.Workflow<typeof Call, E, never>) =>
    Effect.provide(Call.fork(), inMemoryLayer(workflow))

  it.effect("a signal is dropped even if the work ends before the scheduler's next task", () =>
    Effect.gen(function* () {
      const connected = yield* Deferred.make<void>()
      const Connecting = Call.task("Connecting", ({ to }) => Effect.as(Deferred.await(connected), to.Talking()))
      const run = yield* fork(Call.implement({ ...usual, Connecting }))
      yield* Effect.all([run.signal("Answer", 0), TestClock.adjust(1), TestClock.adjust(1)])
      yield* Effect.all([run.signal("Bye", 1), Deferred.succeed(connected, undefined), TestClock.adjust(1)])
      expect(yield* run.state).toBe("Talking")
    })
  )

  it.effect("a `TestClock` that jumps over the work does not let a signal through", () =>
    Effect.gen(function* () {
      const Connecting = Call.task("Connecting", ({ to }) => Effect.as(aMinute, to.Talking()))
      const run = yield* fork(Call.implement({ ...usual, Connecting }))
      yield* Effect.all([
        TestClock.adjust(1),
        run.signal("Answer", 0),
        run.signal("Bye", 1),
        TestClock.adjust("1 hour")
      ])
      expect(yield* run.state).toBe("Talking")
    })
  )

  it.each([
    [["Answer", "Bye"], "Ended"],
    [["Bye", "Answer"], "Talking"]
  ] as const)("between the attempts of a wait that has timed out, %s keep their order", (signals, expected) => {
    const Dialing = dialing.timeout("10 seconds").retry({ times: 1, delay: "1 second" })
    return playIn("memory", programOf(Call.implement({ ...usual, Dialing })), function* ({ send, state }) {
      yield* Effect.delay(send(...signals), 10_100)
      expect(yield* Effect.delay(state, "1 minute")).toBe(expected)
    })
  })

  it("a wait refuses a stray request under `runSync`", () => {
    const asking = Effect.flatMap(fork(Call.implement(usual)), (run) => Effect.flip(run.signal("Who", 0)))
    expect(Effect.runSync(Effect.scoped(asking))).toBeInstanceOf(NotWaiting)
  })

  it.effect("a long burst loses nothing in passing states, wherever Effect yields by itself", () =>
    Effect.gen(function* () {
      class Lamp extends Workflow.define("Lamp")
        .signals({ Begin: {}, On: { early: "drop" }, Off: { early: "drop" }, End: {} })
        .state("Idle", Schema.Void, ["Dark"])
        .state("Dark", Schema.Int, ["Warming", "Done"])
        .state("Warming", Schema.Int, ["Lit"])
        .state("Lit", Schema.Int, ["Dark"])
        .exit("Done", Schema.Int)
        .start("Idle") {}
      const run = yield* Lamp.implement({
        Idle: Lamp.wait("Idle", { Begin: ({ to }) => Effect.as(aMinute, to.Dark(0)) }),
        Dark: Lamp.wait("Dark", {
          On: ({ payload, to }) => to.Warming(payload),
          End: ({ payload, to }) => to.Done(payload)
        }),
        Warming: function* ({ payload, to }) {
          for (let step = payload % 100; step > 0; step--) yield* Effect.sync(() => step)
          return to.Lit(payload + 1)
        },
        Lit: Lamp.wait("Lit", { Off: ({ payload, to }) => to.Dark(payload) })
      }).fork()
      yield* run.signal("Begin")
      for (let count = 0; count < 1000; count++)
        for (const name of ["On", "On", "Off", "Off"] as const) yield* run.signal(name)
      yield* Effect.andThen(run.signal("End"), TestClock.adjust("1 minute"))
      expect((yield* yield* run.await).payload).toBe(1000)
    })
  )
})

describe("in a journal", () => {
  const withCalls = <A, E, R>(effect: Effect.Effect<A, E, R>) => Effect.provide(effect, Durable.client(Call))
  const stateAfterAMinute = withCalls(
    Effect.map(Effect.delay(Durable.get(Call, "c"), "1 minute"), ({ state }) => state)
  )
  const start = withCalls(Effect.andThen(Durable.start(Call, undefined, { id: "c" }), aMinute))
  const send = (...names: ReadonlyArray<"Answer" | "Bye" | "Ping">) =>
    withCalls(Effect.forEach(names, (name) => Call.signal("c", name, 0)))
  const workers = Durable.layer(Call.implement(usual))

  const noon = new Date(12 * 3_600_000)

  it.each([
    ["a timer", { Dialing: dialing.after(noon, ({ to }) => to.Connecting()) }, [], "Talking"],
    ["a delay's end", { Connecting: Call.task("Connecting", ({ to }) => to.Talking.after(noon)) }, ["Answer"], "Ended"]
  ] as const)("a late worker judges a signal that was sent at the very time of %s", (_, handlers, first, expected) =>
    playIn("a journal", programOf(Call.implement({ ...usual, ...handlers })), function* ({ send, state, whileDown }) {
      yield* Effect.andThen(send(...first), aMinute)
      const untilNoon = Effect.flatMap(Clock.currentTimeMillis, (now) => Effect.sleep(noon.getTime() - now))
      yield* whileDown(Effect.all([untilNoon, send("Bye"), aMinute]))
      expect(yield* Effect.delay(state, "5 minutes")).toBe(expected)
    })
  )

  it("a timer's handler that is repeated after a restart goes before a signal of the same millisecond", () => {
    const begun = Latch.makeUnsafe()
    const Dialing = dialing.after(noon, ({ to }) => Effect.as(Effect.andThen(begun.open, aMinute), to.Connecting()))
    return playIn(
      "a journal",
      programOf(Call.implement({ ...usual, Dialing })),
      function* ({ send, state, whileDown }) {
        yield* Effect.andThen(begun.await, whileDown(send("Bye")))
        expect(yield* Clock.currentTimeMillis).toBe(noon.getTime())
        expect(yield* Effect.delay(state, "5 minutes")).toBe("Ended")
      }
    )
  })

  it.live.each([
    [
      "a wait",
      (Ping: SlowPing) =>
        Call.wait("Dialing", { Ping: ({ stay }) => Ping({ stay }), Answer: ({ to }) => to.Connecting() })
    ],
    ["a wait with `.on`", (Ping: SlowPing) => dialing.on({ Ping })],
    [
      "a split",
      (Ping: SlowPing) =>
        Call.split("Dialing", { answer: Workflow.signal("Answer") })
          .join(Join.all, ({ to }) => to.Connecting())
          .on({ Ping })
    ]
  ] as const)("a signal keeps its turn if %s needs several calls of `Durable.work` for a burst", ([, dialingWith]) =>
    play(function* () {
      const Dialing = dialingWith(({ stay }) => Effect.as(Effect.sleep("6 seconds"), stay()))
      const work = Durable.work(Durable.layer(Call.implement({ ...usual, Dialing })), { timeout: "10 seconds" })
      yield* Effect.all([start, work, send("Ping", "Ping", "Ping", "Answer", "Bye"), work])
      expect(yield* stateAfterAMinute).toBe("Dialing")
      yield* Effect.repeat(work, { until: (next) => next === undefined, times: 5 })
      expect(yield* stateAfterAMinute).toBe("Ended")
    })
  )

  it.live("`Durable.work` drops a stray signal, and has no more work because of it", () =>
    play(function* () {
      const work = Durable.work(workers)
      const [, next] = yield* Effect.all([start, work])
      expect(yield* Effect.andThen(send("Bye"), work)).toEqual(next)
      expect(yield* Effect.andThen(send("Answer"), work)).toEqual(next)
      expect(yield* stateAfterAMinute).toBe("Talking")
    })
  )

  it.live("a signal waits behind more signals than a run is loaded with", () =>
    play(function* () {
      const Dialing = Call.wait("Dialing", { Ping: ({ stay }) => stay(), Answer: ({ to }) => to.Connecting() })
      const workers = boot(Durable.layer(Call.implement({ ...usual, Dialing })))
      yield* Effect.flatMap(workers, (stop) => Effect.andThen(start, stop))
      yield* Effect.andThen(send(...Array.from({ length: 150 }, () => "Ping" as const), "Answer", "Bye"), workers)
      expect(yield* stateAfterAMinute).toBe("Ended")
    })
  )

  it.each([
    [["Answer", "Bye"], "Ended"],
    [["Bye", "Answer"], "Talking"]
  ] as const)("%s keep their order if they arrive while a finalizer delays unloading the run", (signals, expected) => {
    const Dialing = Call.wait("Dialing", {
      Ping: ({ stay }) =>
        Effect.as(
          Effect.addFinalizer(() => aMinute),
          stay()
        ),
      Answer: ({ to }) => to.Connecting()
    })
    return playIn("a journal", programOf(Call.implement({ ...usual, Dialing })), function* ({ send, state }) {
      yield* Effect.all([send("Ping"), Effect.sleep("30 seconds"), send(...signals)])
      expect(yield* Effect.delay(state, "5 minutes")).toBe(expected)
    })
  })

  it.live("signals that are still in line when the run ends do not stay in its inbox", () =>
    play(function* () {
      yield* Effect.all([start, send("Answer", "Bye", "Bye", "Bye"), boot(workers)])
      expect(yield* stateAfterAMinute).toBe("Ended")
      const journal = yield* Durable.Journal
      const run = yield* journal.find("Call", "c", true)
      expect(yield* journal.inbox([run!.key])).toEqual([])
    })
  )

  it.live("stray signals do not fill the inbox of a run that works", () =>
    play(function* () {
      const Connecting = Call.task("Connecting", () => Effect.never).on({ Skip: ({ to }) => to.Talking() })
      yield* Effect.all([boot(Durable.layer(Call.implement({ ...usual, Connecting }))), start])
      yield* Effect.all([send("Answer", "Bye", "Bye"), aMinute, send("Bye"), aMinute])
      const journal = yield* Durable.Journal
      const run = yield* journal.find("Call", "c", true)
      expect([run?.status, yield* journal.inbox([run!.key])]).toEqual(["running", []])
    })
  )

  it.live("a paused run drops the signal", () =>
    play(function* () {
      yield* Effect.all([boot(workers), start, withCalls(Durable.pause(Call, "c")), aMinute])
      yield* Effect.andThen(send("Answer", "Bye"), withCalls(Durable.resume(Call, "c")))
      expect(yield* stateAfterAMinute).toBe("Talking")
    })
  )

  it.live("a worker that is handing the run back leaves new signals and requests to the next worker", () =>
    play(function* () {
      const Dialing = Call.wait("Dialing", { Answer: ({ to }) => Effect.as(Effect.sleep(200), to.Connecting()) })
      const workers = boot(Durable.layer(Call.implement({ ...usual, Dialing }), { shutdownTimeout: 0 }))
      const journal = yield* Durable.Journal
      const { commit } = journal
      const slow: typeof commit = (change) => Effect.delay(commit(change), change.standing ? "3 seconds" : 0)
      Object.assign(journal, { commit: slow })
      const stop = yield* workers
      yield* Effect.all([start, send("Answer"), Effect.sleep(100), Effect.forkChild(stop), Effect.sleep(100)])
      const asking = yield* Effect.forkChild(withCalls(Call.signal("c", "Who", 0)))
      yield* Effect.all([Effect.sleep(100), send("Bye"), aMinute, workers])
      expect([yield* stateAfterAMinute, yield* Fiber.join(asking)]).toEqual(["Ended", "Ada"])
    })
  )

  it.live("the signal cannot start a run", () =>
    play(function* () {
      const starting = Durable.signal(Call, "c", { signal: "Bye", payload: 0, start: { input: undefined } })
      expect(String(yield* Effect.exit(withCalls(starting)))).toContain("a new run would drop this signal")
    })
  )

  it.live.each([
    ["drop", "keep", "Ended"],
    ["keep", "drop", "Ended"]
  ] as const)("after a deploy from %s to %s, pending signals do not keep waking runs", ([before, after, expected]) =>
    play(function* () {
      const [Before, After] = [callWith(before), callWith(after)]
      const layerOf = (D: typeof Before) =>
        Durable.layer(
          D.implement({
            Dialing: D.wait("Dialing", { Answer: ({ to }) => to.Connecting() }),
            Connecting: ({ to }) => to.Talking(),
            Talking: D.wait("Talking", { Bye: ({ to }) => to.Ended() })
          })
        )
      const stop = yield* boot(layerOf(Before))
      yield* Effect.gen(function* () {
        for (const id of ["stray", "c"]) yield* Durable.start(Before, undefined, { id })
        yield* Effect.andThen(aMinute, stop)
        yield* Effect.all([
          Before.signal("stray", "Bye", 0),
          Before.signal("c", "Answer", 0),
          Before.signal("c", "Bye", 1)
        ])
      }).pipe(Effect.provide(Layer.fresh(Durable.client(Before))))
      const journal = yield* Durable.Journal
      const { commit } = journal
      let commits = 0
      const counting: typeof commit = (change) => Effect.andThen(Effect.sleep(++commits), commit(change))
      Object.assign(journal, { commit: counting })
      yield* boot(layerOf(After))
      expect(yield* stateAfterAMinute).toBe(expected)
      expect(commits).toBeLessThan(8)
    })
  )
})

it("`Testing.explore` covers the orders in which the signal is handled, and those in which it is dropped", async () => {
  const Dialing = Call.wait("Dialing", { Answer: ({ to }) => Effect.as(aMinute, to.Connecting()) })
  const lastStates = new Set<string>()
  const search = Testing.explore(Call.implement({ ...usual, Dialing }), undefined, {
    signals: [
      { signal: "Answer", payload: 0 },
      { signal: "Bye", payload: 1 }
    ],
    world: Testing.world({}),
    deaths: 0,
    invariant: ({ run }) => lastStates.add(run.state).size > 0 || "no state"
  })
  expect((await Effect.runPromise(search)).leftOut).toEqual([])
  expect([...lastStates]).toEqual(expect.arrayContaining(["Talking", "Ended"]))
})
