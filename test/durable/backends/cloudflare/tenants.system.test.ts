/**
 * Tests one Durable Object per tenant under production conditions: crashes, cached clients, platform limits, billed
 * reads and deletion.
 */
import { join } from "node:path"
import { Array } from "effect"
import { describe, expect, it } from "vitest"
import { isLong } from "../../../support/long.ts"
import { startShop } from "./withShop.ts"

const start = () =>
  startShop({ entry: join(import.meta.dirname, "tenants.ts"), objects: { TENANTS: "Tenants", OTHERS: "Others" } })
const eventually = { timeout: 120_000, interval: 100 }
const go = { signal: "Go" }
const held = { until: "Hold" }
const done = { _tag: "Done" }

it("a Worker's cached client for a Durable Object serves concurrent requests, and still works after the object's storage is deleted", async () => {
  await using shop = await start()
  const { call, keys, workerd } = shop
  const ids = ["a", "b", "c"]
  for (const id of ids) await call("acme/start", "hold", { id })
  const waits = ids.map((id) => call("acme/wait", id, { until: "Tell" }))
  const requests = ids.map((id) => workerd.fetch(`/acme/api/${id}?until=Tell&wait=45s`))
  for (const [n, id] of ids.entries()) {
    await call("acme/signal", id, go)
    expect(await waits[n]).toMatchObject({ _tag: "Tell" })
    expect((await requests[n]!).ok).toBe(true)
    await call("acme/wait", id)
  }
  expect(keys("go")).toEqual(["acme", "acme", "acme"])

  await call("patient/start", "far")
  await expect
    .poll(async () => (await call("patient/stored")).alarm ?? 0, eventually)
    .toBeGreaterThan(Date.now() + 1e10)

  await call("acme/erase")
  expect(await call("acme/wait", await call("acme/start", "again", { id: "a" }))).toMatchObject(done)
  expect(await call("acme/counts")).toEqual({ done: 1 })

  await expect(call("other/list")).rejects.toThrow("bind a class that extends `ObjectJournal.make(...)`")

  await call("broken/list")
  await expect.poll(workerd.logs, eventually).toContain("ERROR of broken: The Durable Object cannot execute its runs")
})

if (isLong)
  describe("one Durable Object per tenant (slow tests)", () => {
    it.each(["endless", "count"])(
      "a run is blocked after the server restarts twice during the run's infinite loop (run input: '%s')",
      async (id) => {
        await using shop = await start()
        const { call, workerd } = shop
        const times = (text: string) => workerd.logs().split(text).length - 1
        // The step may begin before the Worker has answered.
        void call("acme/start", id, { id: "poison" }).catch(() => {})
        for (const deaths of [1, 2]) {
          await expect.poll(() => times("endless"), eventually).toBe(deaths)
          await workerd.restart()
        }
        await expect.poll(() => call("acme/get", "poison"), eventually).toMatchObject({ status: "blocked" })
        expect(await call("acme/wait", await call("acme/start", "harmless"))).toMatchObject(done)
        expect(workerd.logs()).toMatch(/of acme: .*Poison run/)
        expect(times("counted 19.")).toBe(id === "count" ? 1 : 0)
      }
    )

    // Alarms must still finish, requests must be answered, and timers must fire.
    it("the object stays responsive while runs keep the CPU busy", async () => {
      await using shop = await start()
      const { call, heard } = shop
      for (const input of ["spin", "spin", "spin", "later"]) await call("acme/start", input)
      const { alarms } = await call("used")
      await heard("later", 1)
      await expect.poll(async () => (await call("used")).alarms, eventually).toBeGreaterThan(alarms + 1)
      expect(await call("acme/counts")).toEqual({ running: 3, done: 1 })
    })

    it("`list` and `history` work even if the runs or steps total more than 32 MiB", async () => {
      await using shop = await start()
      const { call, workerd } = shop
      const ids = Array.makeBy(40, String)
      for (const id of ids) await call("acme/start", "large", { id })
      await expect.poll(() => call("acme/counts"), eventually).toEqual({ waiting: 40 })
      const runs = ids.toReversed().map((id) => ({ id, payload: 500_000 }))
      expect(await call("acme/list")).toMatchObject(runs)
      expect(await call("acme/list", { after: "38", limit: 32 })).toMatchObject(runs.slice(2, 34))
      expect((await workerd.fetch("/acme/runs")).status).toBe(200)
      await call("acme/wait", await call("acme/start", "grow", { id: "long" }), held)
      expect(await call("acme/history", "long")).toMatchObject(Array.makeBy(42, (seq) => ({ seq })))
    })

    it.each(["", "/Task", "/Task/0"])(
      "the web dashboard reads few database rows to check for updates when no run has changed (page: '/runs%s')",
      async (view) => {
        await using shop = await start()
        const { call, workerd } = shop
        for (const id of Array.makeBy(100, String)) await call("acme/start", "hold", { id })
        await expect.poll(() => call("acme/counts"), eventually).toEqual({ waiting: 100 })
        const read = async (accept: string) =>
          (await workerd.fetch(`/acme/runs${view}`, { headers: { accept } })).text()
        let shown = ""
        // The version also changes each minute, and with the last write of the alarm.
        const isUpToDate = async () => {
          shown = `data: ${/data-version="(.*?)"/.exec(await read("text/html"))![1]}\n`
          return (await read("text/event-stream")).split(shown).length === 11
        }
        await expect.poll(isUpToDate, eventually).toBe(true)
        await call("acme/counts")
        const before = await call("used")
        await read("text/event-stream")
        await call("acme/counts")
        const after = await call("used")
        expect(after.rows - before.rows).toBeLessThan(40)
        expect(after.calls - before.calls).toBeLessThan(20)
        await call("acme/signal", "0", go)
        await call("acme/wait", "0")
        const events = await read("text/event-stream")
        expect(events).toContain("data: ")
        expect(events).not.toContain(shown)
      }
    )

    // The tenant is the object's name. After the restart, an alarm wakes the object without any request.
    it("a scheduled job knows which tenant it belongs to after a restart", async () => {
      await using shop = await start()
      const { call, heard, keys, workerd } = shop
      await call("ticking/list")
      await heard("tick-ticking", 1)
      await workerd.restart()
      await heard("tick-ticking", keys("tick-ticking").length + 2)
      expect(new Set(keys("tick-ticking"))).toEqual(new Set(["ticking"]))
    })

    it.each(["spin", "hang"])(
      "a running step does not write to a tenant's storage after the storage is deleted (the step's work: '%s')",
      async (input) => {
        await using shop = await start()
        const { call, hanging, heard, workerd } = shop
        hanging.add("hang")
        await call("ticking/start", input)
        await heard("tick-ticking", 1)
        await call("ticking/erase")
        // Wait for timers in another tenant, so that the deleted object's alarm has time to finish.
        for (const _ of [1, 2]) await call("acme/wait", await call("acme/start", "later"))
        expect(await call("ticking/stored")).toEqual({ tables: 0, alarm: null })
        expect(workerd.logs()).not.toMatch(/ERROR|no such table/)
      }
    )

    it.each(["spin", "hang"])(
      "a new run completes normally after the object's storage is deleted in the middle of an older run (older run's work: '%s')",
      async (input) => {
        await using shop = await start()
        const { call, hanging, workerd } = shop
        hanging.add("hang")
        await call("acme/wait", await call("acme/start", input), { until: input === "spin" ? "Spin" : "Tell" })
        await call("acme/erase")
        const id = await call("acme/start", "later")
        expect(await call("acme/wait", id)).toMatchObject(done)
        expect(await call("acme/history", id)).toMatchObject([{ state: "Begin" }, { state: "Tell" }, { state: "Done" }])
        expect(workerd.logs()).not.toMatch(/ERROR|no such table/)
      }
    )
  })
