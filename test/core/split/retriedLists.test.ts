/** A run in memory retries a forEach, whose list has changed. Its first item was paid, and its second one has failed. */
import { Effect } from "effect"
import { Join } from "sluice"
import { expect, it } from "vitest"
import { Job, play } from "../../support/job.ts"

const [a, b, c] = [{ id: "a" }, { id: "b" }, { id: "c" }]
const [paid, fifty] = [{ id: "a", isPaid: true }, { cents: 50 }]

it.each<[string, ReadonlyArray<unknown>, ReadonlyArray<unknown>, number, string]>([
  ["the paid row has changed", [a, b], [{ ...a, at: 1 }, b], 1, "would repeat its work"],
  ["an equal number has left", [50, 7, 50], [50, 7], 1, "may have used this key"],
  ["an equal object has left", [fifty, b, fifty], [fifty, b], 1, "may have used this key"],
  ["the paid row has changed, and is skipped", [a, b], [paid, b], 2, "done"],
  ["a skipped row has changed", [paid, b], [a, b], 2, "done"],
  ["the failed row has changed", [a, b], [a, { ...b, card: 2 }], 2, "done"],
  ["the paid row has left, and another has come", [a, b], [b, c], 3, "done"],
  ["two rows have one id", [a, { ...a, month: 2 }], [{ ...a, month: 2 }], 2, "done"],
  ["an equal number has come", [50, 50], [50, 50, 50], 3, "done"],
  ["an unpaid equal number has left", [7, 50, 50], [50], 2, "done"]
])("%s", async (_, first, later, payments, end) => {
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
  expect(await play(Job.implement({ Work }).run(0)).then(({ result }) => result, String)).toContain(end)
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
