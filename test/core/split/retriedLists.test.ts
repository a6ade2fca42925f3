/** A run in memory retries a forEach, whose list has changed. Its first item was paid, and its second one has failed. */
import { Effect, Redacted } from "effect"
import { Join } from "sluice"
import { expect, it } from "vitest"
import { Job, leftList, play } from "../../support/job.ts"

const [a, b, c] = [{ id: "a" }, { id: "b" }, { id: "c" }]
const [paid, fifty] = [{ id: "a", isPaid: true }, { cents: 50 }]
const secrets = (texts: string, row = {}) => Array.from(texts, (text) => ({ ...row, secret: Redacted.make(text) }))

it.each<[string, ReadonlyArray<unknown>, ReadonlyArray<unknown>, number, boolean]>([
  ["the paid row has changed", [a, b], [{ ...a, at: 1 }, b], 3, true],
  ["an equal number has left", [50, 7, 50], [50, 7], 2, true],
  ["an equal object has left", [fifty, b, fifty], [fifty, b], 2, true],
  ["the paid row has changed, and is skipped", [a, b], [paid, b], 2, true],
  ["a skipped row has changed", [paid, b], [a, b], 2, true],
  ["the failed row has changed", [a, b], [a, { ...b, card: 2 }], 2, true],
  ["the paid row has left, and another has come", [a, b], [b, c], 3, true],
  ["two rows have one id", [a, { ...a, month: 2 }], [{ ...a, month: 2 }], 2, true],
  ["an equal number has come", [50, 50], [50, 50, 50], 3, false],
  ["an unpaid equal number has left", [7, 50, 50], [50], 2, true],
  ["an equal number has left, and another number has come", [50, 7, 50], [7, 50, 9], 3, true],
  ["an equal object has left, and another object has come", [fifty, b, fifty], [b, fifty, c], 3, true],
  ["the paid row has a renewed secret", [...secrets("x", a), b], [...secrets("y", a), b], 2, false],
  ["all rows with the same JSON have renewed secrets", secrets("ab"), secrets("xy"), 2, false],
  ["of rows with the same JSON, only one is left that has not started", secrets("abc"), secrets("c"), 2, true]
])("%s", async (_, first, later, payments, warns) => {
  const keys = new Set<string>()
  const Work = Job.forEach(
    "Work",
    ({ attempt }) => (attempt === 1 ? first : later),
    function* ({ attempt, index, item, run }) {
      if (attempt === 1 && index === 1) yield* Effect.fail("busy")
      if (item !== paid) keys.add(run.idempotencyKey)
    }
  )
    .join(Join.all, ({ to }) => to.Done("done"))
    .retry({ times: 1 })
  expect(await play(Job.implement({ Work }).run(0))).toEqual({
    result: "done",
    warnings: warns ? [expect.stringContaining(leftList)] : []
  })
  expect(keys.size).toBe(payments)
})

it("names an item before its work changes it", async () => {
  const keys = new Set<string>()
  const Work = Job.forEach(
    "Work",
    () => [{ triedAt: 0 }],
    function* ({ attempt, item, run }) {
      item.triedAt = attempt
      keys.add(run.idempotencyKey)
      if (attempt === 1) yield* Effect.fail("no answer")
    }
  )
    .join(Join.all, ({ to }) => to.Done(keys.size))
    .retry({ times: 1 })
  expect((await play(Job.implement({ Work }).run(0))).result).toBe(1)
})

it("gives keys to fewer items with one name, whose requests add an id to the key", async () => {
  const sent = new Map<string, string>()
  const Work = Job.forEach(
    "Work",
    ({ attempt }) => (attempt === 1 ? [a, b] : [b]),
    function* ({ attempt, item, run }) {
      if (attempt === 1 && item === b) yield* Effect.fail("busy")
      sent.set(`${run.idempotencyKey}/${item.id}`, item.id)
    },
    { name: () => "customer" }
  )
    .join(Join.all, ({ to }) => to.Done([...sent.values()]))
    .retry({ times: 1 })
  expect((await play(Job.implement({ Work }).run(0))).result).toEqual(["a", "b"])
})

it("compares items of any type that need no key", async () => {
  const items = [undefined, null, 1n, Symbol("a"), Number.NaN, { toJSON: () => expect.unreachable() }]
  const Work = Job.forEach(
    "Work",
    () => items,
    ({ attempt }) => (attempt === 1 ? Effect.fail("busy") : Effect.void)
  )
    .join(Join.all, ({ results, to }) => to.Done(results.length))
    .retry({ times: 1 })
  expect(await play(Job.implement({ Work }).run(0))).toEqual({ result: 6, warnings: [] })
})
