/** A full worker parks the splits that only wait to retry. Parking changes nothing that a partner or a handler can see. */

import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schedule, Schema, Semaphore } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Guard from "sluice/guard"
import * as Observer from "sluice/observer"
import { boot } from "../../../support/business.ts"
import { Desk } from "../limits/shop.ts"
import {
  type Carriers,
  drop,
  type Form,
  forms,
  hourly,
  opaque,
  Parcel,
  playWithCarriers,
  Shipment,
  send,
  start,
  statusAfter,
  workerOf
} from "../outages/parcels.ts"

const often = { delay: "10 minutes", maxDelay: "10 minutes", times: 1 } as const

const daily = Guard.sharedRate("carrier", () => ({ limits: { calls: { limit: 1, window: "1 day" } } }))

const down = (c: Carriers) => c.retried.with(() => "down")
const plain = (c: Carriers) =>
  Parcel.split("Book", { a: (context) => c.book("down", context) }).journal({ a: Schema.String })
const pair = (c: Carriers, b: string) =>
  Parcel.split("Book", {
    a: (context) =>
      Effect.andThen(
        context.store.update("count", (n) => n + 1),
        c.book("down", context)
      ),
    b: (context) => c.book(b, context)
  })
const storedPair = (c: Carriers, b: string) => pair(c, b).journal({ a: Schema.String, b: Schema.String })

class Declined extends Error {}

const parked: Record<string, Form> = {
  "an activity": forms["an activity"],
  "a branch without a journal": forms["a branch"],
  "an async activity": (c) =>
    Workflow.perform(Parcel, "Book", {
      a: Workflow.activity(async (_: null, { abortSignal, attempt }) => {
        c.calls.push({ name: "down", key: `${abortSignal.aborted}`, attempt, minute: 0 })
        throw new Declined()
      }, Schema.Void)
        .policy((work) => work.retry(hourly))
        .with(() => null)
    }).join(Join.all, send),
  "a backoff": (c) =>
    plain(c)
      .policy({ a: (work) => work.retry({ delay: "10 minutes", times: 3 }) })
      .join(Join.all, send),
  "a schedule with a time limit": (c) =>
    plain(c)
      .policy({
        a: (work) => work.retry({ schedule: Schedule.upTo(Schedule.spaced("20 minutes"), { duration: "50 minutes" }) })
      })
      .join(Join.all, send),
  "a timeout and a guard for each attempt": (c) =>
    plain(c)
      .policy({ a: (work) => work.timeout(5).guard(opaque).retry(hourly) })
      .join(Join.all, send),
  "a retry inside a retry": (c) =>
    plain(c)
      .policy({ a: (work) => work.retry({ times: 1, delay: 100 }).retry(often).retry(hourly) })
      .join(Join.all, send),
  "a retry around the state": (c) =>
    plain(c)
      .policy({ a: (work) => work.retry(hourly) })
      .join(Join.all, send)
      .retry(often),
  "a catch around the state": (c) => c.split.join(Join.all, send).catch(drop),
  "a distant timeout of the branch": (c) =>
    plain(c)
      .policy({ a: (work) => work.retry(hourly).timeout("150 minutes") })
      .join(Join.all, send),
  "a distant timeout of the state": (c) => c.split.join(Join.all, send).timeout("150 minutes").catch(drop),
  "a distant timer": (c) => c.split.join(Join.all, send).after("150 minutes", drop),
  "a timer that has fired": (c) => c.split.join(Join.all, send).remind("nudge", "1 minute", ({ stay }) => stay()),
  "a distant `within`": (c) => c.split.join(Join.allSettled({ within: "150 minutes" }), send),
  "a signal handler that stays": (c) =>
    c.split.join(Join.all, send).on({ Note: (context) => Effect.as(c.book("note", context), context.stay()) }),
  "a signal handler that leaves": (c) => c.split.join(Join.all, send).on({ Note: drop }),
  "a finished sibling": (c) =>
    storedPair(c, "up")
      .policy({ a: (work) => work.retry(hourly) })
      .join(Join.all, send),
  "a sibling that gives up": (c) =>
    storedPair(c, "down too")
      .policy({ a: (work) => work.retry(hourly), b: (work) => work.retry(often) })
      .join(Join.allSettled, send),
  "a sibling that is caught": (c) =>
    storedPair(c, "down too")
      .policy({ a: (work) => work.retry(hourly), b: (work) => work.retry(often).catch(() => "none") })
      .join(Join.all, send),
  "a sibling that times out": (c) =>
    storedPair(c, "up")
      .policy({ a: (work) => work.retry(hourly), b: (work) => work.timeout(5).catch(() => "none") })
      .join(Join.all, send),
  "a sibling that is undone and caught": (c) =>
    Workflow.perform(Parcel, "Book", {
      a: down(c),
      b: c.activity
        .policy((work) => work.retry(often).catch(() => "none"))
        .undo(c.cancel)
        .with(() => "down too")
    }).join(Join.all, send),
  "a sibling that changes the same store key": (c) =>
    Parcel.split("Book", {
      a: (context) =>
        Effect.andThen(
          context.store.update("count", (n) => n + 1),
          c.book("down", context)
        ),
      b: (context) =>
        Effect.andThen(
          context.store.update("count", (n) => n + 100),
          c.book("up", context)
        )
    })
      .journal({ b: Schema.String })
      .policy({ a: (work) => work.retry(hourly) })
      .join(Join.all, send),
  "a sibling that has not started": (c) =>
    Workflow.perform(Parcel, "Book", { a: down(c), b: c.retried.with(() => "up") }, { concurrency: 1 }).join(
      Join.all,
      send
    ),
  "a race": (c) =>
    Workflow.perform(Parcel, "Book", {
      a: down(c),
      b: c.activity
        .policy((work) => work.retry({ delay: "100 minutes", times: 1 }))
        .undo(c.cancel)
        .with(() => "down too")
    }).join(Join.any, send)
}

const kept: Record<string, Form> = {
  "an item": forms["an item"],
  "a guard around the state": forms["a guarded activity"],
  "a guard around the retries": (c) =>
    plain(c)
      .policy({ a: (work) => work.retry(hourly).guard(opaque) })
      .join(Join.all, send),
  "a rate around the retries": (c) =>
    plain(c)
      .policy({ a: (work) => work.retry(hourly).guard(daily) })
      .join(Join.all, send),
  "a finished sibling with its own guard": (c) =>
    storedPair(c, "up")
      .policy({
        a: (work) => work.retry(hourly),
        b: (work) => work.guard((call, context) => Effect.andThen(c.book("lock", context), call))
      })
      .join(Join.all, send),
  "a finished sibling without a journal": (c) =>
    pair(c, "up")
      .policy({ a: (work) => work.retry(hourly) })
      .join(Join.all, send),
  "a sibling whose error has a class": (c) =>
    Workflow.perform(Parcel, "Book", {
      a: down(c),
      b: Workflow.activity((_: null) => Effect.fail(new Declined()), Schema.Void).with(() => null)
    }).join(Join.allSettled, send),
  "a sibling that waits for a signal": (c) =>
    Workflow.perform(Parcel, "Book", { a: down(c), b: Workflow.signal("Note") }).join(Join.any, send),
  "a resource": (c) =>
    Parcel.split("Book", {
      a: (context) =>
        Effect.andThen(
          Effect.addFinalizer(() => Effect.ignore(c.book("unlock", context))),
          c.book("down", context)
        )
    })
      .policy({ a: (work) => work.timeout("1 minute").retry(hourly) })
      .join(Join.all, send),
  "a near timeout of the branch": (c) =>
    plain(c)
      .policy({ a: (work) => work.retry(hourly).timeout("119 minutes") })
      .join(Join.all, send),
  "a near timeout of the state": (c) => c.split.join(Join.all, send).timeout("119 minutes").catch(drop),
  "a near timer": (c) => c.split.join(Join.all, send).after("119 minutes", drop),
  "a near `within`": (c) => c.split.join(Join.allSettled({ within: "30 minutes" }), send)
}

const observe = (form: Form, concurrency: number, ending: string) =>
  playWithCarriers(function* ({ carriers }) {
    const retries: Array<string> = []
    const observer = Observer.layer((event) => {
      if (event._tag === "BranchRetried") retries.push(`${event.branch} ${Math.round(event.duration / 60_000)}`)
    })
    yield* boot(Layer.provide(workerOf(form(carriers), concurrency), observer))
    yield* start()
    const during = yield* statusAfter(5)
    yield* Durable.signal(Parcel, "p", { signal: "Note" })
    yield* Effect.sleep("80 minutes")
    carriers.isDown = ending !== "recovers"
    if (ending === "is cancelled") yield* Effect.ignore(Durable.cancel(Parcel, "p"))
    const { status, store } = yield* Effect.delay(Durable.get(Parcel, "p"), "6 hours")
    return { during, retries: retries.sort(), result: { calls: carriers.calls, status, store } }
  })

describe.each(["recovers", "keeps failing", "is cancelled"])(
  "a run that %s makes the same requests on a full worker",
  (ending) => {
    it.live.each(Object.entries({ ...parked, ...kept }))("with %s", ([name, form]) =>
      Effect.gen(function* () {
        const [withRoom, full] = [yield* observe(form, 2, ending), yield* observe(form, 1, ending)]
        expect(full.result).toEqual(withRoom.result)
        expect([withRoom.during, full.during]).toEqual(["running", name in parked ? "waiting" : "running"])
        // A parked retry is reported before its delay, so also if it never happens.
        if (ending === "keeps failing" && !name.includes("leaves")) expect(full.retries).toEqual(withRoom.retries)
      })
    )
  }
)

it.live("healthy runs get every slot, however many activities wait", () =>
  playWithCarriers(function* ({ carriers, warnings }) {
    yield* boot(workerOf(forms["an activity"](carriers), 5))
    for (let n = 0; n < 23; n++) yield* Effect.delay(start(`p${n}`), 100)
    yield* Effect.sleep("1 minute")
    for (let n = 0; n < 9; n++) yield* start(`healthy${n}`, "up")
    expect([yield* statusAfter(0.01, "healthy8"), carriers.peak, warnings]).toEqual(["done", 5, []])
  })
)

it.live.each([
  "an activity",
  "a distant timer",
  "a distant timeout of the branch",
  "a distant timeout of the state",
  "a distant `within`"
])("a pause has the same effect on a full worker, with %s", (name) =>
  Effect.forEach([2, 1], (concurrency) =>
    playWithCarriers(function* ({ carriers, warnings }) {
      yield* Effect.all([boot(workerOf(parked[name]!(carriers), concurrency)), start(), Effect.sleep("5 minutes")])
      carriers.isDown = false
      yield* Durable.pause(Parcel, "p")
      expect([yield* statusAfter(200), carriers.minutesOf()]).toEqual(["paused", [0]])
      expect(warnings.filter((warning) => warning.includes("has not paused"))).toEqual([])
    })
  )
)

it.live("the time that a parked run queues for a slot does not use up its schedule", () =>
  playWithCarriers(function* ({ carriers }) {
    const Book = Workflow.perform(Parcel, "Book", {
      a: carriers.activity
        .policy((work) =>
          work.retry({ schedule: Schedule.upTo(Schedule.spaced("2 minutes"), { duration: "5 minutes" }) })
        )
        .with(({ payload }) => payload)
    }).join(Join.all, send)
    yield* Effect.all([boot(workerOf(Book, 1)), start(), Effect.sleep("1 minute")])
    carriers.millis = 540_000
    yield* Effect.andThen(start("healthy", "up"), Effect.sleep("1 minute"))
    carriers.millis = 10
    expect([yield* statusAfter(60), carriers.minutesOf()]).toEqual(["blocked", [0, 10, 12, 14]])
  })
)

it.live("a finished sibling does not queue at its bulkhead again", () =>
  playWithCarriers(function* ({ carriers }) {
    const desk = yield* Semaphore.make(1)
    const Book = storedPair(carriers, "up")
      .policy({ a: (work) => work.retry(hourly), b: (work) => work.guard(Guard.bulkhead(Desk)).timeout(5000) })
      .join(Join.all, send)
    yield* Effect.andThen(boot(Layer.provide(workerOf(Book, 1), Layer.succeed(Desk, desk))), start())
    expect(yield* statusAfter(5)).toBe("waiting")
    carriers.isDown = false
    expect(yield* desk.withPermit(statusAfter(60))).toBe("done")
  })
)

it.live("a run whose own timeout is near stays in memory", () =>
  playWithCarriers(function* ({ carriers }) {
    yield* boot(workerOf(forms["an activity"](carriers), 1))
    yield* Durable.start(Parcel, "down", { id: "p", timeout: "119 minutes" })
    expect(yield* statusAfter(5)).toBe("running")
  })
)

const call = Shipment.task(
  "Book",
  Workflow.call(Parcel, () => "down", { Sent: ({ to }) => to.Sent(), Dropped: ({ to }) => to.Dropped() })
)
const branch = Shipment.split("Book", { a: Workflow.call(Parcel, () => "down") })

describe.each([
  [119, "running"],
  [125, "waiting"]
])("if its parent's limit is %i minutes, a child with an hour's delay is %s", (minutes, status) => {
  const limit = minutes * 60_000
  const parents = {
    "a call's timeout": call.timeout(limit),
    "a call's timer": call.after(limit, drop),
    "a branch's timeout": branch.policy({ a: (work) => work.timeout(limit) }).join(Join.all, send),
    "`within`": branch.join(Join.allSettled({ within: limit }), send),
    "the run's timeout": call
  }
  for (const isElsewhere of [false, true])
    it.live.each(Object.entries(parents))(`%s${isElsewhere ? ", read from the journal" : ""}`, ([, Book]) =>
      playWithCarriers(function* ({ carriers }) {
        const journal = yield* Durable.Journal
        // Workers know each other's runs only if they have the same journal object.
        const ofChild = Layer.succeed(Durable.Journal, isElsewhere ? { ...journal } : journal)
        yield* boot(workerOf(Book, undefined, Shipment))
        yield* Durable.start(Shipment, "", { timeout: Book === call ? limit : undefined })
        yield* Effect.delay(boot(Layer.provide(workerOf(forms["an activity"](carriers), 1), ofChild)), 100)
        expect(yield* Effect.delay(Durable.list(Parcel), "20 seconds")).toMatchObject([{ status }])
      })
    )
})

it.live.each([
  [2, []],
  [1, ["BranchInterrupted", "AttemptInterrupted", "RunParked", "RunResumed"]]
] as const)("observers see the events of a pause only if the worker is full (%#)", ([concurrency, expected]) =>
  playWithCarriers(function* ({ carriers }) {
    const seen: Array<string> = []
    const observer = Observer.layer(({ _tag }) => void seen.push(_tag))
    yield* boot(Layer.provide(workerOf(forms["an activity"](carriers), concurrency), observer))
    yield* Effect.andThen(start(), Effect.sleep("1 minute"))
    carriers.isDown = false
    expect(yield* statusAfter(61)).toBe("done")
    expect(seen.filter((tag) => /Parked|Resumed|Interrupted/.test(tag))).toEqual(expected)
  })
)

it.live("a step that keeps failing warns once, although its branches fail for the fourth time in different loads", () =>
  playWithCarriers(function* ({ carriers, warnings }) {
    const Book = storedPair(carriers, "down too")
      .policy({ a: (work) => work.retry({ ...hourly, times: 9 }), b: (work) => work.retry({ ...often, times: 99 }) })
      .join(Join.all, send)
    yield* boot(workerOf(Book, 1))
    yield* start()
    expect([yield* statusAfter(305), warnings]).toEqual(["waiting", [expect.stringContaining("has failed 4 times")]])
  })
)
