import { Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { describe, expect, it } from "vitest"
import { z } from "zod"

class Ticket extends Workflow.durable("Ticket", { timeout: Infinity })
  .signal("Close")
  .state("Open", z.string(), ["Closed"])
  .exit("Closed")
  .start("Open") {}

const ticket = Ticket.implement({ Open: Ticket.wait("Open", { Close: ({ to }) => to.Closed() }) })
const journal = MemoryJournal.layer

describe("unusual run ids", () => {
  const ids = [
    "x".repeat(2000),
    "ü".repeat(150),
    "https://a.example//b/?c=d#e",
    "a;b",
    "100%",
    "%2F",
    "%25",
    " a ",
    "...",
    "/",
    "../a",
    "İ😀",
    "a\nb",
    "a\\b",
    "a+b@c"
  ]

  it("a run whose id is very long or has special characters is reachable through the HTTP API and the dashboard", async () => {
    await using tickets = await open(ticket, { journal })
    const handler = tickets.handler({
      api: "/api",
      page: "/ops",
      endpoints: ["get", "signalClose"],
      showData: true,
      authorize: () => true
    })
    const ask = (path: string, method = "GET") => handler(new Request(`http://localhost${path}`, { method }))
    for (const id of ids) {
      await tickets.start("help", { id })
      const part = encodeURIComponent(id)
      expect(await (await ask(`/api/${part}`)).json()).toMatchObject({ id })
      expect((await ask(`/ops/Ticket/${part}`)).status, id).toBe(200)
      expect((await ask(`/api/${part}/signals/Close`, "POST")).status, id).toBe(202)
      expect(await tickets.wait(id)).toMatchObject({ _tag: "Closed" })
    }
  })

  it.each([".", ".."])(
    "`start` and `fork` accept a run id that looks like a relative path (run id: '%s')",
    async (id) => {
      await using tickets = await open(ticket, { journal })
      await tickets.start("help", { id })
      const close = async (each: string) => {
        await tickets.signal(each, { signal: "Close" })
        expect(await tickets.wait(each)).toMatchObject({ _tag: "Closed" })
      }
      await close(id)
      await close(await tickets.fork(id, { from: 0, id: id === "." ? ".." : ".", repeat: true }))
    }
  )

  it.each([""])("`start` and `fork` reject a run id that cannot be part of a URL (run id: '%s')", async (id) => {
    await using tickets = await open(ticket, { journal })
    await expect(tickets.start("help", { id })).rejects.toThrow("cannot be part of a URL")
    const other = await tickets.start("help")
    await tickets.signal(other, { signal: "Close" })
    await tickets.wait(other)
    await expect(tickets.fork(other, { from: 0, id })).rejects.toThrow("cannot be part of a URL")
    expect(await tickets.list()).toHaveLength(1)
  })
})

class Till extends Workflow.durable("Till", { timeout: Infinity })
  .signal("Payment", z.int())
  .state("Count", z.int(), ["Count", "Counted"])
  .exit("Counted", z.int())
  .start("Count") {}

it("signals with an empty id are not treated as duplicates of each other", async () => {
  const till = Till.implement({
    Count: Till.wait("Count", {
      Payment: ({ payload, signal, to }) => (signal === 0 ? to.Counted(payload) : to.Count(payload + signal))
    })
  })
  await using tills = await open(till, { journal })
  const id = await tills.start(0)
  const handler = tills.handler({ api: "/api", endpoints: ["signals"] })
  const headers = { "content-type": "application/json", "idempotency-key": "" }
  for (const payload of [1, 2]) await tills.signal(id, { signal: "Payment", payload, id: "" })
  await handler(new Request(`http://localhost/api/${id}/signals/Payment`, { method: "POST", headers, body: "4" }))
  await tills.signal(id, { signal: "Payment", payload: 0 })
  expect((await tills.wait(id)).payload).toBe(7)
})
