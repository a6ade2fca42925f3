import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { open } from "sluice/promise"
import { expect, it } from "vitest"
import { make } from "../../../src/durable/backends/memory/MemoryJournal.ts"

class Count extends Workflow.durable("Count", { timeout: Infinity })
  .state("Add", Schema.Number, ["Add", "Done"])
  .exit("Done")
  .start("Add") {}

const count = Count.implement({
  Add: ({ payload, to }) => (payload < 5 ? to.Add(payload + 1) : to.Done.after("1 day"))
})

it("requesting a step that was trimmed from the history returns 404 rather than a later step", async () => {
  const journal = make()
  await using runs = await open(count, { journal: Layer.succeed(Durable.Journal, journal) })
  for await (const { seq } of runs.follow(await runs.start(0, { id: "c" }))) if (seq === 5) break
  await Effect.runPromise(Effect.flatMap(journal.find("Count", "c"), (run) => journal.trim(run!.key, 4, 100, 0)))
  const handler = runs.handler({ api: "/api", endpoints: ["history"], showData: true })
  expect((await handler(new Request("http://localhost/api/c/history/1"))).status).toBe(404)
  expect((await handler(new Request("http://localhost/api/c/history/4"))).status).toBe(200)
})
