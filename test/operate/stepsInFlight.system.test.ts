/** An operator stops a run while its request is at the bank. The dashboard must neither forget nor misreport that work. */
import { randomUUID } from "node:crypto"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Schema } from "effect"
import { Join, Workflow } from "sluice"
import type { RunStatus } from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { describe, expect, it, onTestFinished } from "vitest"
import { serverOfTests } from "../durable/postgres.ts"
import { deleteListed } from "../support/dashboardDeletion.ts"
import { runHere } from "./cli/project.ts"
import { patiently } from "./outage.ts"

const server = serverOfTests()

const starts = ["Charge", "TryCharge", "ChargeAll", "Ship", "Keep"] as const

class Order extends Workflow.durable("Order", { timeout: "1 day" })
  .signal("Close")
  .state("Choose", Schema.Literals(starts), starts)
  .state("TryCharge", Schema.Void, ["Done"])
  .state("Charge", Schema.Void, ["Done"])
  .state("ChargeAll", Schema.Void, ["Done"])
  .state("Ship", Schema.Void, ["Done"], { final: true })
  .state("Keep", Schema.Void, ["Done"], { final: true })
  .exit("Done")
  .start("Choose") {}

const reverse = (text: string) => [...text].reverse().join("")

describe.each(["SQLite", "PostgreSQL"])("%s", (database) => {
  const setUp = (isEncoded = false) => {
    const folder = mkdtempSync(join(tmpdir(), "sluice-in-flight-"))
    const schema = `s${randomUUID().slice(0, 8)}`
    const codec = isEncoded ? { encode: reverse, decode: reverse } : undefined
    writeFileSync(
      join(folder, "codec.mjs"),
      `const reverse = ${reverse}\nexport const codec = { encode: reverse, decode: reverse }`
    )
    const [journal, location] =
      database === "SQLite"
        ? [SqliteJournal.layer({ filename: join(folder, "runs.db"), codec }), ["--db", "runs.db"]]
        : [
            PostgresJournal.layer({ url: server().url, schema, codec }),
            ["--url", `${server().url}?sluice_schema=${schema}`]
          ]
    let answer = () => {}
    const answered = new Promise<void>((resolve) => (answer = resolve))
    let requestCount = 0
    const request = () => {
      requestCount++
      return answered
    }
    const refund = async () => {}
    const order = Order.implement({
      Choose: ({ payload, to }) => to[payload](),
      Charge: Order.task("Charge", ({ to }) => request().then(() => to.Done())).undo(refund, { grace: 0 }),
      // The bank answers only the first request, and too late.
      TryCharge: Order.task("TryCharge", ({ to }) =>
        (requestCount === 0 ? request() : Promise.reject(new Error("Down"))).then(() => to.Done())
      )
        .undo(refund, { grace: 0 })
        .catch(({ to }) => to.Done()),
      ChargeAll: Order.forEach("ChargeAll", () => ["ada", "bob"], request, { concurrency: 2 })
        .journal(Schema.Void)
        .undo(refund, { grace: 0 })
        .join(Join.all, ({ to }) => to.Done()),
      Ship: ({ to }) => request().then(() => to.Done()),
      Keep: Order.wait("Keep", { Close: ({ to }) => to.Done() })
    })
    onTestFinished(() => {
      answer()
      rmSync(folder, { recursive: true })
    })
    return {
      answer,
      cli: (...line: ReadonlyArray<string>) => runHere(folder, ["runs", ...line, ...location]),
      untilRequests: (count: number) => expect.poll(() => requestCount, patiently).toBe(count),
      boot: async (period: "30 days" | 0 = "30 days") => {
        const keep = { done: period, cancelled: period }
        const orders = await open(order, { journal, keep, logger: false, shutdownTimeout: 0 })
        const dashboard = orders.handler({ page: "/runs", authorize: () => true })
        return {
          orders,
          dashboard,
          page: async (id: string) => (await dashboard(new Request(`http://localhost/runs/Order/${id}`))).text(),
          until: (id: string, status: RunStatus) =>
            expect.poll(() => orders.get(id), patiently).toMatchObject({ status }),
          [Symbol.asyncDispose]: () => orders.close()
        }
      }
    }
  }

  it("a run whose charge may have arrived after its refund cannot be deleted until it is resolved", async () => {
    const { boot, cli, untilRequests } = setUp()
    {
      await using app = await boot()
      await app.orders.start("Charge", { id: "late" })
      await app.orders.start("Keep", { id: "settled" })
      await untilRequests(1)
    }
    for (const id of ["late", "settled"]) await cli("cancel", id)
    await using app = await boot()
    for (const id of ["late", "settled"]) await app.until(id, "cancelled")
    expect(await app.orders.toUndo("late")).toMatchObject([{ kind: "unfinished", state: "Charge" }])

    expect(await app.page("late")).not.toContain('value="delete"')
    await deleteListed(app.dashboard, "http://localhost/runs?status=cancelled")
    await cli("purge", "--workflow", "Order", "--status", "cancelled", "--keep", "0 seconds")
    expect(await cli("purge", "late")).toMatchObject({ code: 1, stderr: expect.stringContaining("`resolve` first") })
    expect(await app.orders.list()).toMatchObject([{ id: "late" }])

    await app.orders.resolve("late", "checked at the bank")
    expect((await cli("purge", "late")).stdout).toBe("1 run deleted\n")
  })

  const finishWithLateWork = async ({ boot, untilRequests }: ReturnType<typeof setUp>) => {
    {
      await using app = await boot()
      await app.orders.start("TryCharge", { id: "late" })
      await untilRequests(1)
    }
    await using app = await boot()
    await app.until("late", "done")
    expect(await app.orders.toUndo("late")).toMatchObject([{ kind: "unfinished", state: "TryCharge" }])
  }

  it("a run that is done with late work outlives its retention, and keeps its outcome when it is resolved", async () => {
    const shop = setUp()
    const { answer, boot, cli } = shop
    await finishWithLateWork(shop)
    {
      await using app = await boot()
      answer()
      await app.orders.wait(await app.orders.start("Charge", { id: "charged" }))
    }
    await using app = await boot(0)
    await expect.poll(() => app.orders.list(), patiently).toMatchObject([{ id: "late" }])
    expect(await cli("purge", "--workflow", "Order", "--status", "done", "--keep", "0 seconds")).toMatchObject({
      stderr: "Run 'late' of workflow 'Order' remains: it has steps to undo\n"
    })
    await deleteListed(app.dashboard, "http://localhost/runs?status=done")
    expect(await app.page("late")).toContain("Mark as checked")

    const before = await app.orders.wait("late")
    await app.orders.resolve("late", "checked at the bank")
    expect([await app.orders.wait("late"), await app.orders.toUndo("late")]).toEqual([before, []])
    expect(await app.page("late")).toContain("checked at the bank")
    await expect(app.orders.resolve("late", "again")).rejects.toThrow("steps to undo")
    expect((await cli("purge", "late")).stdout).toBe("1 run deleted\n")
  })

  // The CLI runs in this process, where all Layers of a SQLite file share its codec.
  if (database === "PostgreSQL")
    it("a CLI without the codec keeps a run that may have late work, and asks for the codec", async () => {
      const shop = setUp(true)
      const { cli } = shop
      await finishWithLateWork(shop)
      expect(await cli("purge", "late")).toMatchObject({ code: 1, stderr: expect.stringContaining("--codec") })
      expect((await cli("purge", "--status", "done", "--keep", "0 seconds")).stdout).toContain("0 runs deleted")
      expect((await cli("purge", "late", "--codec", "codec.mjs")).stderr).toContain("`resolve` first")
      await cli("resolve", "late", "--why", "checked", "--codec", "codec.mjs")
      expect((await cli("purge", "late", "--codec", "codec.mjs")).stdout).toBe("1 run deleted\n")
    })

  it.each([
    ["Charge", 1],
    ["ChargeAll", 2]
  ] as const)("a run that is ended without undoing in %s lists each pending charge once", async (state, charges) => {
    const { boot, untilRequests } = setUp()
    await using app = await boot()
    await app.orders.start(state, { id: "o" })
    await untilRequests(charges)
    await app.orders.cancel("o", { compensate: false })
    await app.until("o", "cancelled")
    expect(await app.orders.toUndo("o")).toHaveLength(charges)
    expect((await app.page("o")).match(/>may be in effect</g)).toHaveLength(charges)

    await app.orders.resolve("o", "refunded by hand")
    expect(await app.orders.toUndo("o")).toEqual([])
    expect((await app.orders.history("o")).flatMap(({ undos = [] }) => undos)).toHaveLength(charges)
  })

  it("the page promises no undo for a cancellation that has to wait for final work", async () => {
    const { answer, boot, cli, untilRequests } = setUp()
    await using app = await boot()
    await app.orders.start("Keep", { id: "waits" })
    await app.until("waits", "waiting")
    expect(await app.page("waits")).toContain("The run ends in its current state.")

    await app.orders.start("Ship", { id: "ships" })
    await untilRequests(1)
    expect(await app.page("ships")).toContain("the cancellation comes too late")
    await app.orders.cancel("ships")
    for (const shown of [await app.page("ships"), (await cli("show", "ships")).stdout])
      expect(shown).toContain("final work has finished")
    answer()
    await app.until("ships", "done")
  })
})
