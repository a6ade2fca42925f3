import { Workflow } from "sluice"
import * as PostgresJournal from "sluice/durable/postgres"
import { open } from "sluice/promise"
import * as z from "zod"
import type { Connect, Start } from "./Engine.ts"

const Result = z.object({ count: z.int(), receipt: z.string() })

class Five extends Workflow.durable("Five", { timeout: Infinity })
  .state("S1", z.int(), ["S2"])
  .state("S2", Result, ["S3"])
  .state("S3", Result, ["S4"])
  .state("S4", Result, ["S5"])
  .state("S5", Result, ["Done"])
  .exit("Done", Result)
  .start("S1") {}

class Waiter extends Workflow.durable("Waiter", { timeout: Infinity })
  .signal("Go", z.int())
  .state("Wait", z.int(), ["Work"])
  .state("Work", z.int(), ["Done"])
  .exit("Done", Result)
  .start("Wait") {}

export const start: Start = async (url, step) => {
  const journal = PostgresJournal.layer({ url })
  const five = Five.implement({
    S1: async ({ payload, to }) => to.S2(await step(payload)),
    S2: async ({ payload, to }) => to.S3(await step(payload.count)),
    S3: async ({ payload, to }) => to.S4(await step(payload.count)),
    S4: async ({ payload, to }) => to.S5(await step(payload.count)),
    S5: async ({ payload, to }) => to.Done(await step(payload.count))
  })
  const fives = await open(five, { journal })
  const opened: Array<{ close(): Promise<void> }> = [fives]
  return {
    five: async (id) => (await fives.wait(await fives.start(0, { id }))).payload.count,
    waiters: async () => {
      const waiter = Waiter.implement({
        Wait: Waiter.wait("Wait", { Go: ({ signal, to }) => to.Work(signal) }),
        Work: async ({ payload, to }) => to.Done(await step(payload))
      })
      const runs = await open(waiter, { journal })
      opened.unshift(runs)
      return {
        park: async (id) => {
          await runs.start(0, { id })
          return { signal: () => runs.signal(id, { signal: "Go", payload: 0 }), wait: () => runs.wait(id) }
        }
      }
    },
    addWorkflows: async (count) => {
      for (let n = 0; n < count; n++) {
        // The cast only satisfies the builder, which expects a literal name.
        class Other extends Workflow.durable(`Other${n}` as "Other", { timeout: Infinity })
          .state("Work", z.int(), ["Done"])
          .exit("Done")
          .start("Work") {}
        const runs = await open(Other.implement({ Work: ({ to }) => to.Done() }), { journal })
        opened.unshift(runs)
      }
    },
    close: async () => {
      for (const runs of opened) await runs.close()
    }
  }
}

export const connect: Connect = async (url) => {
  const runs = await open.client(Waiter, { journal: PostgresJournal.layer({ url }) })
  return (id) => runs.signal(id, { signal: "Go", payload: 0 })
}
