/** Whoever clicks twice has asked once. */
import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import { asked, card, charged, send } from "./shop.ts"

it.live("300 starts at once with 30 keys start 30 runs", () =>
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
  }).pipe(Effect.provide(asked))
)

/** Every order of three. */
const orders = [
  [0, 1, 2],
  [0, 2, 1],
  [1, 0, 2],
  [1, 2, 0],
  [2, 0, 1],
  [2, 1, 0]
] as const

it.live("a start, a signal and a cancellation at once have one outcome, which everybody is told", () =>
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
          const told = answers.filter(({ body }) => body?.id !== undefined).map(({ body }) => body.status)
          assert.lengthOf(told, 2)
          assert.strictEqual(told[0], told[1])
          assert.strictEqual((yield* send("GET", `/orders/${id(n)}`)).body.status, told[0])
          return told[0]
        })
      },
      { concurrency: 10 }
    )
    assert.includeMembers(["done", "cancelled"], [...new Set(ended)])
  }).pipe(Effect.provide(asked))
)
