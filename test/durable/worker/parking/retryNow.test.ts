/** `retry` with `now` ends the delay before an attempt and nothing else, and succeeds only if it has done so. */
import { describe, expect, it } from "@effect/vitest"
import { DateTime, Effect, Fiber, Layer } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Guard from "sluice/guard"
import { make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { encodedJournal } from "../../../../src/durable/journal/encodedJournal.ts"
import { boot } from "../../../support/business.ts"
import {
  drop,
  type Form,
  forms,
  hourly,
  Parcel,
  playWithCarriers,
  retryNow,
  Shipment,
  send,
  start,
  statusAfter,
  workerOf
} from "../outages/parcels.ts"

const begin = (Book: object, concurrency?: number) =>
  Effect.tap(boot(workerOf(Book, concurrency)), Effect.andThen(start(), Effect.sleep("2 minutes")))

const refusal = expect.stringContaining("`now` needs a run that waits")

const through = (journal: Durable.Journal) =>
  Effect.provide(Layer.provide(Layer.fresh(Durable.client(Parcel)), Layer.succeed(Durable.Journal, journal)))

/** Starts a worker, which `kill` ends without another write. `inWorker` gives an Effect a client in that process. */
const bootMortal = Effect.fnUntraced(function* (Book: object) {
  const journal = yield* Durable.Journal
  let isDead = false
  const mortal: Durable.Journal = {
    ...journal,
    commit: (change) => Effect.suspend(() => (isDead ? Effect.succeed("Lost" as const) : journal.commit(change)))
  }
  const stop = yield* boot(Layer.provide(workerOf(Book), Layer.succeed(Durable.Journal, mortal)))
  const kill = Effect.suspend(() => {
    isDead = true
    return stop
  })
  return { kill, inWorker: through(mortal) }
})

describe.each(Object.entries(forms))("%s", (name, form) => {
  const isPoll = name.includes("poll")

  it.live.each(["with room", "full", "stopped", "restarted"])(
    "keeps its key, its count and its later delays (worker %s)",
    (worker) =>
      playWithCarriers(function* ({ carriers }) {
        const stop = yield* begin(form(carriers), worker === "full" ? 1 : undefined)
        if (worker === "stopped" || worker === "restarted") yield* stop
        if (worker === "restarted") yield* boot(workerOf(form(carriers)))
        expect(yield* Effect.flip(Durable.retry(Parcel, "p", { now: false }))).toMatchObject({ _tag: "RunNotReady" })
        expect(yield* Effect.provideService(retryNow(), Durable.Operator, "Ada")).toBe("accepted")
        if (worker === "stopped") {
          expect(yield* retryNow()).toEqual(refusal)
          yield* boot(workerOf(form(carriers)))
        }
        yield* Effect.sleep("61 minutes")
        carriers.isDown = false
        expect([yield* retryNow(), yield* statusAfter(1)]).toEqual(["accepted", expect.stringMatching(/done/)])
        expect(carriers.calls.map(({ minute }) => minute)).toEqual([0, 2, 62, 63])
        expect(new Set(carriers.calls.map(({ key }) => key)).size).toBe(1)
        if (!isPoll && name !== "a compensation")
          expect(carriers.calls.map(({ attempt }) => attempt)).toEqual([1, 2, 3, 4])
        expect(yield* Durable.actions(Parcel, "p")).toMatchObject([{ action: "retry", by: "Ada" }])
      })
  )

  it.live("shows its next attempt until that begins", () =>
    playWithCarriers(function* ({ carriers }) {
      const shown = Effect.map(Durable.get(Parcel, "p"), ({ retrying, wakeAt }) => [
        wakeAt && Math.round(DateTime.toEpochMillis(wakeAt) / 60_000),
        retrying
      ])
      yield* begin(form(carriers))
      expect(yield* shown).toEqual([60, isPoll ? undefined : { failedAttempts: 1, error: "Down" }])
      carriers.millis = 5000
      yield* retryNow()
      expect([yield* Effect.delay(shown, 1000), yield* retryNow()]).toEqual([[undefined, undefined], refusal])
    })
  )

  it.live("does not get its delay back after a crash during the early attempt", () =>
    playWithCarriers(function* ({ carriers }) {
      const { inWorker, kill } = yield* bootMortal(form(carriers))
      yield* Effect.andThen(inWorker(start()), Effect.sleep("2 minutes"))
      Object.assign(carriers, { isDown: false, millis: 5000 })
      expect(yield* inWorker(retryNow())).toBe("accepted")
      yield* Effect.andThen(Effect.delay(kill, 1000), boot(workerOf(form(carriers))))
      expect([yield* statusAfter(2), carriers.calls.length]).toEqual([expect.stringMatching(/done/), 3])
    })
  )

  it.live.each([false, true])("is reached by a client that lacks the journal's codec (%#)", (isStopped) =>
    playWithCarriers(function* ({ carriers, memory }) {
      const journal = encodedJournal(make(memory), { encode: encodeURIComponent, decode: decodeURIComponent })
      const worker = Layer.provide(workerOf(form(carriers)), Layer.succeed(Durable.Journal, journal))
      yield* start()
      const stop = yield* Effect.tap(boot(worker), Effect.sleep("2 minutes"))
      if (isStopped) yield* stop
      carriers.isDown = false
      expect(yield* retryNow()).toBe("accepted")
      if (isStopped) yield* boot(worker)
      expect(yield* statusAfter(1)).toMatch(/done/)
    })
  )
})

it.live.each<[string, Form]>([
  ["a deadline", () => Parcel.wait("Book", { Note: send }).after("1 hour", drop)],
  ["a delayed transition", () => Parcel.task("Book", ({ to }) => to.Sent.after("1 hour"))],
  [
    "a shared rate",
    (c) =>
      c.task
        .guard(Guard.sharedRate("carrier", () => ({ limits: { calls: { limit: 1, window: "1 hour" } } })))
        .retry({ times: 1, delay: "10 seconds" })
  ],
  ["a block", (c) => c.task],
  ["the run's end", () => Parcel.task("Book", send)]
])("`now` is refused, and changes nothing, at %s", ([, form]) =>
  playWithCarriers(function* ({ carriers }) {
    yield* begin(form(carriers))
    const before = [yield* Durable.get(Parcel, "p"), carriers.calls.length]
    expect(yield* Effect.provideService(retryNow(), Durable.Operator, "Ada")).toEqual(refusal)
    expect([yield* Effect.delay(Durable.get(Parcel, "p"), "1 minute"), carriers.calls.length]).toEqual(before)
    expect(yield* Durable.actions(Parcel, "p")).toEqual([])
  })
)

it.live.each([false, true])("`now` does not end the grace period after a crash (%#)", (isStopped) =>
  playWithCarriers(function* ({ carriers }) {
    const Book = carriers.task.undo(carriers.cancel, { grace: "10 minutes", retry: hourly })
    const { inWorker, kill } = yield* bootMortal(Book)
    carriers.millis = 5000
    yield* Effect.all([inWorker(start()), Effect.delay(kill, 1000), Durable.cancel(Parcel, "p")])
    const stop = yield* Effect.tap(boot(workerOf(Book)), Effect.sleep("1 minute"))
    if (isStopped) yield* stop
    expect(yield* retryNow()).toEqual(refusal)
    if (isStopped) yield* boot(workerOf(Book))
    expect([yield* statusAfter(11), carriers.minutesOf("cancel")]).toEqual(["cancelled", [10]])
  })
)

describe.each<[string, Form]>([
  ["a task's timeout", (c) => c.task.retry(hourly).timeout("30 minutes").catch(send)],
  [
    "a branch's timeout",
    (c) =>
      Workflow.perform(Parcel, "Book", {
        a: c.activity.policy((work) => work.retry(hourly).timeout("30 minutes")).with(() => "down")
      }).join(Join.allSettled, send)
  ],
  ["`within`", (c) => c.split.join(Join.allSettled({ within: "30 minutes" }), send).on({ Note: ({ stay }) => stay() })]
])("%s", (_, form) => {
  it.live("keeps its time, and admits an early attempt that would have missed it", () =>
    playWithCarriers(function* ({ carriers }) {
      yield* yield* begin(form(carriers))
      yield* Effect.andThen(boot(workerOf(form(carriers))), Durable.signal(Parcel, "p", { signal: "Note" }))
      expect(yield* Effect.delay(retryNow(), 1000)).toBe("accepted")
      expect(yield* statusAfter(27)).not.toBe("done")
      expect([yield* statusAfter(2), carriers.minutesOf()]).toEqual(["done", [0, 2]])
    })
  )

  it.live("makes `now` fail once it has expired, even if no worker has noticed", () =>
    playWithCarriers(function* ({ carriers }) {
      yield* yield* begin(form(carriers))
      expect(yield* Effect.delay(retryNow(), "30 minutes")).toEqual(refusal)
    })
  )
})

it.live.each(["pause", "cancel"] as const)("`now` is refused after a `%s` that no worker has seen", (command) =>
  playWithCarriers(function* ({ carriers }) {
    yield* yield* begin(forms["an activity"](carriers))
    yield* (command === "pause" ? Durable.pause : Durable.cancel)(Parcel, "p")
    expect(yield* retryNow()).toContain("no further attempt")
  })
)

it.live("`now` waits for a signal handler that has woken a parked run", () =>
  playWithCarriers(function* ({ carriers }) {
    yield* begin(carriers.task.retry(hourly).on({ Note: ({ stay }) => Effect.as(Effect.sleep(500), stay()) }))
    yield* Durable.signal(Parcel, "p", { signal: "Note" })
    expect([yield* Effect.delay(retryNow(), 100), yield* statusAfter(1), carriers.minutesOf()]).toEqual([
      "accepted",
      "waiting",
      [0, 2]
    ])
  })
)

it.live("`now` reaches a branch while its sibling is working", () =>
  playWithCarriers(function* ({ carriers }) {
    yield* begin(
      Workflow.perform(Parcel, "Book", { a: carriers.retried.with(() => "down"), b: () => Effect.never }).join(
        Join.any,
        send
      )
    )
    carriers.isDown = false
    expect([yield* retryNow(), yield* statusAfter(1)]).toEqual(["accepted", "done"])
  })
)

it.live("a parent names its waiting child, which refuses `now` once that parent is cancelled", () =>
  playWithCarriers(function* ({ carriers }) {
    const Book = Shipment.split("Book", { a: Workflow.call(Parcel, () => "down") }).join(Join.all, send)
    yield* boot(workerOf(forms["an activity"](carriers)))
    const stopParent = yield* boot(workerOf(Book, undefined, Shipment))
    yield* Durable.start(Shipment, "", { id: "s" })
    const { id } = (yield* Effect.delay(Durable.list(Parcel), "2 minutes"))[0]!
    const { message } = yield* Effect.flip(Durable.retry(Shipment, "s", { now: true }))
    expect(message).toContain(`waits for run '${id}' of workflow 'Parcel'`)
    expect(yield* retryNow(id)).toBe("accepted")
    yield* Effect.andThen(stopParent, Durable.cancel(Shipment, "s"))
    expect(yield* Effect.delay(retryNow(id), "10 minutes")).toContain("no further attempt")
    expect(carriers.minutesOf()).toEqual([0, 2])
  })
)

it.live("a request that the worker never sees is no success, and its successor discards it", () =>
  playWithCarriers(function* ({ carriers, memory }) {
    const deaf: Durable.Journal = { ...make(memory), messagesSince: () => Effect.succeed([]) }
    const stop = yield* boot(Layer.provide(workerOf(forms["an item"](carriers)), Layer.succeed(Durable.Journal, deaf)))
    yield* start()
    expect(yield* Effect.delay(retryNow(), "2 minutes")).toContain("the attempt may still happen")
    yield* Effect.all([stop, boot(workerOf(forms["an item"](carriers))), Effect.sleep("2 minutes")])
    expect([yield* retryNow(), yield* statusAfter(1), carriers.minutesOf()]).toEqual(["accepted", "running", [0, 4]])
  })
)

it.live("a slow request does not restore the attempt count from before another operator's", () =>
  playWithCarriers(function* ({ carriers, memory }) {
    yield* begin(forms["a task"](carriers))
    const journal = make(memory)
    const slow = through({ ...journal, revise: (...args) => Effect.delay(journal.revise(...args), 4000) })
    const late = yield* Effect.forkChild(slow(retryNow()))
    yield* Effect.all([Effect.delay(retryNow(), 500), Fiber.join(late), Effect.sleep("1 minute")])
    expect(carriers.calls.map(({ attempt }) => attempt)).toEqual([1, 2, 3])
  })
)

it.live.each(["a task", "a guarded task", "an activity"] as const)(
  "releasing many runs of %s respects `concurrency`",
  (name) =>
    playWithCarriers(function* ({ carriers }) {
      yield* boot(workerOf(forms[name](carriers), 4))
      const ids = yield* Effect.forEach(Array(30).keys(), (n) => start(`p${n}`))
      yield* Effect.sleep("1 minute")
      carriers.isDown = false
      const answers = yield* Effect.forEach(ids, (id) => retryNow(id), { concurrency: "unbounded" })
      expect(new Set(answers)).toEqual(new Set(["accepted"]))
      expect([yield* Effect.delay(Durable.counts(Parcel), "1 minute"), carriers.peak]).toEqual([{ done: 30 }, 4])
    })
)

it.live.each([{ visit: 0 }, { skipSignal: true }, { from: { Book: "" } }])(
  "`now` cannot be combined with %o",
  (other) =>
    playWithCarriers(function* () {
      const defect = yield* Effect.catchDefect(Durable.retry(Parcel, "p", { now: true, ...other }), Effect.succeed)
      expect(defect).toMatchObject({ _tag: "InvalidOptions" })
    })
)
