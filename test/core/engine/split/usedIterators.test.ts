/** A retry must never succeed without the items that an earlier attempt has taken from a shared iterator. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Testing from "sluice/testing"

class Mail extends Workflow.define("Mail")
  .state("Send", Schema.Void, ["Sent"])
  .exit("Sent", Schema.Int)
  .start("Send") {}

class Letters extends Workflow.durable("Letters", { timeout: "1 day" })
  .state("Send", Schema.Void, ["Sent"])
  .exit("Sent", Schema.Int)
  .start("Send") {}

type Items = () => Iterable<number> | AsyncIterable<number>

const failingOnce = () => {
  let hasFailed = false
  return ({ item }: { readonly item: number }) =>
    Effect.suspend(() => {
      if (item !== 2 || hasFailed) return Effect.void
      hasFailed = true
      return Effect.fail("down")
    })
}

const inMemory = async (items: Items) => {
  const Send = Mail.forEach("Send", items, failingOnce(), { concurrency: 1 })
    .join(Join.all, ({ results, to }) => to.Sent(results.length))
    .retry({ times: 1 })
  const { error, outcome } = await Effect.runPromise(Testing.run(Mail.implement({ Send }), undefined))
  return outcome?.payload ?? String(error)
}

const withJournal = async (items: Items) => {
  const Send = Letters.forEach("Send", items, failingOnce(), { concurrency: 1 })
    .join(Join.all, ({ results, to }) => to.Sent(results.length))
    .retry({ times: 1 })
  const { blocked, outcome } = await Effect.runPromise(Testing.run(Letters.implement({ Send }), undefined))
  return outcome?.payload ?? blocked[0]?.reason
}

const sources = {
  generator: function* () {
    yield* [1, 2, 3, 4]
  },
  "async generator": async function* () {
    yield* [1, 2, 3, 4]
  },
  "array's iterator": () => [1, 2, 3, 4].values(),
  "Set's iterator": () => new Set([1, 2, 3, 4]).values()
}

const cases = Object.entries(sources).flatMap(([source, create]) =>
  Object.entries({ inMemory, withJournal }).map(([where, send]) => ({ source, create, where, send }))
)

it.each(cases)("a retry rejects a shared $source ($where)", async ({ create, send }) => {
  const shared = create()
  expect(await send(() => shared)).toContain("create the iterator inside `items`")
})

it.each(cases)("a retry gets every item of a $source that `items` creates ($where)", async ({ create, send }) => {
  expect(await send(create)).toBe(4)
})

it("a retry can read a shared iterator that redelivers the item that failed", async () => {
  class Subscription {
    readonly queue = [1, 2, 3, 4]
    next(): IteratorResult<number> {
      const [value] = this.queue
      return value === undefined ? { done: true, value } : { done: false, value }
    }
    [Symbol.iterator]() {
      return this
    }
  }
  const subscription = new Subscription()
  const send = failingOnce()
  const sent: Array<number> = []
  const Send = Mail.forEach(
    "Send",
    () => subscription,
    (context) => Effect.map(send(context), () => sent.push(...subscription.queue.splice(0, 1))),
    { concurrency: 1 }
  )
    .join(Join.all, ({ results, to }) => to.Sent(results.length))
    .retry({ times: 1 })
  await Effect.runPromise(Mail.implement({ Send }).run())
  expect(sent).toEqual([1, 2, 3, 4])
})
