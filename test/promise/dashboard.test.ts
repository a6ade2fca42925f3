import { Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { expect, it } from "vitest"
import { z } from "zod"
import { everything } from "../support/endpoints.ts"

class Invoice extends Workflow.durable("Invoice", { timeout: Infinity })
  .state("Send", z.int(), ["Sent"])
  .exit("Sent")
  .start("Send") {}
class Year extends Workflow.durable("Year", { timeout: Infinity })
  .state("Bill", z.int(), ["Bill", "Over"])
  .exit("Over")
  .start("Bill") {}

const invoice = Invoice.implement({ Send: ({ to }) => to.Sent() })
const year = Year.implement({
  Bill: Workflow.call(Invoice, ({ payload }) => payload, {
    Sent: ({ payload, to }) => (payload < 12 ? to.Bill(payload + 1) : to.Over())
  })
})
const journal = MemoryJournal.layer

it("one dashboard shows several workflows, and links each parent step to its child run", async () => {
  await using invoices = await open(invoice, { journal })
  await using years = await open(year, { journal, provide: [invoices.layer] })
  await years.wait(await years.start(1, { id: "2027" }))
  const handler = years.handler({ page: "/runs", workflows: [invoices], authorize: () => true })
  const read = async (path: string) => (await handler(new Request(`http://localhost${path}`))).text()

  const steps = (await read("/runs/Year/2027")).split("</table>")[0]!.split("<tr").slice(2).reverse()
  const links = steps.map((row) => [...row.matchAll(/href="(\/runs\/Invoice\/[^"]+)"/g)].map(([, path]) => path!))
  const children = (await invoices.list()).toReversed()
  expect(children).toHaveLength(12)
  expect(links).toEqual([...children.map(({ id }) => [`/runs/Invoice/${encodeURIComponent(id)}`]), []])
  expect(await read(links[0]![0]!)).toContain('href="/runs/Year/2027"')
})

it("creating an HTTP handler throws if `workflows` is given without the `page` option or lists an unopened workflow", async () => {
  await using invoices = await open(invoice, { journal })
  expect(() => invoices.handler({ ...everything, api: "/api", workflows: [invoices] })).toThrow("give `page` a path")
  // @ts-expect-error A workflow is not open runs.
  expect(() => invoices.handler({ page: "/runs", workflows: [year], authorize: () => true })).toThrow(
    "the results of `await open(...)`"
  )
})
