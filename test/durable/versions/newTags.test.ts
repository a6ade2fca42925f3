/** A tag that a deploy adds reaches the runs that are already in flight. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, connectTo, playWith } from "../../support/business.ts"
import { untyped } from "../../support/loose.ts"

const playWithoutServices = playWith(Layer.empty, "3 days")

interface Change {
  readonly version?: number
  readonly concurrency?: number
  readonly migrations?: ReadonlyArray<unknown>
  readonly toValue?: (input: string) => string
}

const release = (
  name: string,
  { concurrency, migrations = [], toValue = (input) => input, version = 1 }: Change = {}
) => {
  const tag = untyped<"parcel">(name)
  class Parcel extends Workflow.durable("Parcel", { timeout: "60 days", version: untyped<1>(version) })
    .tag(tag, Schema.String, untyped<{ concurrency: 1 }>({ concurrency }))
    .signal("Scan")
    .state("Transit", Schema.String, ["Arrived"])
    .exit("Arrived")
    .start("Transit") {}
  const parcel = Parcel.implement({ Transit: Parcel.wait("Transit", { Scan: ({ to }) => to.Arrived() }) })
  const options = {
    tags: ({ input }: { input: string }) => ({ [tag]: toValue(input) }),
    migrations: untyped<[]>(migrations)
  }
  const client = Durable.client(Parcel, options)
  const worker = Durable.layer(parcel, options)
  return {
    Parcel,
    worker,
    serve: Effect.provide(Effect.sleep("1 second"), worker),
    start: (input: string, id = input) => Effect.provide(Durable.start(Parcel, input, { id }), client),
    scan: (id: string) => Effect.provide(Durable.signal(Parcel, id, { signal: "Scan" }), client),
    statusOf: (id: string) =>
      Effect.provide(
        Effect.map(Durable.get(Parcel, id), ({ status }) => status),
        client
      ),
    find: (value: string) =>
      Durable.list(Parcel, { tags: { [tag]: value } }).pipe(
        Effect.map((runs) => runs.map(({ id }) => id)),
        Effect.provide(client)
      )
  }
}

const [before, after] = [release("parcel"), release("parcelId")]

it.live("a renamed tag finds every unfinished run, and a revert still finds them by the old tag", () =>
  playWithoutServices(function* () {
    const ids = Array.from({ length: 120 }, (_, n) => `p-${n}`)
    yield* Effect.forEach(ids, (id) => before.start(id))
    yield* Effect.andThen(before.scan("p-1"), before.serve)
    yield* after.serve
    expect((yield* Effect.forEach(ids, after.find)).flat()).toEqual(ids.filter((id) => id !== "p-1"))
    yield* before.serve
    expect(yield* before.find("p-0")).toEqual(["p-0"])
  })
)

it.live("a run for which `tags` throws is skipped, and a changed function alters no tag", () =>
  playWithoutServices(function* () {
    yield* Effect.all([before.start("bad"), before.start("good"), before.serve])
    const picky = release("parcelId", {
      toValue: (input) => (input === "bad" ? untyped<string>(JSON.parse("{")) : input)
    })
    yield* picky.serve
    expect([yield* picky.find("bad"), yield* picky.find("good")]).toEqual([[], ["good"]])
    yield* release("parcel", { toValue: () => "other" }).serve
    expect(yield* before.find("good")).toEqual(["good"])
  })
)

it.live("a run of an older version is tagged from its migrated input, even if the migration comes a deploy late", () =>
  playWithoutServices(function* () {
    yield* Effect.andThen(before.start("p"), before.serve)
    const next = release("parcelId", { version: 2 })
    const cases = { input: ({ input }: { input: string }) => input.toUpperCase() }
    const migrations = [{ from: before.Parcel.graph, to: next.Parcel.graph, cases }]
    yield* next.serve
    yield* release("parcelId", { version: 2, migrations }).serve
    expect(yield* next.find("P")).toEqual(["p"])
  })
)

it.live(
  "runs that an old process starts after the deploy are tagged too, also by a later process or call of `work`",
  () =>
    playWithoutServices(function* () {
      yield* before.serve
      const stop = yield* boot(after.worker)
      yield* Effect.delay(before.start("late"), "1 hour")
      expect(yield* Effect.delay(after.find("late"), "1 minute")).toEqual(["late"])
      yield* Effect.all([stop, before.start("later"), after.serve])
      expect(yield* after.find("later")).toEqual(["later"])
      yield* Effect.andThen(before.start("last"), Durable.work(after.worker))
      expect(yield* after.find("last")).toEqual(["last"])
    })
)

it.live("a new tag's limit counts the runs that were started before and during the deploy", () =>
  playWithoutServices(function* () {
    yield* Effect.andThen(before.start("a", "early"), before.serve)
    const limited = release("parcelId", { concurrency: 1 })
    yield* boot(limited.worker)
    yield* Effect.delay(before.start("b", "late"), "1 second")
    yield* Effect.delay(Effect.all([limited.start("a"), limited.start("b")]), "1 minute")
    const statuses = Effect.delay(Effect.forEach(["a", "b"], limited.statusOf), "1 second")
    expect(yield* statuses).toEqual(["queued", "queued"])
    yield* Effect.forEach(["early", "late"], limited.scan)
    expect(yield* statuses).toEqual(["waiting", "waiting"])
  })
)

it.live("a day after the deploy, a start-up makes the same calls as if no tag had been added", () =>
  playWithoutServices(function* ({ memory }) {
    const real = connectTo(memory)
    const callsOf = Effect.fnUntraced(function* ({ serve }: typeof before) {
      const calls: Array<string> = []
      const count = <A, E>(name: string, call: Effect.Effect<A, E>) =>
        Effect.tap(call, () => Effect.sync(() => calls.push(name)))
      yield* Effect.provideService(serve, Durable.Journal, {
        ...real,
        list: (...args) => count("list", real.list(...args)),
        note: (...args) => count("note", real.note(...args)),
        addTags: (...args) => count("addTags", real.addTags(...args))
      })
      return calls.sort()
    })
    yield* Effect.andThen(before.start("p"), before.serve)
    const usual = yield* callsOf(before)
    expect(yield* callsOf(after)).toContain("addTags")
    yield* Effect.delay(after.serve, "25 hours")
    expect(yield* callsOf(after)).toEqual(usual)
    expect(usual).not.toContain("addTags")
  })
)
