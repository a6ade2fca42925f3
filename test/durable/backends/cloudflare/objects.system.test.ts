/** Tests workflows that run in Durable Objects, through a Worker in workerd. */
import { describe, expect, it } from "vitest"
import { isLong } from "../../../support/long.ts"
import { startShop } from "./withShop.ts"

const lamp = { item: "lamp" }
const decide = (payload: boolean) => ({ signal: "Decision", payload })
const decided = { until: "Decide" }
const hour = 3_600_000
const eventually = { timeout: 120_000, interval: 200 }

describe("workflows in a Durable Object", () => {
  it("a Cloudflare Worker can start and signal runs without the `nodejs_compat` flag", async () => {
    await using shop = await startShop()
    const { call, keys, workerd } = shop
    const id = await call("Order/start", lamp)
    await call("Order/wait", id, decided)
    await call("Order/signal", id, { signal: "Tip", payload: 5 })
    expect(await call("Order/signal", id, { signal: "Total" })).toBe(5)
    await call("Order/signal", id, decide(false))
    expect(await call("Order/wait", id)).toMatchObject({ _tag: "Refused" })
    expect(keys("charge")).toHaveLength(1)
    expect(keys("refund")).toEqual(keys("charge"))
    expect(await call("effect/client")).toMatchObject({ _tag: "Done" })
    await call("effect/worker")
    expect(workerd.logs()).toContain("Only a Durable Object executes its runs")
    await expect(call("Order/get?object=other", id)).rejects.toThrow("RunNotFound")
    await expect(call("Order/get?object=", id)).rejects.toThrow("the name of an object must be a text")
    expect(await (await workerd.fetch(`/api/${id}`)).json()).toMatchObject({ id, state: "Refused" })
    const list = await (await workerd.fetch("/runs?workflow=Order")).text()
    const page = await (await workerd.fetch(new RegExp(`href="([^"]*${id})"`).exec(list)![1]!)).text()
    expect(page).toContain("lamp")
    expect(page).toContain("which a Cloudflare Worker cannot load")
  })
})

if (isLong)
  describe("workflows in a Durable Object (slow tests)", () => {
    it("`start` and `list` fail with instructions if the Durable Object class does not have SQLite enabled", async () => {
      await using shop = await startShop({ sqlite: false })
      const refusal = "the class has no SQLite: name it in `new_sqlite_classes`"
      await expect(shop.call("Order/start", lamp)).rejects.toThrow(refusal)
      await expect(shop.call("Order/list")).rejects.toThrow(refusal)
      expect(await shop.call("used")).toMatchObject({ alarmsSet: 0 })
    })

    // Each run ends after one signal, so the next signal has to start a new run.
    // The first three signals are sent concurrently.
    it("signals with the `start` option start a new run whenever the previous run with that id has ended", async () => {
      await using shop = await startShop()
      const send = (payload: boolean) => shop.call("Order/signal", "o", { ...decide(payload), start: { input: lamp } })
      await Promise.all([send(true), send(true), send(true)])
      await expect.poll(() => shop.call("Order/counts"), eventually).toEqual({ done: 3 })
      await send(false)
      expect(await shop.call("Order/wait", "o")).toMatchObject({ _tag: "Refused" })
      expect(new Set(shop.keys("charge")).size).toBe(4)
    })

    it("a restart repeats an unfinished step or compensation with the same idempotency key", async () => {
      await using shop = await startShop({ variables: { PATIENCE: "300" } })
      const { call, hanging, heard, keys, workerd } = shop
      hanging.add("charge").add("refund")
      const id = await call("Order/start", lamp)
      await heard("charge", 1)
      await workerd.restart()
      await heard("refund", 1)
      await workerd.restart()
      await heard("refund", 2)
      expect(await call("Order/wait", id)).toMatchObject({ _tag: "Refused" })
      const [key] = keys("charge")
      expect([keys("charge"), keys("refund")]).toEqual([
        [key, key],
        [key, key]
      ])
    })

    it("restarting the object does not shorten the retry delay of a compensation", async () => {
      const began = Date.now()
      await using shop = await startShop({ variables: { PATIENCE: "300", CLOSED_UNTIL: String(began + 59_000) } })
      const { call, heard, keys, workerd } = shop
      const id = await call("Order/start", lamp)
      await heard("refund", 1)
      await expect.poll(() => call("object/nextAlarm"), eventually).toBeGreaterThanOrEqual(began + 60_000)
      for (let n = 0; n < 12; n++) await workerd.restart()
      expect(await call("Order/wait", id)).toMatchObject({ _tag: "Refused" })
      expect(keys("refund")).toEqual([...keys("charge"), ...keys("charge")])
    })

    // A restart does repeat the step, with the same idempotency key.
    it("the object's alarm does not repeat a step that is still running", async () => {
      await using shop = await startShop()
      const { call, hanging, heard, keys, workerd } = shop
      hanging.add("charge")
      await call("Order/start", lamp)
      await expect.poll(async () => (await call("used")).alarms, eventually).toBeGreaterThanOrEqual(3)
      expect(keys("charge")).toHaveLength(1)
      await workerd.restart()
      await heard("charge", 2)
      expect(new Set(keys("charge")).size).toBe(1)
    })

    it("a run's timer wakes an object that was evicted from memory", async () => {
      await using shop = await startShop({ variables: { PATIENCE: "25000" } })
      await shop.call("Order/start", lamp)
      await shop.heard("refund", 1)
      expect(await shop.call("used")).toMatchObject({ instances: 2 })
    })

    it("a run that keeps crashing the object is eventually blocked, so other runs can complete", async () => {
      await using shop = await startShop()
      const { call, heard, keys } = shop
      const id = await call("Job/start", "poison")
      await heard("poison", 8)
      await expect.poll(() => call("Job/get", id), eventually).toMatchObject({ status: "blocked" })
      expect(await call("Job/wait", await call("Job/start", "harmless"))).toMatchObject({ _tag: "Done" })
      expect(keys("poison")).toHaveLength(8)
    })

    // The runs share a tag with a concurrency limit. The rollback also compensates a child workflow.
    it("a queued run starts once the run ahead of it has rolled back", async () => {
      await using shop = await startShop()
      const { call, keys } = shop
      const [first, second] = [await call("Trip/start", "ada"), await call("Trip/start", "ada")]
      await call("Trip/wait", first, decided)
      expect(await call("Trip/get", second)).toMatchObject({ status: "queued" })
      await call("Trip/signal", first, decide(false))
      await call("Trip/wait", second, decided)
      await call("Trip/signal", second, decide(true))
      expect(await call("Trip/wait", second)).toMatchObject({ _tag: "Booked" })
      expect(keys("charge")).toHaveLength(2)
      expect(keys("refund")).toEqual(keys("charge").slice(0, 1))
    })

    it("starting or signalling a run takes effect once even if a response is lost", async () => {
      await using shop = await startShop()
      const { call, keys } = shop
      const id = await call("Order/start?losing", lamp)
      await call("Order/signal?losing", id, { signal: "Tip", payload: 5 })
      await call("Order/signal?losing", id, { signal: "Tip", payload: 5 })
      await call("Order/signal?losing", id, decide(true))
      expect(await call("Order/wait?losing", id)).toEqual({ _tag: "Accepted", payload: 10 })
      expect(keys("charge")).toHaveLength(1)
    })

    it("waiting runs survive both a reset of the object and the deployment of a new version", async () => {
      await using shop = await startShop()
      const { call, workerd } = shop
      const [one, other] = [await call("Order/start", lamp), await call("Order/start", lamp)]
      for (const id of [one, other]) await call("Order/wait", id, decided)
      const { calls } = await call("used")
      const waiting = call("Order/wait", one)
      await expect.poll(async () => (await call("used")).calls, eventually).toBeGreaterThan(calls + 1)
      await expect(call("object/reset")).rejects.toThrow("its code was updated")
      await call("Order/signal", one, decide(true))
      expect(await waiting).toMatchObject({ _tag: "Accepted" })
      await workerd.restart({ variables: { VERSION: "2" } })
      await call("Order2/signal", other, decide(true))
      expect(await call("Order2/wait", other)).toMatchObject({ _tag: "Accepted" })
      expect(await call("Order2/get", other)).toMatchObject({ version: 2 })
    })

    // The journal uses a codec here, so the test also checks that the stored input is encoded.
    it("the object wakes up to delete an ended run after the retention period", async () => {
      await using shop = await startShop({ variables: { CODEC: "reversed", KEEP: String(2 * hour) } })
      const { call } = shop
      const id = await call("Order/start", lamp)
      await call("Order/wait", id, decided)
      expect(await call("Order/get", id)).toMatchObject({ input: lamp })
      const inputs = () => call("object/query", "select input from sluice_run")
      expect(await inputs()).toEqual([{ input: 'encoded:}"pmal":"meti"{' }])
      await call("Order/signal", id, decide(true))
      await call("Order/wait", id)
      const [{ since }] = await call("object/query", "select since from sluice_run")
      await expect.poll(() => call("object/nextAlarm"), eventually).toBe((Math.floor(since / hour) + 3) * hour)
      await call("object/query", `update sluice_run set since = since - ${3 * hour}`)
      await call("object/ringNow")
      await expect.poll(inputs, eventually).toEqual([])
      await expect.poll(() => call("object/nextAlarm"), eventually).toBeNull()
    })

    // Calling `reset` starts the job again.
    it("a Durable Object stops setting alarms for a scheduled job once the job reaches its failure limit", async () => {
      await using shop = await startShop({ variables: { FRAGILE: "true" } })
      const { call, heard, keys } = shop
      const notes = async () => (await call("object/query", "select * from sluice_note")).flatMap(Object.values)
      const asleep = async () => {
        await expect.poll(notes, eventually).toContainEqual(expect.stringContaining('"tripped":true'))
        await expect.poll(() => call("object/nextAlarm"), eventually).toBeNull()
      }
      await call("Job/list")
      await heard("broken", 1)
      await asleep()
      await call("reset")
      await heard("broken", 2)
      await asleep()
      expect(keys("broken")).toHaveLength(2)
    })

    it("a scheduled job keeps starting runs, without duplicates, after the server is killed and restarted", async () => {
      await using shop = await startShop()
      const { call, heard, keys, workerd } = shop
      await call("Ticks/list")
      await heard("tick", 2)
      expect(new Set(keys("tick")).size).toBe(2)
      await workerd.restart()
      await heard("tick", 5)
      // The kill may repeat the step of one tick.
      expect(new Set(keys("tick")).size).toBeGreaterThanOrEqual(keys("tick").length - 1)
    })
  })
