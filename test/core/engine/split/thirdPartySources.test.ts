/** A `forEach` over sources and items that come from other libraries. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { createInterface } from "node:readline"
import { PassThrough } from "node:stream"
import { Effect, Layer, Redacted, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { expect, it, onTestFinished } from "vitest"
import { done, Job, runLogged } from "../../../support/job.ts"

it("`forEach` iterates a paginator that is both an AsyncIterable and a Promise", async () => {
  const list = () =>
    Object.assign(Promise.resolve([1]), {
      async *[Symbol.asyncIterator]() {
        yield* [1, 2]
      }
    })
  const Work = Job.forEach("Work", list, ({ item }) => item * 2).join(Join.all, done)
  expect(await runLogged(Job.implement({ Work }).run(0))).toEqual({ result: [2, 4], warnings: [] })
})

it("a durable `forEach` misses no lines from `readline`, even if `Join.allSettled` is given a time limit", async () => {
  class Import extends Workflow.durable("Import", { timeout: Infinity })
    .state("Work", Schema.Void, ["Done"])
    .exit("Done", Schema.Array(Schema.String))
    .start("Work") {}
  const input = new PassThrough()
  const lines = () => {
    const reader = createInterface({ input })
    queueMicrotask(() => input.end("a\nb\n"))
    return reader
  }
  const Work = Import.forEach("Work", lines, ({ item }) => item).join(
    Join.allSettled({ within: "1 hour" }),
    ({ results, to }) => to.Done(results.successes.map(({ value }) => value))
  )
  const folder = mkdtempSync(join(tmpdir(), "sluice-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const live = Layer.provide(
    Durable.layer(Import.implement({ Work })),
    SqliteJournal.layer({ filename: join(folder, "runs.db") })
  )
  expect((await runLogged(Effect.provide(Import.run(), live))).result).toEqual(["a", "b"])
})

// Each letter is one item. The first attempt's items are 'abc'.
// The items are equal apart from the `Redacted` field.
it.each([
  ["abc", "abc"],
  ["cab", "abc"],
  ["c", "abc"],
  ["dcab", "abdc"],
  ["bd", "abd"],
  ["aabc", "abac"]
])(
  "two `forEach` items never share an idempotency key if their `Redacted` values differ (items in the retry: '%s')",
  async (again, paid) => {
    const bank = new Map<string, string>()
    const Work = Job.forEach(
      "Work",
      ({ attempt }) => Array.from(attempt === 1 ? "abc" : again, (iban) => ({ iban: Redacted.make(iban) })),
      async ({ attempt, item, run }) => {
        const iban = Redacted.value(item.iban)
        if (attempt === 1 && iban === "c") throw new Error("busy")
        if (!bank.has(run.idempotencyKey)) bank.set(run.idempotencyKey, iban)
      }
    )
      .join(Join.all, done)
      .retry({ times: 2 })
      .catch(({ to }) => to.Done("hidden"))
    await runLogged(Job.implement({ Work }).run(0))
    expect([...bank.values()].join("")).toBe(paid)
  }
)
