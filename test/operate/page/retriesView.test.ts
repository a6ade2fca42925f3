/** A workflow's page counts the runs that wait to retry, without holding all of their payloads at once. */
import { Effect, Layer } from "effect"
import { Journal } from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { expect, it } from "vitest"
import { makeParcels, patiently, tags } from "../outage.ts"

it("a workflow's page reads the runs that wait to retry in small pages", async () => {
  const pageSizes: Array<number> = []
  const recorded = Effect.map(
    Journal,
    (inner): Journal => ({
      ...inner,
      list: (...args) => Effect.tap(inner.list(...args), ({ length }) => Effect.sync(() => pageSizes.push(length)))
    })
  )
  const journal = Layer.provide(Layer.effect(Journal, recorded), MemoryJournal.layer)
  await using parcels = await open(makeParcels(), { journal, logger: false, tags })
  await Promise.all(Array.from({ length: 201 }, () => parcels.start("task")))
  await expect.poll(() => parcels.counts(), patiently).toEqual({ waiting: 201 })
  pageSizes.length = 0
  const page = await parcels.handler({ page: "/runs", authorize: () => true })(
    new Request("http://localhost/runs/Parcel")
  )
  expect(await page.text()).toContain("201 × CarrierDown in Task")
  expect(Math.max(...pageSizes)).toBe(51)
})
