/** Runs `heldUntil` as the guide's page on phases prints it. */
import { rmSync } from "node:fs"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { expect, it, onTestFinished } from "vitest"
import { load, paste, programs } from "../support/guide.ts"
import { untyped } from "../support/loose.ts"

// biome-ignore lint/suspicious/noExplicitAny: the compiler does not see a program that is loaded from a page
type Untyped = any

it("an order holds its seat while it waits or is paused, but not once it is cancelled or booked", async () => {
  const program = programs.find(({ folded, page }) => page === "docs/guide/phases.md" && !folded)!
  const example = program.blocks.map(({ code }) => code.join("\n")).find((code) => code.includes("const heldUntil"))!
  const folder = paste({ ...program, files: new Map([...program.files, ["held.ts", example]]) })
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const [{ order }, { heldUntil }] = [await load(folder, "order.ts"), await load(folder, "held.ts")]

  await using orders = await untyped<Untyped>(open)(order, { journal: MemoryJournal.layer, logger: false })
  const heldWhen = async (id: string, status: string) => {
    await expect.poll(() => orders.get(id), { timeout: 60_000 }).toMatchObject({ status })
    return heldUntil(orders, id)
  }

  const cancelled = await orders.start("12A")
  const until = await heldWhen(cancelled, "waiting")
  expect(until).toBeInstanceOf(Date)
  await orders.pause(cancelled)
  expect(await heldWhen(cancelled, "paused")).toEqual(until)
  await orders.cancel(cancelled)
  expect(await heldWhen(cancelled, "cancelled")).toBeUndefined()

  const booked = await orders.start("12B")
  await orders.signal(booked, { signal: "Next" })
  await orders.signal(booked, { signal: "Next" })
  expect(await heldWhen(booked, "done")).toBeUndefined()
})
