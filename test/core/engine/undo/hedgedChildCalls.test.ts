/**
 * A hedge is a guard that starts a second attempt while the first is still running. Around a child workflow, it must
 * not cause a double charge.
 */
import { describe, expect, it } from "@effect/vitest"
import { Clock, Effect, Fiber, Layer, Logger, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import type { ServiceOf } from "sluice/types"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"
import { passing } from "../../../support/processes.ts"

const declareLookup = (isDurable: boolean) =>
  declare("Lookup", isDurable)
    .state("Ask", Schema.Void, ["Use"])
    .state("Use", Schema.Int, ["Found"])
    .exit("Found", Schema.Int)
    .start("Ask")

const declareProxy = (isDurable: boolean) =>
  declare("Proxy", isDurable).state("Pass", Schema.Void, ["Found"]).exit("Found", Schema.Int).start("Pass")

const declareSearch = (isDurable: boolean) =>
  declare("Search", isDurable).state("Find", Schema.Void, ["Done"]).exit("Done", Schema.Int).start("Find")

const hedge = <A, E, R>(work: Effect.Effect<A, E, R>) => Effect.race(work, Effect.delay(work, "1 second"))

/** A durable parent needs durable children, whereas a parent in memory can have either kind. */
const declareAll = (isParentDurable: boolean, isChildDurable: boolean) => {
  const [Search, Proxy, Lookup] = [
    declareSearch(isParentDurable),
    declareProxy(isParentDurable),
    declareLookup(isChildDurable)
  ]
  const proxy = Proxy.implement({
    Pass: Workflow.call(Lookup, () => undefined, { Found: ({ result, to }) => to.Found(result) })
  })
  const branch = Search.split("Find", { found: Workflow.call(Lookup, () => undefined) })
  const searches = {
    "a call": Search.task(
      "Find",
      Workflow.call(Lookup, () => undefined, { Found: ({ result, to }) => to.Done(result) })
    ).guard(hedge),
    "a call of a call": Search.task(
      "Find",
      Workflow.call(Proxy, () => undefined, { Found: ({ result, to }) => to.Done(result) })
    ).guard(hedge),
    "a branch": branch
      .policy({ found: (work) => work.guard(hedge) })
      .join(Join.all, ({ results, to }) => to.Done(results.found.payload)),
    "a split": branch.join(Join.all, ({ results, to }) => to.Done(results.found.payload)).guard(hedge)
  }
  return { Lookup, Search, proxy, searches }
}

type Around = keyof ReturnType<typeof declareAll>["searches"]

interface Child {
  /** How long each request in the state `Ask` takes, in seconds. Each request returns its own sequence number. */
  readonly asks: ReadonlyArray<number>
  /** Whether `Use` charges, which takes three seconds. */
  readonly charges?: true
  readonly isDurable: boolean
}

const hedgeChild = (around: Around, parent: "memory" | "journal", { asks, charges, isDurable }: Child) =>
  Effect.gen(function* () {
    const { Lookup, proxy, Search, searches } = declareAll(parent === "journal", isDurable)
    const keys = new Set<string>()
    const warnings: Array<string> = []
    let asked = 0
    const lookup = Lookup.implement({
      Ask: ({ to }) => Effect.delay(Effect.succeed(to.Use(++asked)), asks[asked - 1]! * 1000),
      Use: ({ payload, run, to }) =>
        Effect.suspend(() => {
          if (charges) keys.add(run.idempotencyKey)
          return Effect.delay(Effect.succeed(to.Found(payload)), charges ? 3000 : 0)
        })
    })
    const search = Search.implement({ Find: searches[around] as (typeof searches)["a call of a call"] })
    const children = Layer.provideMerge(
      parent === "memory" ? inMemoryLayer(proxy) : Durable.layer(proxy),
      isDurable ? Durable.layer(lookup) : inMemoryLayer(lookup)
    )
    const all = Layer.provide(parent === "memory" ? inMemoryLayer(search) : Durable.layer(search), children)
    const logger = Logger.make(({ logLevel, message }) => logLevel === "Warn" && warnings.push(String(message)))
    const running = Effect.zip(Search.run(undefined), Clock.currentTimeMillis)
    const ended = yield* passing(
      running.pipe(Effect.provide(Layer.provide(all, MemoryJournal.layer)), Effect.provide(Logger.layer([logger])))
    )
    const [{ payload }, at] = ended!
    return { answer: payload, seconds: Math.round(at / 1000), charges: keys.size, warnings: warnings.length }
  })

describe.each(["a call", "a call of a call", "a branch", "a split"] as const)(
  "racing work against a delayed duplicate (kind of work: %s)",
  (around) => {
    describe.each(["memory", "journal"] as const)("duplicate child workflows (parent's storage: %s)", (parent) => {
      it.effect("a parent waits for its first child, although a second would be faster", () =>
        Effect.map(
          hedgeChild(around, parent, { asks: [60, 1], charges: true, isDurable: parent === "journal" }),
          (played) => expect(played).toMatchObject({ answer: 1, seconds: 63, charges: 1 })
        )
      )

      it.effect("a durable child gets no second copy", () =>
        Effect.map(hedgeChild(around, parent, { asks: [4, 1], charges: true, isDurable: true }), (played) =>
          expect(played).toEqual({ answer: 1, seconds: 7, charges: 1, warnings: 0 })
        )
      )
    })
  }
)

describe("racing or repeating child workflow calls", () => {
  const { Lookup, Search } = declareAll(false, false)
  const found = Search.task(
    "Find",
    Workflow.call(Lookup, () => undefined, { Found: ({ result, to }) => to.Done(result) })
  )
  const paying = (keys: Array<string>) =>
    Lookup.implement({ Ask: ({ to }) => to.Use(1), Use: ({ run, to }) => to.Found(keys.push(run.idempotencyKey)) })
  const running = <E>(
    search: Workflow.Workflow<typeof Search, E, ServiceOf<typeof Lookup>>,
    lookup: ReturnType<typeof paying>
  ) => passing(Effect.provide(Search.run(), Layer.provide(inMemoryLayer(search), inMemoryLayer(lookup))))

  it.effect("`Effect.repeat` does not call a successful child again", () =>
    Effect.gen(function* () {
      const keys: Array<string> = []
      yield* running(Search.implement({ Find: found.guard((work) => Effect.repeat(work, { times: 2 })) }), paying(keys))
      expect(keys).toHaveLength(1)
    })
  )

  // A guard starts the two runs. The parent's handler for the second result must not get an idempotency key.
  it.effect("a parent ignores the later result when it races two runs of a child workflow", () =>
    Effect.gen(function* () {
      const charged: Array<readonly [string, number]> = []
      let asked = 0
      const lookup = Lookup.implement({
        Ask: ({ to }) => Effect.delay(Effect.succeed(to.Use(++asked)), "2 seconds"),
        Use: ({ payload, to }) => to.Found(payload)
      })
      const Find = Search.task(
        "Find",
        Workflow.call(Lookup, () => undefined, {
          Found: ({ result, run, to }) => {
            charged.push([run.idempotencyKey, result])
            return Effect.delay(Effect.succeed(to.Done(result)), "5 seconds")
          }
        })
      ).guard(hedge)
      expect(yield* running(Search.implement({ Find }), lookup)).toMatchObject({ payload: 1 })
      expect(charged).toHaveLength(1)
    })
  )

  // A guard starts the second attempt. One branch calls the child, and the other waits for a signal.
  it.effect("a run does not hang when it races two attempts of a `split` that calls a child workflow", () =>
    Effect.gen(function* () {
      class Vote extends Workflow.define("Vote")
        .signal("Yes", Schema.Void)
        .state("Count", Schema.Void, ["Done"])
        .exit("Done")
        .start("Count") {}
      const times = [60, 1]
      const lookup = Lookup.implement({
        Ask: ({ to }) => Effect.delay(Effect.succeed(to.Use(1)), times.shift()! * 1000),
        Use: ({ run, to }) => to.Found(run.idempotencyKey.length)
      })
      const Count = Vote.split("Count", {
        yes: Workflow.signal("Yes"),
        found: Workflow.call(Lookup, () => undefined)
      })
        .join(Join.all, ({ to }) => to.Done())
        .guard(hedge)
      const voting = Effect.flatMap(Vote.implement({ Count }).fork(), (run) =>
        Effect.andThen(Effect.delay(run.signal("Yes"), 1500), Fiber.join(run.fiber))
      )
      expect(yield* passing(Effect.provide(voting, [inMemoryLayer(lookup), Logger.layer([])]))).toMatchObject({
        _tag: "Done"
      })
    })
  )
})
