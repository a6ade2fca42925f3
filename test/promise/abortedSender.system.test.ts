/**
 * A sender aborts while its signal is being written. Timers are frozen, so the worker cannot rely on periodic polling
 * to find the signal.
 */
import { setImmediate } from "node:timers"
import { afterEach, beforeEach, expect, it, vi } from "@effect/vitest"
import { Array, Effect } from "effect"
import { Rejected, Workflow } from "sluice"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { z } from "zod"
import { newFile } from "../durable/files.ts"
import { newSchema, serverOfTests } from "../durable/postgres.ts"

class Bill extends Workflow.durable("Bill", { timeout: Infinity })
  .signal("Payment", z.int())
  .state("Remind", z.null(), ["Paid"])
  .exit("Paid", z.int())
  .failure(Rejected)
  .start("Remind") {}

const server = serverOfTests()
const journals = {
  SQLite: (filename: string) => SqliteJournal.layer({ filename }),
  PostgreSQL: () => PostgresJournal.layer({ url: server().url, schema: newSchema() })
}
const inNextTurn = setImmediate

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

for (const [name, journalIn] of Object.entries(journals))
  it.live(`a signal is delivered when the sender aborts the first attempt and sends it again (journal: ${name})`, () =>
    Effect.flatMap(newFile, (filename) =>
      Effect.promise(async () => {
        let begun = (): void => {}
        const bill = Bill.implement({
          Remind: Bill.task("Remind", () => new Promise<never>(() => begun())).on({
            Payment: ({ signal, to }) => to.Paid(signal)
          })
        })
        await using bills = await open(bill, { journal: journalIn(filename) })
        for (const turns of Array.range(0, 7)) {
          const working = new Promise<void>((resolve) => (begun = resolve))
          const id = await bills.start(null)
          await working
          const payment = { signal: "Payment", payload: turns, id: "p-1" } as const
          const sender = new AbortController()
          const sending = Promise.allSettled([bills.with({ signal: sender.signal }).signal(id, payment)])
          for (let turn = 0; turn < turns; turn++) await new Promise((resolve) => inNextTurn(resolve))
          sender.abort()
          await sending
          await bills.signal(id, payment)
          expect(await bills.wait(id)).toMatchObject({ payload: turns })
        }
      })
    )
  )
