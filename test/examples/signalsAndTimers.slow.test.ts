/** Typical Temporal and XState programs, rewritten with states that handle signals and timers. */
import { assert, describe, it } from "@effect/vitest"
import { DateTime, Effect, Exit, Fiber, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Testing from "sluice/testing"
import { inMemoryLayer } from "../support/bothWays.ts"

// Several clients send requests to one run. Each gets its own reply, in order of arrival, and none has to retry.
const Job = Schema.Struct({ job: Schema.String })
class Cluster extends Workflow.durable("Cluster", { timeout: Infinity })
  .signal("Assign", Job, { reply: Schema.Array(Schema.Int), early: "keep" })
  .signal("Free", Job, { reply: Schema.Int, early: "keep" })
  .signal("Shutdown", Schema.Void)
  .state("Start", Schema.Int, ["Run"])
  .state("Run", Schema.Array(Schema.NullOr(Schema.String)), ["Run", "Down"])
  .exit("Down", Schema.Int)
  .start("Start") {}

const cluster = Cluster.implement({
  Start: ({ payload, to }) =>
    Effect.delay(Effect.succeed(to.Run(Array.from({ length: payload }, () => null))), "10 seconds"),
  Run: Cluster.wait("Run", {
    Assign: ({ payload, signal, stay, to }) => {
      const free = payload.flatMap((job, node) => (job === null ? [node] : [])).slice(0, 2)
      return free.length === 0
        ? stay([])
        : to.Run(payload.map((job, node) => (free.includes(node) ? signal.job : job))).reply(free)
    },
    Free: ({ payload, signal, to }) =>
      to
        .Run(payload.map((job) => (job === signal.job ? null : job)))
        .reply(payload.filter((job) => job === signal.job).length),
    Shutdown: ({ payload, to }) => to.Down(payload.filter((job) => job !== null).length)
  })
})

// A task with a reminder, and a deadline that can be extended.
class Delivery extends Workflow.durable("Delivery", { timeout: Infinity })
  .signal("Extend", Schema.DateTimeUtc)
  .state("Deliver", Schema.Struct({ order: Schema.String, until: Schema.DateTimeUtc }), [
    "Deliver",
    "Delivered",
    "Late"
  ])
  .exit("Delivered", Schema.String)
  .exit("Late", Schema.String)
  .start("Deliver") {}

const makeDelivery = (deliver: Effect.Effect<void>, remind: (order: string) => Effect.Effect<void>) =>
  Delivery.implement({
    Deliver: Delivery.task("Deliver", ({ payload, to }) => Effect.as(deliver, to.Delivered(payload.order)))
      .on({ Extend: ({ payload, signal, to }) => to.Deliver({ ...payload, until: signal }) })
      .remind("nudge", "1 day", ({ payload, stay }) => Effect.as(remind(payload.order), stay()), { since: "first" })
      .after(
        ({ payload }) => payload.until,
        ({ payload, to }) => to.Late(payload.order)
      )
  })

// A media player with two parallel regions, modelled as two workflows that run in one scope.
class Track extends Workflow.durable("Track", { timeout: Infinity })
  .signal("Toggle", Schema.Void)
  .state("Paused", Schema.Void, ["Playing"])
  .state("Playing", Schema.Void, ["Paused"])
  .start("Paused") {}

class Volume extends Workflow.durable("Volume", { timeout: Infinity })
  .signal("Turn", Schema.Int)
  .signal("Mute", Schema.Void)
  .state("Loud", Schema.Int, ["Loud", "Muted"])
  .state("Muted", Schema.Int, ["Loud"])
  .start("Loud") {}

const track = Track.implement({
  Paused: Track.wait("Paused", { Toggle: ({ to }) => to.Playing() }),
  Playing: Track.wait("Playing", { Toggle: ({ to }) => to.Paused() })
})
const volume = Volume.implement({
  Loud: Volume.wait("Loud", {
    Turn: ({ payload, signal, to }) => to.Loud(payload + signal),
    Mute: ({ payload, to }) => to.Muted(payload)
  }),
  Muted: Volume.wait("Muted", { Mute: ({ payload, to }) => to.Loud(payload), Turn: ({ stay }) => stay() })
})
const player = Effect.all({
  track: Effect.provide(Track.fork(), inMemoryLayer(track)),
  volume: Effect.provide(Volume.fork(5), inMemoryLayer(volume))
})

// An entry in a list of friends. It can be edited and saved, and the save can be cancelled while it is in progress.
class Friend extends Workflow.durable("Friend", { timeout: Infinity })
  .signal("Edit", Schema.String, { early: "drop" })
  .signal("Save", Schema.Void, { early: "drop" })
  .signal("Cancel", Schema.Void, { early: "drop" })
  .store({ name: Schema.String }, { name: "" })
  .state("Read", Schema.String, ["Edit"])
  .state("Edit", Schema.String, ["Edit", "Save", "Read"])
  .state("Save", Schema.String, ["Read"])
  .start("Read") {}

const makeFriend = (save: (name: string) => Effect.Effect<void>) =>
  Friend.implement({
    Read: Friend.wait("Read", {
      Edit: ({ payload, store, to }) => Effect.as(store.set("name", payload), to.Edit(payload))
    }),
    Edit: Friend.wait("Edit", {
      Edit: ({ signal, to }) => to.Edit(signal),
      Save: ({ payload, to }) => to.Save(payload),
      Cancel: ({ store, to }) => Effect.map(store.get("name"), to.Read)
    }),
    Save: Friend.task("Save", ({ payload, to }) => Effect.as(save(payload), to.Read(payload))).on({
      Cancel: ({ store, to }) => Effect.map(store.get("name"), to.Read)
    })
  })

describe("examples with signals and timers", () => {
  // The requests arrive while the manager is still starting.
  it.effect("a cluster manager replies to concurrent requests in order", () =>
    Effect.gen(function* () {
      const run = yield* Effect.provide(Cluster.fork(4), inMemoryLayer(cluster))
      const ask = (job: string) => Effect.forkChild(run.signal("Assign", { job }))
      const asked = yield* Effect.forEach(["a", "b", "c"], ask)
      yield* TestClock.adjust("10 seconds")
      assert.deepStrictEqual(yield* Effect.forEach(asked, Fiber.join), [[0, 1], [2, 3], []])
      assert.strictEqual(yield* run.signal("Free", { job: "a" }), 2)
      yield* run.signal("Shutdown")
      assert.deepStrictEqual(yield* Fiber.join(run.fiber), { _tag: "Down", payload: 2 })
      assert.instanceOf(yield* Effect.flip(Effect.asVoid(run.signal("Free", { job: "b" }))), Error)
    })
  )

  it.effect("a signal can extend the deadline of a delivery that is in progress", () =>
    Effect.gen(function* () {
      const reminded: Array<string> = []
      const delivery = makeDelivery(Effect.sleep("10 days"), (order) => Effect.sync(() => void reminded.push(order)))
      const at = (day: number) =>
        Schema.decodeSync(Schema.DateTimeUtcFromString)(new Date(day * 86_400_000).toISOString())
      const late = yield* Effect.provide(Delivery.fork({ order: "pen", until: at(3) }), inMemoryLayer(delivery))
      const extended = yield* Effect.provide(Delivery.fork({ order: "book", until: at(3) }), inMemoryLayer(delivery))
      yield* TestClock.adjust("2 days")
      yield* extended.signal("Extend", at(20))
      yield* TestClock.adjust("10 days")
      assert.deepStrictEqual(yield* Fiber.join(late.fiber), { _tag: "Late", payload: "pen" })
      assert.deepStrictEqual(yield* Fiber.join(extended.fiber), { _tag: "Delivered", payload: "book" })
      assert.deepStrictEqual(reminded, ["pen", "book"])
    })
  )

  it.effect("a media player's playback and volume workflows run side by side, and each handles its own signals", () =>
    Effect.gen(function* () {
      const { track, volume } = yield* player
      yield* track.signal("Toggle")
      yield* volume.signal("Turn", -2)
      yield* volume.signal("Mute")
      yield* volume.signal("Turn", 4)
      yield* TestClock.adjust(0)
      const { payload, state } = yield* volume.snapshot
      assert.deepStrictEqual([yield* track.state, state, payload], ["Playing", "Muted", 3])
    })
  )

  it.effect("the contact editor discards an edit if a `Cancel` signal arrives while saving", () =>
    Effect.gen(function* () {
      const saved: Array<string> = []
      const friend = makeFriend((name) =>
        Effect.delay(
          Effect.sync(() => void saved.push(name)),
          "1 second"
        )
      )
      const run = yield* Effect.provide(Friend.fork("Ada"), inMemoryLayer(friend))
      for (const name of ["", "Ida"]) yield* run.signal("Edit", name)
      yield* run.signal("Save")
      yield* TestClock.adjust("0.5 seconds")
      assert.strictEqual(yield* run.state, "Save")
      yield* run.signal("Cancel")
      yield* TestClock.adjust("1 minute")
      const { payload, state } = yield* run.snapshot
      assert.deepStrictEqual([state, payload, saved], ["Read", "Ada", []])
    })
  )
})

describe("crash recovery in the examples", () => {
  it.effect("the cluster manager example gives the same replies to signals with or without a crash at any point", () =>
    Effect.gen(function* () {
      const report = yield* Testing.crashes(cluster, 4, {
        signals: [
          { at: "1 second", signal: "Assign", payload: { job: "a" } },
          { at: "2 seconds", signal: "Assign", payload: { job: "b" } },
          { at: "1 minute", signal: "Assign", payload: { job: "c" } },
          { at: "2 minutes", signal: "Free", payload: { job: "a" } },
          { at: "1 hour", signal: "Shutdown" }
        ]
      })
      Testing.assertSurvives(report)
      assert.deepInclude(report.run, { state: "Down", payload: 2 })
      const replies = [[0, 1], [2, 3], [], 2].map((reply) => Exit.succeed<number | ReadonlyArray<number>>(reply))
      for (const one of [report, ...report.crashes]) assert.deepStrictEqual(one.replies.slice(0, 4), replies)
    })
  )

  // The run ends as `Late`, or as `Delivered` if a signal extended the deadline.
  it.effect("a parcel's delivery deadline is honoured despite a crash at any point", () =>
    Effect.gen(function* () {
      const delivery = makeDelivery(Effect.sleep("10 days"), () => Effect.void)
      const order = { order: "book", until: DateTime.makeUnsafe(3 * 86_400_000) }
      const signals = [{ at: "2 days", signal: "Extend", payload: DateTime.makeUnsafe(40 * 86_400_000) }] as const
      const late = yield* Testing.crashes(delivery, order)
      Testing.assertSurvives(late)
      assert.deepInclude(late.run, { state: "Late", payload: "book" })
      const extended = yield* Testing.crashes(delivery, order, { signals })
      Testing.assertSurvives(extended)
      assert.deepInclude(extended.run, { state: "Delivered", payload: "book" })
    })
  )

  it.effect("a media player recovers its playback state and volume after a crash at any point", () =>
    Effect.gen(function* () {
      const toggles = yield* Testing.crashes(track, undefined, { signals: [{ at: "1 second", signal: "Toggle" }] })
      Testing.assertSurvives(toggles)
      assert.deepInclude(toggles.run, { status: "waiting", state: "Playing" })
      const turned = yield* Testing.crashes(volume, 5, {
        signals: [
          { at: "1 second", signal: "Turn", payload: -2 },
          { at: "2 seconds", signal: "Mute" },
          { at: "3 seconds", signal: "Turn", payload: 4 }
        ]
      })
      Testing.assertSurvives(turned)
      assert.deepInclude(turned.run, { status: "waiting", state: "Muted", payload: 3 })
    })
  )

  it.effect("the name editor example discards a cancelled edit despite a crash at any point", () =>
    Effect.gen(function* () {
      const report = yield* Testing.crashes(
        makeFriend(() => Effect.sleep("1 hour")),
        "Ada",
        {
          signals: [
            { at: "1 minute", signal: "Edit", payload: "" },
            { at: "2 minutes", signal: "Edit", payload: "Ida" },
            { at: "3 minutes", signal: "Save" },
            { at: "4 minutes", signal: "Cancel" }
          ]
        }
      )
      Testing.assertSurvives(report)
      assert.deepInclude(report.run, { status: "waiting", state: "Read", payload: "Ada" })
    })
  )
})
