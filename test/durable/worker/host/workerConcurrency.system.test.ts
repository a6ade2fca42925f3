/** A worker's `concurrency` on real databases, whose calls overlap in real time. */
import { setTimeout } from "node:timers/promises"
import { Effect, Layer, Schema } from "effect"
import { Rejected, Workflow } from "sluice"
import { Journal } from "sluice/durable"
import { open } from "sluice/promise"
import { describe, expect, it } from "vitest"
import { sqliteJournal } from "../../kinds.ts"
import { newSchema, openIn, serverOfTests } from "../../postgres.ts"

class Render extends Workflow.durable("Render", { timeout: Infinity })
  .failure(Rejected)
  .state("Draw", Schema.Int, ["Draw", "Done"])
  .exit("Done")
  .start("Draw") {}

const server = serverOfTests()

describe.each([
  ["SQLite", () => Layer.effect(Journal, Effect.flatten(sqliteJournal))],
  ["PostgreSQL", () => Layer.effect(Journal, openIn(server().url, { schema: newSchema() }))]
])("worker concurrency (journal: %s)", (_, newJournal) => {
  it.each([1, 2])(
    "a worker never executes more runs at once than its `concurrency` option allows (concurrency: %i)",
    async (concurrency) => {
      let [running, peak] = [0, 0]
      const render = Render.implement({
        Draw: async ({ payload, to }) => {
          peak = Math.max(peak, ++running)
          await setTimeout(5)
          running--
          return payload === 0 ? to.Done() : to.Draw.after(10, payload - 1)
        }
      })
      await using renders = await open(render, { journal: newJournal(), concurrency })
      const ids: Array<string> = []
      for (let n = 0; n < 60; n++) {
        ids.push(await renders.start(n % 2))
        await setTimeout(n % 4)
      }
      await Promise.all(ids.map((id) => renders.wait(id)))
      expect(peak).toBeLessThanOrEqual(concurrency)
    }
  )
})
