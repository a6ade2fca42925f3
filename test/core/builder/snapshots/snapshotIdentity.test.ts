/** A handle's `snapshot` keeps its identity until it differs, and `changes` emits exactly then. */
import { inspect } from "node:util"
import { describe, expect, it } from "@effect/vitest"
import { DateTime, Duration, Effect, Equal, Fiber, Hash, Layer, Option, Schedule, Schema, Stream } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import type { AnyDefinition, RunHandle } from "sluice/types"
import { findRun } from "../../../../src/core/engine/userCode/findRun.ts"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"

/** Collects what `changes` emits. `isCurrent` says whether the last item is the handle's snapshot. */
const follow = <D extends AnyDefinition, E>(run: RunHandle<D, E>) =>
  Effect.gen(function* () {
    const shown: Array<Workflow.Snapshot<D>> = []
    const collect = Stream.runForEach(run.changes, (snapshot) => Effect.sync(() => shown.push(snapshot)))
    yield* Effect.forkChild(collect, { startImmediately: true })
    return { shown, isCurrent: Effect.map(run.snapshot, (snapshot) => snapshot === shown.at(-1)) }
  })

const declareCart = (isDurable: boolean) =>
  declare("Cart", isDurable)
    .store(
      { count: Schema.Int, lines: Schema.Array(Schema.String), link: Schema.URLFromString },
      { count: 0, lines: [] }
    )
    .signal("Add")
    .signal("Pay")
    .state("Open", Schema.Void, ["Paid"])
    .exit("Paid")
    .start("Open")

type Cart = ReturnType<typeof declareCart>
type Store = Workflow.Context<Cart, "Open">["store"]

const cartThat = (Cart: Cart, write: (store: Store, click: number) => Effect.Effect<unknown>) => {
  let clicks = 0
  return Cart.implement({
    Open: Cart.wait("Open", { Pay: ({ to }) => to.Paid() }).on({
      Add: ({ stay, store }) => Effect.as(write(store, ++clicks), stay())
    })
  })
}

const threeClicks = (Cart: Cart) =>
  Effect.gen(function* () {
    const run = yield* Cart.fork()
    yield* TestClock.adjust("1 second")
    const { isCurrent, shown } = yield* follow(run)
    for (let click = 0; click < 3; click++) {
      yield* TestClock.adjust("1 second")
      yield* run.signal("Add")
      yield* TestClock.adjust("1 second")
      expect(yield* isCurrent).toBe(true)
    }
    // A durable run is also shown as running while it handles each signal.
    return shown.filter(({ status }) => status === "waiting")
  })

describe.each([
  ["in memory", declareCart(false), (cart: ReturnType<typeof cartThat>) => inMemoryLayer(cart)],
  [
    "durable",
    declareCart(true),
    (cart: ReturnType<typeof cartThat>) => Layer.provide(Durable.layer(cart), MemoryJournal.layer)
  ]
])("what an `.on` handler stores (run: %s)", (_, Cart, layerOf) => {
  const storesAfter = (write: Parameters<typeof cartThat>[1]) =>
    Effect.map(Effect.provide(threeClicks(Cart), layerOf(cartThat(Cart, write))), (shown) =>
      shown.map(({ store }) => store)
    )

  it.effect("each new number is emitted", () =>
    Effect.gen(function* () {
      const stores = yield* storesAfter((store, click) => store.set("count", click))
      expect(stores.map(({ count }) => count)).toEqual([0, 1, 2, 3])
    })
  )

  it.effect("each appended item is emitted, and earlier snapshots keep their lists", () =>
    Effect.gen(function* () {
      const stores = yield* storesAfter((store, click) => store.append("lines", `${click}`))
      expect(stores.map(({ lines }) => lines?.join(""))).toEqual(["", "1", "12", "123"])
    })
  )

  it.effect("an object with private fields, and its removal, are emitted", () =>
    Effect.gen(function* () {
      const stores = yield* storesAfter((store, click) =>
        click === 3 ? store.remove("link") : store.set("link", new URL(`https://example.com/${click}`))
      )
      expect(stores.map(({ link }) => link?.pathname)).toEqual([undefined, "/1", "/2", undefined])
    })
  )
})

class Job extends Workflow.define("Job")
  .store(
    { count: Schema.Int, lines: Schema.Array(Schema.Int), thing: Workflow.type<unknown>() },
    { count: 0, lines: [] }
  )
  .event("Preview", Workflow.type<unknown>(), { keep: true })
  .state("Work", Schema.Void, ["Done"])
  .exit("Done")
  .start("Work") {}

type Work = (context: Workflow.Context<typeof Job, "Work">, step: number) => Effect.Effect<unknown, unknown>

/** Calls `work` once a second, three times. Returns the snapshots that were emitted before the run ended. */
const watch = (work: Work) =>
  Effect.gen(function* () {
    const job = Job.implement({
      Work: function* (context) {
        for (const step of [0, 1, 2]) yield* Effect.andThen(work(context, step), Effect.sleep(1000))
        return context.to.Done()
      }
    })
    const run = yield* job.fork()
    const { isCurrent, shown } = yield* follow(run)
    for (const _ of [0, 1, 2]) {
      yield* TestClock.adjust(500)
      expect(yield* isCurrent).toBe(true)
      yield* TestClock.adjust(500)
    }
    expect((yield* Fiber.join(run.fiber))._tag).toBe("Done")
    return shown.filter(({ status }) => status !== "done")
  })

class Money {
  readonly #cents: number
  constructor(cents: number) {
    this.#cents = cents
  }
  toString() {
    return `${this.#cents}`
  }
}

class Progress extends Schema.Class<Progress>("Progress")({ percent: Schema.Int }) {}

class Player implements Equal.Equal {
  readonly id = 1
  readonly score: number
  constructor(score: number) {
    this.score = score
  }
  [Equal.symbol](other: Equal.Equal): boolean {
    return other instanceof Player && other.id === this.id
  }
  [Hash.symbol]() {
    return this.id
  }
}

const ranking = (step: number) => [0, 1, 2].map((place) => `player ${(place + step) % 3}`)

const circular = (step: number) => {
  const node = { next: {}, step }
  return Object.assign(node, { next: node })
}

const constant = { percent: 0 }

describe("in memory", () => {
  it.effect.each<readonly [string, Work]>([
    ["stores the same primitive", ({ store }) => store.set("count", 0)],
    ["stores NaN again", ({ store }) => store.set("thing", Number.NaN)],
    ["restores a primitive at once", ({ store }) => Effect.andThen(store.set("count", 1), store.set("count", 0))],
    ["removes a missing value", ({ store }) => store.remove("thing")],
    ["reads the store", ({ store }) => store.get("lines")],
    ["emits the same object", ({ emit }) => emit.Preview(constant)],
    ["emits equal data", ({ emit }) => emit.Preview({ tags: new Set(["a"]), at: new Date(0) })],
    ["emits an equal instance of a schema", ({ emit }) => emit.Preview(new Progress({ percent: 0 }))],
    ["emits an equal duration", ({ emit }) => emit.Preview({ left: Duration.seconds(5) })],
    ["emits an equal Option of a time", ({ emit }) => emit.Preview(Option.some(DateTime.makeUnsafe(0)))]
  ])("a task that changes nothing has one snapshot (the task: $0)", ([, work]) =>
    Effect.map(watch(work), (shown) => expect(shown).toHaveLength(1))
  )

  it.effect.each<readonly [string, (step: number) => unknown]>([
    ["Blobs", (step) => new Blob([`${step}`])],
    ["private fields", (step) => new Money(step)],
    ["nested private fields", (step) => ({ price: Option.some(new Money(step)) })],
    ["instances of a schema", (percent) => new Progress({ percent })],
    ["a Map in another order", (step) => new Map(ranking(step).map((name) => [name, 0]))],
    ["a Set in another order", (step) => new Set(ranking(step))],
    ["keys in another order", (step) => Object.fromEntries(ranking(step).map((name) => [name, 0]))],
    ["entities with the same id", (score) => new Player(score)],
    ["another nesting", (step) => [[[1], 2], [[1, 2]], [1, [2]]][step]],
    ["a cycle", circular],
    ["a long list with another end", (step) => [...Array(5000).keys(), step]],
    ["a getter that throws", () => Object.defineProperty({}, "a", { enumerable: true, get: expect.unreachable })]
  ])("every new kept event is emitted (payloads: $0)", ([, make]) =>
    Effect.gen(function* () {
      const payloads = [0, 1, 2].map(make)
      const shown = yield* watch(({ emit }, step) => emit.Preview(payloads[step]))
      expect(shown.map(({ events }) => payloads.indexOf(events.Preview))).toEqual([0, 1, 2])
    })
  )

  it.effect.each(["store", "event"])("an object that is mutated and passed again is a change (as: %s)", (kind) =>
    Effect.gen(function* () {
      const seen = new Set<number>()
      const shown = yield* watch(({ emit, store }, step) =>
        kind === "store" ? store.set("thing", seen.add(step)) : emit.Preview({ seen: seen.add(step) })
      )
      expect(shown).toHaveLength(3)
    })
  )

  it.effect("snapshots do not read the whole of a large kept event", () =>
    Effect.gen(function* () {
      let reads = 0
      const row = () => Object.defineProperty({}, "id", { enumerable: true, get: () => reads++ })
      const rows = Array.from({ length: 10_000 }, row)
      expect(yield* watch(({ emit }, step) => emit.Preview({ step, rows }))).toHaveLength(3)
      expect(reads).toBeLessThan(rows.length)
    })
  )

  it.effect("no getter of a stored object is called", () =>
    Effect.gen(function* () {
      const socket = () => Object.defineProperty({}, "state", { enumerable: true, get: expect.unreachable })
      expect((yield* watch(({ store }) => store.set("thing", socket()))).length).toBe(3)
    })
  )

  it.effect("a burst of appends is one change, and each snapshot keeps its long list", () =>
    Effect.gen(function* () {
      const shown = yield* watch(({ store }) => Effect.forEach(Array(200).keys(), (n) => store.append("lines", n)))
      expect(shown.map(({ store }) => store.lines?.length)).toEqual([200, 400, 600])
      expect(structuredClone(shown[0]!.store).lines).toEqual([...Array(200).keys()])
    })
  )

  it.effect("a store with a long list prints and compares like a plain object", () =>
    Effect.gen(function* () {
      const [first] = yield* watch(({ store }) => store.append("lines", ...Array(200).keys()))
      const printed = [inspect(first!.store), inspect(first)]
      const plain = { ...structuredClone(first!.store), lines: [...Array(200).keys()] }
      expect(printed).toEqual([inspect(plain), inspect({ ...first, store: plain })])
      expect(first!.store).toStrictEqual(plain)
    })
  )

  it.effect("earlier snapshots keep their long lists if `update` later changes the list in place", () =>
    Effect.gen(function* () {
      const shown = yield* watch(({ store }, step) =>
        step < 2
          ? store.append("lines", ...Array(200).keys())
          : store.update("lines", (lines) => (lines as Array<number>).fill(-1))
      )
      expect(shown.map(({ store }) => store.lines?.at(-1))).toEqual([199, 199, -1])
    })
  )

  it.effect("a list keeps its identity while only another key changes", () =>
    Effect.gen(function* () {
      const shown = yield* watch(({ store }, step) =>
        step === 0 ? store.append("lines", ...Array(200).keys()) : store.set("count", step)
      )
      expect([shown.length, new Set(shown.map(({ store }) => store.lines)).size]).toEqual([3, 1])
    })
  )

  it.effect("watching a long list does not make `append` copy it", () =>
    Effect.gen(function* () {
      const lists = new Set<unknown>()
      yield* watch((context) =>
        Effect.map(context.store.append("lines", ...Array(200).keys()), () =>
          lists.add(findRun(context).storeLog.values.get("lines"))
        )
      )
      expect(lists.size).toBe(1)
    })
  )

  it.effect("a consumer that reads a steadily growing list copies it in linear time, and gets all of it", () =>
    Effect.gen(function* () {
      const job = Job.implement({
        *Work({ store, to }) {
          for (let n = 0; n < 5000; n++) yield* Effect.andThen(store.append("lines", n), Effect.yieldNow)
          return to.Done()
        }
      })
      const { changes } = yield* job.fork()
      const lengths = yield* Stream.runCollect(Stream.map(changes, ({ store }) => store.lines!.length))
      expect(lengths.at(-1)).toBe(5000)
      expect(lengths.length).toBeGreaterThan(100)
      expect(lengths.reduce((sum, length) => sum + length)).toBeLessThan(200 * 5000)
    })
  )

  it.effect("a slow poll is shown as running, and then as waiting again", () =>
    Effect.gen(function* () {
      let calls = 0
      const Work = Job.poll(
        "Work",
        ({ pending, to }) => Effect.delay(Effect.succeed(++calls < 3 ? pending : to.Done()), 1000),
        {
          schedule: Schedule.spaced(1000)
        }
      )
      const { shown } = yield* follow(yield* Job.implement({ Work }).fork())
      yield* TestClock.adjust(6000)
      expect(shown.map(({ status }) => status)).toEqual(["running", "waiting", "running", "waiting", "running", "done"])
    })
  )

  it.effect("the writes of a signal handler that fails disappear from the screen again", () =>
    Effect.gen(function* () {
      const Cart = declareCart(false)
      const Open = Cart.task("Open", () => Effect.never)
        .on({
          Add: ({ store }) => Effect.andThen(store.set("count", 1), Effect.delay(Effect.fail("sold out"), 1000)),
          Pay: ({ to }) => to.Paid()
        })
        .catch(() => Effect.never)
      const run = yield* Effect.provide(Cart.fork(), inMemoryLayer(Cart.implement({ Open })))
      const { shown } = yield* follow(run)
      yield* run.signal("Add")
      yield* TestClock.adjust(2000)
      expect(shown.map(({ store }) => store.count)).toEqual([0, 1, 0])
    })
  )
})
