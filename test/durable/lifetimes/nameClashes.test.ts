/** The application's names share their namespace with the records that Sluice stores. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { endAndFork } from "../../support/forks.ts"
import { untyped } from "../../support/loose.ts"
import { minute, Office } from "../worker/office.ts"

it.effect.each([
  ["last join", false],
  ["event price", false],
  ["start request", true],
  ["signals set aside", true],
  ["action 1 retry", true]
] as const)("the stored key '%s' is forked, rewound and migrated like any other (reserved: %s)", ([name, isReserved]) =>
  Effect.gen(function* () {
    const key = untyped<"total">(name)
    const define = (version: 1, key: "total") =>
      Workflow.durable("Room", { version, timeout: Infinity })
        .signal("Set", Schema.Int)
        .store({ [key]: Schema.Int })
        .state("Wait", Schema.Void, ["Wait"])
        .start("Wait")
    const [Old, New] = [define(1, key), define(untyped(2), "total")]
    const implement = (Room: typeof Old, key: "total") =>
      Room.implement({
        Wait: Room.wait("Wait", { Set: ({ signal, store, to }) => Effect.as(store.set(key, signal), to.Wait()) })
      })
    const read = (id: string) => Effect.map(Effect.andThen(minute, Durable.get(Old, id)), ({ store }) => store[key])
    const old = implement(Old, key)
    if (isReserved) expect(() => Durable.layer(old)).toThrow("rename the key")
    // Release 0.12.0 accepted every name. Hiding the store from the check lets this worker write what that release did.
    const unchecked = { ...old, graph: { ...old.graph, cells: {} } }
    const office = new Office()
    yield* office.process(
      Durable.layer(isReserved ? untyped<typeof old>(unchecked) : old),
      Effect.gen(function* () {
        yield* Durable.start(Old, undefined, { id: "r" })
        for (const value of [1, 2]) yield* Old.signal("r", "Set", value)
        expect(yield* read("r")).toBe(2)
        yield* Durable.retry(Old, "r", { visit: 1, repeat: true })
        expect(yield* read("r")).toBe(1)
        yield* Durable.start(Old, undefined, { id: "s" })
        for (const value of [1, 2]) yield* Old.signal("s", "Set", value)
        expect(yield* read("s")).toBe(2)
        expect(yield* read(yield* endAndFork(Old, "s", { from: 1 }))).toBe(1)
      })
    )
    const convert = ({ store }: { store: Record<string, number> }) => ({ total: 100 * store[key]! })
    const migrations = [Durable.migrate(Old, untyped<never>(New), untyped<never>({ store: convert }))]
    const { store } = yield* office.process(
      Durable.layer(implement(New, "total"), untyped<never>({ migrations })),
      Durable.get(New, "r")
    )
    expect(store).toEqual({ total: 100 })
  })
)

it.effect.each(["late", "keys", "store", "signal"])(
  "a fork keeps a `since: \"first\"` timer of a state named '%s'",
  (name) =>
    Effect.gen(function* () {
      const state = untyped<"Wait">(name)
      const Bill = Workflow.durable("Bill", { timeout: Infinity })
        .signal("Again")
        .state(state, Schema.Void, [state, "Due"])
        .exit("Due")
        .start(state)
      const handler = Bill.wait(state, { Again: ({ to }) => to[state]() })
        .after("9 hours", ({ to }) => to.Due())
        .after("1 hour", ({ to }) => to.Due(), { since: "first" })
      const { wakeAt } = yield* new Office().process(
        Durable.layer(Bill.implement({ [state]: handler })),
        Effect.gen(function* () {
          yield* Effect.andThen(Durable.start(Bill, undefined, { id: "b" }), minute)
          yield* Effect.andThen(Bill.signal("b", "Again"), minute)
          return yield* Durable.get(Bill, yield* Effect.tap(endAndFork(Bill, "b", { from: 1 }), minute))
        })
      )
      expect(wakeAt?.epochMilliseconds).toBe(3_600_000)
    })
)
