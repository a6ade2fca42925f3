/** Tests concurrent HTTP requests, such as the duplicates that a double click sends. */
import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import { card, charged, inProcessClient, send } from "./shop.ts"

it.live("300 concurrent start requests with 30 distinct idempotency keys start exactly 30 runs", () =>
  Effect.gen(function* () {
    charged.length = 0
    const keys = Array.from({ length: 30 }, (_, n) => `k-${n}`)
    const starts = Array.from({ length: 300 }, (_, n) =>
      send("POST", "/orders", { input: { item: "lamp", card } }, { "idempotency-key": keys[n % keys.length]! })
    )
    const answers = yield* Effect.all(starts, { concurrency: "unbounded" })
    assert.deepStrictEqual(new Set(answers.map(({ status }) => status)), new Set([202]))
    const { next, runs } = (yield* send("GET", "/orders?limit=300")).body
    assert.deepStrictEqual([next, runs.map(({ id }: { readonly id: string }) => id).sort()], [undefined, keys.sort()])
    assert.deepStrictEqual(charged.sort(), keys)
  }).pipe(Effect.provide(inProcessClient))
)

/** All permutations of three requests. */
const orders = [
  [0, 1, 2],
  [0, 2, 1],
  [1, 0, 2],
  [1, 2, 0],
  [2, 0, 1],
  [2, 1, 0]
] as const

it.live("when a start, a signal and a cancellation race, every client sees the same final status", () =>
  Effect.gen(function* () {
    const id = (n: number) => `o-${n}`
    const order = { input: { item: "lamp", card }, wait: "60s" }
    const ended = yield* Effect.forEach(
      Array.from({ length: 60 }, (_, n) => n),
      (n) => {
        const start = send("POST", "/orders", { ...order, id: id(n) })
        const requests = [
          start,
          send("POST", `/orders/${id(n)}/signals/Approval`, { by: "Ada" }),
          send("POST", `/orders/${id(n)}/cancel`)
        ] as const
        return Effect.gen(function* () {
          yield* send("POST", "/orders", { ...order, id: id(n), wait: "0s" })
          const inOrder = orders[n % orders.length]!.map((request) => requests[request]!)
          const answers = yield* Effect.all([...inOrder, start], { concurrency: "unbounded" })
          for (const { status } of answers) assert.include([200, 202, 409], status)
          const statuses = answers.filter(({ body }) => body?.id !== undefined).map(({ body }) => body.status)
          assert.lengthOf(statuses, 2)
          assert.strictEqual(statuses[0], statuses[1])
          assert.strictEqual((yield* send("GET", `/orders/${id(n)}`)).body.status, statuses[0])
          return statuses[0]
        })
      },
      { concurrency: 10 }
    )
    assert.includeMembers(["done", "cancelled"], [...new Set(ended)])
  }).pipe(Effect.provide(inProcessClient))
)
