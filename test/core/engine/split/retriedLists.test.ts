/**
 * An in-memory run retries a `forEach` whose list has changed. In the first attempt, the first item was paid and the
 * second item failed.
 */
import { Effect, Redacted } from "effect"
import { Join } from "sluice"
import { expect, it } from "vitest"
import { Job, runLogged } from "../../../support/job.ts"

const [a, b, c] = [{ id: "a" }, { id: "b" }, { id: "c" }]
const [paid, fifty] = [{ id: "a", isPaid: true }, { cents: 50 }]
const secrets = (texts: string, row = {}) => Array.from(texts, (text) => ({ ...row, secret: Redacted.make(text) }))

it.each<[string, ReadonlyArray<unknown>, ReadonlyArray<unknown>, number]>([
  ["an already paid item has changed", [a, b], [{ ...a, at: 1 }, b], 3],
  ["one of two equal numbers was removed from the list", [50, 7, 50], [50, 7], 2],
  ["one of two equal objects was removed from the list", [fifty, b, fifty], [fifty, b], 2],
  ["an already paid item has changed and is now skipped", [a, b], [paid, b], 2],
  ["a previously skipped item has changed", [paid, b], [a, b], 2],
  ["the item that failed has changed", [a, b], [a, { ...b, card: 2 }], 2],
  ["the paid item was removed and a new item was added", [a, b], [b, c], 3],
  ["the first of two items with the same id was removed", [a, { ...a, month: 2 }], [{ ...a, month: 2 }], 2],
  ["another copy of the same number was added", [50, 50], [50, 50, 50], 3],
  ["one of two equal, unpaid numbers was removed", [7, 50, 50], [50], 2],
  ["a duplicate number was removed and a new number was added", [50, 7, 50], [7, 50, 9], 3],
  ["a duplicate object was removed and a new object was added", [fifty, b, fifty], [b, fifty, c], 3],
  ["only a redacted field of the paid item has changed", [...secrets("x", a), b], [...secrets("y", a), b], 2],
  ["all items have the same JSON and new redacted values", secrets("ab"), secrets("xy"), 2],
  ["all items have the same JSON and only an unstarted item remains", secrets("abc"), secrets("c"), 2]
])(
  "a retried `forEach` reuses the idempotency keys of unchanged items (change to the list: %s)",
  async (_, first, later, payments) => {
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
    expect(await runLogged(Job.implement({ Work }).run(0))).toEqual({
      result: "done",
      warnings: []
    })
    expect(keys.size).toBe(payments)
  }
)

it("mutating a `forEach` item does not change the item's idempotency key on a retry", async () => {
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
  expect((await runLogged(Job.implement({ Work }).run(0))).result).toBe(1)
})

// A retry's shorter list would otherwise give the second item the key of the first.
it("a `forEach` dies before it starts a second item with the same `name`", async () => {
  const started: Array<string> = []
  const Work = Job.forEach(
    "Work",
    () => [a, c, b],
    ({ item }) => void started.push(item.id),
    { name: ({ item }) => (item === c ? "other" : "secret") }
  )
    .join(Join.all, ({ to }) => to.Done(0))
    .retry({ times: 1 })
  const defect = await Effect.runPromise(Effect.catchDefect(Job.implement({ Work }).run(0), Effect.succeed))
  expect(String(defect)).toMatch(/Items 0 and 2 of state 'Work' in workflow 'Job' have the same `name`/)
  expect(String(defect)).not.toContain("secret")
  expect(started).toEqual(["a", "c"])
})

it("retrying a `forEach` does not require its items to be serializable", async () => {
  const items = [undefined, null, 1n, Symbol("a"), Number.NaN, { toJSON: () => JSON.parse("") }]
  const Work = Job.forEach(
    "Work",
    () => items,
    ({ attempt, run }) => (attempt === 1 ? Effect.fail("busy") : Effect.succeed(run.idempotencyKey))
  )
    .join(Join.all, ({ results, to }) => to.Done(new Set(results).size))
    .retry({ times: 1 })
  expect(await runLogged(Job.implement({ Work }).run(0))).toEqual({ result: 6, warnings: [] })
})
