/**
 * Tests the durable examples during an outage that lasts longer than their retries, with a crash at every possible
 * point.
 */
import { Effect, Layer, Logger } from "effect"
import * as Testing from "sluice/testing"
import { expect, it } from "vitest"
import { order } from "../../examples/durable-orders/order.ts"
import { Suppliers, Unavailable } from "../../examples/durable-orders/suppliers.ts"
import { makeOrder } from "../../examples/plain-orders/order.ts"
import { makeChat } from "../../examples/support-agent/chat.ts"
import { makeRefund } from "../../examples/support-agent/refund.ts"

const down = () => Promise.reject(new Error("503"))

/** Asserts that a crash test gives the expected result both without a crash and after each crash. */
const expectAlways = async (test: Effect.Effect<{ readonly crashes: ReadonlyArray<object> }>, expected: object) => {
  const report = await Effect.runPromise(Effect.provide(test, Logger.layer([])))
  expect(report.crashes).not.toEqual([])
  for (const result of [report, ...report.crashes]) expect(result).toMatchObject(expected)
}

const ledger = new Map<string, unknown>()
const books = { reset: () => ledger.clear(), effects: () => [...ledger.values()] }

it("the support-agent example answers the next message after an outage of its language model", async () => {
  const chat = makeChat(async ({ length }) => (length === 1 ? down() : { text: "Yes" }), down)
  const signals = [
    { at: "1 second", signal: "Message", payload: "Hi" },
    { at: "1 minute", signal: "Message", payload: "There?" }
  ] as const
  const lines = ["Hi", expect.stringContaining("cannot answer"), "There?", "Yes"].map((content) => ({ content }))
  await expectAlways(Testing.crashes(chat, undefined, { signals, limit: "2 minutes" }), {
    run: { state: "Idle", store: { lines } }
  })
})

it.each<[string, unknown, unknown, ReadonlyArray<unknown>]>([
  ["an undefined chunk", undefined, { text: "Hello" }, ["Hello"]],
  ["a null chunk", null, { text: "Hello" }, ["Hello"]],
  ["a chunk that is not a string", { usage: 7 }, { text: "Hello" }, ["Hello"]],
  ["an answer without text", "", { text: null }, []],
  [
    "an invalid tool call",
    "",
    { text: "Hello", refund: { order: "17", cents: -1 } },
    [expect.stringContaining("cannot answer")]
  ]
])(
  "the support agent keeps answering after malformed output from its language model (output: %s)",
  async (_, lastChunk, reply, firstAnswer) => {
    const chat = makeChat(async ({ length }, onToken) => {
      onToken("Hello")
      onToken(lastChunk as string)
      return length === 1 ? (reply as { text: string }) : { text: "Yes" }
    }, down)
    const signals = [
      { at: "1 second", signal: "Message", payload: "Hi" },
      { at: "1 minute", signal: "Message", payload: "There?" }
    ] as const
    const lines = ["Hi", ...firstAnswer, "There?", "Yes"].map((content) => ({ content }))
    await expectAlways(Testing.crashes(chat, undefined, { signals, limit: "2 minutes" }), {
      run: { state: "Idle", status: "waiting", store: { lines } }
    })
  }
)

it("the support agent's refund run becomes `blocked` if the bank stays down", async () => {
  const signals = [{ at: "1 second", signal: "Approve" }] as const
  const test = Testing.crashes(
    makeRefund(down, down),
    { chat: "c-1", order: "17", cents: 4900 },
    { signals, limit: "20 minutes" }
  )
  await expectAlways(test, { run: { state: "Pay", status: "blocked" } })
})

it("in the plain-orders example, a run becomes `blocked` and refunds nothing if its charge never gets a response", async () => {
  const order = makeOrder({
    charge: (key, cents) => Promise.resolve(ledger.set(key, cents)).then(down),
    refund: async (key) => void ledger.delete(key)
  })
  await expectAlways(Testing.crashes(order, { cents: 4000 }, { ...books, limit: "10 minutes" }), {
    run: { status: "blocked" },
    effects: [4000]
  })
})

it("in the durable-orders example, a charge that never got a response is refunded when the run times out", async () => {
  const world = Layer.succeed(Suppliers)({
    request: (kind, key) =>
      Effect.suspend(() => {
        ledger.set(key, kind)
        return kind === "charges" ? Effect.fail(new Unavailable({ reason: "no response" })) : Effect.void
      }),
    withdraw: (kind, key) => Effect.sync(() => void ledger.set(key, `no ${kind}`))
  })
  const test = Testing.crashes(order, { item: "a lamp", price: "40 euros" }, { ...books, world, timeout: "2 hours" })
  await expectAlways(test, {
    run: { reason: expect.stringContaining("RunTimeout") },
    effects: ["no reservations", "no charges"]
  })
})
