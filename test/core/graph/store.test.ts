/** Tests a run's store: its keys, its operations, and its isolation from other runs. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Option, Schema } from "effect"
import { Join, StoreKeyMissing, Workflow } from "sluice"
import { Boom, succeedAfter, valueOf } from "../../support/runs.ts"

class Ledger extends Workflow.define("Ledger")
  .store(
    {
      total: Schema.Number,
      notes: Schema.Array(Schema.String),
      owner: Schema.String,
      lines: Schema.Array(Schema.Number),
      cache: Workflow.type<ReadonlyMap<string, number>>(),
      limit: Workflow.type<number>()
    },
    { total: 0, notes: ["opened"], limit: 10 }
  )
  .state("Book", Schema.Void, ["Done"])
  .exit("Done", Workflow.type<unknown>())
  .start("Book") {}

type LedgerStore = Workflow.Context<typeof Ledger, "Book">["store"]

/** Calls `use` with the store of a new run, and returns the result. */
const withStore = <A, E>(use: (store: LedgerStore) => Effect.Effect<A, E>) =>
  Effect.map(
    Ledger.implement({ Book: ({ store, to }) => Effect.map(use(store), (result) => to.Done(result)) }).run(),
    (outcome) => outcome.payload
  )

describe("a store key with an initial value", () => {
  it.effect("the key holds its initial value from the start of the run", () =>
    Effect.gen(function* () {
      const result = yield* withStore((store) =>
        Effect.all({
          total: store.get("total"),
          notes: store.get("notes"),
          limit: store.get("limit"),
          option: store.getOption("total"),
          has: store.has("total")
        })
      )
      expect(result).toEqual({ total: 0, notes: ["opened"], limit: 10, option: Option.some(0), has: true })
    })
  )

  it.effect("`remove` resets the key to its initial value", () =>
    Effect.gen(function* () {
      const result = yield* withStore((store) =>
        Effect.gen(function* () {
          yield* store.set("total", 5)
          const before = yield* store.get("total")
          yield* store.remove("total")
          return [before, yield* store.get("total"), yield* store.has("total")]
        })
      )
      expect(result).toEqual([5, 0, true])
    })
  )
})

describe("a store key without an initial value", () => {
  it.effect("the key has no value until it is set", () =>
    Effect.gen(function* () {
      const result = yield* withStore((store) =>
        Effect.gen(function* () {
          const before = [yield* store.has("owner"), yield* store.getOption("owner")]
          yield* store.set("owner", "Ada")
          return [before, yield* store.has("owner"), yield* store.getOption("owner"), yield* store.get("owner")]
        })
      )
      expect(result).toEqual([[false, Option.none()], true, Option.some("Ada"), "Ada"])
    })
  )

  it.effect("the key has no value again after `remove`", () =>
    Effect.gen(function* () {
      const result = yield* withStore((store) =>
        Effect.gen(function* () {
          yield* store.set("owner", "Ada")
          yield* store.remove("owner")
          return [yield* store.has("owner"), yield* store.getOption("owner")]
        })
      )
      expect(result).toEqual([false, Option.none()])
    })
  )

  it.effect("`get`, `update` and `modify` on an unset key fail with `StoreKeyMissing`, which names the key", () =>
    Effect.gen(function* () {
      const errors = yield* withStore((store) =>
        Effect.all([
          Effect.flip(store.get("owner")),
          Effect.flip(store.update("owner", () => expect.unreachable())),
          Effect.flip(store.modify("owner", () => expect.unreachable()))
        ])
      )
      expect(errors).toEqual([1, 2, 3].map(() => new StoreKeyMissing({ key: "owner" })))
      expect((errors as ReadonlyArray<StoreKeyMissing>)[0]?.message).toBe(
        "Store key 'owner' was read before it was set: set it first, or give it an initial value"
      )
    })
  )

  it.effect("a key that is set to `undefined` counts as having a value", () =>
    Effect.gen(function* () {
      class Maybe extends Workflow.define("Maybe")
        .store({ value: Schema.UndefinedOr(Schema.String) })
        .state("Book", Schema.Void, ["Done"])
        .exit("Done", Workflow.type<unknown>())
        .start("Book") {}
      const workflow = Maybe.implement({
        *Book({ store, to }) {
          yield* store.set("value", undefined)
          return to.Done([yield* store.has("value"), yield* store.get("value"), yield* store.getOption("value")])
        }
      })
      expect((yield* workflow.run()).payload).toEqual([true, undefined, Option.some(undefined)])
    })
  )

  it.effect("a key declared with `Workflow.type` can hold a non-serializable value such as a Map", () =>
    Effect.gen(function* () {
      const cache = new Map([["a", 1]])
      const result = yield* withStore((store) => Effect.andThen(store.set("cache", cache), store.get("cache")))
      expect(result).toBe(cache)
    })
  )
})

describe("store operations", () => {
  it.effect("`update` returns the new value, and `modify` returns the result that its function computes", () =>
    Effect.gen(function* () {
      const result = yield* withStore((store) =>
        Effect.gen(function* () {
          const updated = yield* store.update("total", (total) => total + 3)
          const modified = yield* store.modify("total", (total) => [`was ${total}`, total * 2])
          return [updated, modified, yield* store.get("total")]
        })
      )
      expect(result).toEqual([3, "was 3", 6])
    })
  )

  it.effect("`append` adds items to the end of a list, and creates the list if the key is unset", () =>
    Effect.gen(function* () {
      const result = yield* withStore((store) =>
        Effect.gen(function* () {
          const before = yield* store.get("notes")
          yield* store.append("notes", "a", "b")
          yield* store.append("lines", 1)
          yield* store.append("lines")
          yield* store.append("lines", 2, 3)
          return [before, yield* store.get("notes"), yield* store.get("lines")]
        })
      )
      expect(result).toEqual([["opened"], ["opened", "a", "b"], [1, 2, 3]])
    })
  )

  it.effect("`keys` lists the keys that currently have a value, both before and after `remove`", () =>
    Effect.gen(function* () {
      const result = yield* withStore((store) =>
        Effect.gen(function* () {
          const before = yield* store.keys
          yield* store.append("lines", 1)
          yield* store.set("owner", "Ada")
          yield* store.set("total", 7)
          const filled = yield* store.keys
          for (const key of filled) yield* store.remove(key)
          return { before, filled, cleared: yield* store.keys, total: yield* store.get("total") }
        })
      )
      expect(result).toEqual({
        before: ["total", "notes", "limit"],
        filled: ["total", "notes", "owner", "lines", "limit"],
        cleared: ["total", "notes", "limit"],
        total: 0
      })
    })
  )

  it.effect("a store operation is a lazy Effect, which applies again each time it is run", () =>
    Effect.gen(function* () {
      const result = yield* withStore((store) =>
        Effect.gen(function* () {
          const increment = store.update("total", (total) => total + 1)
          const before = yield* store.get("total")
          yield* increment
          yield* increment
          return [before, yield* store.get("total")]
        })
      )
      expect(result).toEqual([0, 2])
    })
  )

  it.effect(
    "if the function passed to `update` throws, the operation dies with that error and the value is unchanged",
    () =>
      Effect.gen(function* () {
        const error = new Error("boom")
        const result = yield* withStore((store) =>
          Effect.gen(function* () {
            const throwing = store.update("total", () => {
              throw error
            })
            return [
              yield* Effect.catchDefect(throwing, (defect) => Effect.succeed({ defect })),
              yield* store.get("total")
            ]
          })
        )
        expect(result).toEqual([{ defect: error }, 0])
      })
  )
})

describe("declaring a store with several `.store` calls", () => {
  const common = Workflow.define("Parts")
    .store({ total: Schema.Number, note: Schema.Number }, { total: 1 })
    .state("Begin", Schema.Void, ["Done"])
    .exit("Done", Schema.Tuple([Schema.Number, Schema.String]))

  it.effect("the declarations are merged, and the last declaration of a key wins", () =>
    Effect.gen(function* () {
      class Parts extends common.store({ note: Schema.String }, { note: "new" }).start("Begin") {}
      const parts = Parts.implement({
        Begin: ({ store, to }) => Effect.map(Effect.all([store.get("total"), store.get("note")]), to.Done)
      })
      expect((yield* parts.run()).payload).toEqual([1, "new"])
    })
  )
})

describe("sharing and isolation of the store", () => {
  class Counting extends Workflow.define("Counting")
    .store({ count: Schema.Number, list: Schema.Array(Schema.Number) }, { count: 0 })
    .state("Fan", Schema.Number, ["Read"])
    .state("Read", Schema.Void, ["Done"])
    .exit("Done", Schema.Struct({ count: Schema.Number, list: Schema.Array(Schema.Number) }))
    .start("Fan") {}

  const Read = function* ({ store, to }: Workflow.Context<typeof Counting, "Read">) {
    const list = yield* store.getOption("list")
    return to.Done({ count: yield* store.get("count"), list: Option.getOrElse(list, () => []) })
  }

  it.effect("no updates are lost when 100 branches change the store concurrently", () =>
    Effect.gen(function* () {
      const workflow = Counting.implement({
        Fan: Counting.forEach(
          "Fan",
          ({ payload }) => Array.from({ length: payload }, (_, index) => index),
          function* ({ index, store }) {
            for (let round = 0; round < 10; round++) {
              yield* index % 2 === 0 ? Effect.yieldNow : Effect.sleep(index % 7)
              yield* store.update("count", (count) => count + 1)
              yield* store.append("list", index)
            }
          }
        ).join(Join.all, ({ to }) => to.Read()),
        Read
      })
      const { payload } = yield* valueOf(workflow.run(100))
      expect(payload.count).toBe(1_000)
      expect(payload.list).toHaveLength(1_000)
      expect(payload.list.filter((index) => index === 42)).toHaveLength(10)
    })
  )

  it.effect("every run gets a fresh store, including runs that execute concurrently", () =>
    Effect.gen(function* () {
      const workflow = Counting.implement({
        *Fan({ payload, store, to }) {
          for (let i = 0; i < payload; i++) {
            yield* Effect.sleep(1)
            yield* store.update("count", (count) => count + 1)
            yield* store.append("list", payload)
          }
          return to.Read()
        },
        Read
      })
      const outcomes = yield* valueOf(
        Effect.all(
          [1, 2, 3].map((n) => workflow.run(n)),
          { concurrency: "unbounded" }
        )
      )
      expect(outcomes.map((outcome) => outcome.payload)).toEqual([
        { count: 1, list: [1] },
        { count: 2, list: [2, 2] },
        { count: 3, list: [3, 3, 3] }
      ])
      expect((yield* valueOf(workflow.run(1))).payload).toEqual({ count: 1, list: [1] })
    })
  )

  it.effect("the branches, join handlers and catch handlers of a run all share one store", () =>
    Effect.gen(function* () {
      const workflow = Counting.implement({
        Fan: Counting.split("Fan", {
          a: ({ store }) => store.append("list", 1),
          *b({ store }) {
            yield* store.append("list", 2)
            return yield* new Boom({ id: "bad" })
          }
        })
          .join(Join.allSettled, function* ({ payload, results, store, to }) {
            yield* store.append("list", 3)
            if (payload > 0) yield* Effect.fail(results.failures[0]!.error)
            return to.Read()
          })
          .catch(function* ({ store, to }) {
            yield* store.append("list", 4)
            return to.Read()
          }),
        Read
      })
      expect((yield* workflow.run(1)).payload.list).toEqual([1, 2, 3, 4])
    })
  )

  it.effect("store changes made by a branch remain after the branch is interrupted", () =>
    Effect.gen(function* () {
      const workflow = Counting.implement({
        Fan: Counting.split("Fan", {
          loser: ({ store }) => Effect.andThen(store.append("list", 1), Effect.never),
          winner: () => succeedAfter(10, "won")
        }).join(Join.any, ({ to }) => to.Read()),
        Read
      })
      expect((yield* valueOf(workflow.run(1))).payload.list).toEqual([1])
    })
  )
})

describe("`append` and in-place mutation", () => {
  it.effect("a list that user code has read is not changed by a later `append`", () =>
    Effect.gen(function* () {
      const seen = yield* withStore(
        Effect.fnUntraced(function* (store) {
          const readers = [
            store.get("notes"),
            Effect.map(store.getOption("notes"), Option.getOrThrow),
            store.update("notes", (notes) => notes),
            store.modify("notes", (notes) => [notes, notes])
          ]
          const lists: Array<ReadonlyArray<string>> = []
          for (const read of readers) {
            yield* Effect.andThen(store.append("notes", "a"), store.append("notes", "b"))
            lists.push(yield* read)
          }
          yield* store.append("notes", "last")
          return lists.map(({ length }) => length)
        })
      )
      expect(seen).toEqual([3, 5, 7, 9])
    })
  )

  it.effect("`append` never mutates its own arguments or an array that was passed to `set`", () =>
    Effect.gen(function* () {
      const given = [1]
      const lines = yield* withStore(
        Effect.fnUntraced(function* (store) {
          const appendTwo = store.append("lines", 2)
          yield* Effect.all([store.set("lines", given), appendTwo, appendTwo, store.remove("lines")])
          yield* Effect.all([appendTwo, appendTwo, appendTwo])
          return yield* store.get("lines")
        })
      )
      expect([given, lines]).toEqual([[1], [2, 2, 2]])
    })
  )
})
