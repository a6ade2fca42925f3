/** Tests which details of a failed durable run appear in the log, on the dashboard and in the HTTP API. */
import { Cause, Effect, Layer, Logger, References, Schema } from "effect"
import { CompensationFailed, Rejected, Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { expect, it } from "vitest"

class Failed extends Schema.TaggedError<Failed>()("Failed", { message: Schema.String, cause: Schema.Defect() }) {}

class Order extends Workflow.define("Order")
  .failure(Schema.Union([Rejected, Failed, Schema.String, CompensationFailed]))
  .state("Charge", Schema.String, ["Save"])
  .state("Save", Schema.String, ["Done"])
  .exit("Done")
  .start("Charge") {}

const host = "db-7.internal"

function connect(): Error {
  const refused = new Error(`no connection to postgres://shop:s3cr3t@${host}/shop`)
  return Object.assign(new AggregateError([refused], `${host} is down`), { request: { body: "s3cr3t" } })
}

const ways: Record<string, readonly [fail: () => Effect.Effect<never, Rejected | Failed | string>, reason: string]> = {
  rejected: [() => Effect.fail(new Rejected({ cause: connect() })), "unexpected error"],
  defect: [() => Effect.die(connect()), "unexpected error"],
  wrapped: [() => Effect.fail(new Failed({ message: "Not saved", cause: connect() })), "Failed: Not saved"],
  quoted: [() => Effect.fail(new Failed({ message: `Not saved: ${connect().message}`, cause: connect() })), "Failed"],
  refund: [
    () => Effect.fail("sold out"),
    "CompensationFailed: Run 'refund' of workflow 'Order' could not be rolled back: the compensations of 'Charge' failed"
  ]
}

const order = Order.implement({
  Charge: Order.task("Charge", ({ payload, to }) => to.Save(payload)).compensate({
    Save: ({ payload }) => (payload.startsWith("refund") ? Effect.die(connect()) : Effect.void)
  }),
  Save: ({ payload, to }) =>
    payload === "refund cancelled"
      ? Effect.never
      : payload === "done"
        ? Effect.succeed(to.Done())
        : (ways[payload]?.[0]() ?? Effect.die(payload))
})

const opened = async (level: "Error" | undefined) => {
  const logs: Array<{ readonly message: string; readonly cause: string; readonly state: unknown }> = []
  const logger = Logger.make(({ cause, fiber, message }) => {
    const state = fiber.getRef(References.CurrentLogAnnotations)["workflow.state"]
    logs.push({ message: String(message), cause: Cause.pretty(cause), state })
  })
  const provide = [Logger.layer([logger]), Layer.succeed(References.UnhandledLogLevel, level)]
  const orders = await open(order, { journal: MemoryJournal.layer, provide })
  const handler = orders.handler({
    api: "/api",
    endpoints: ["get", "list", "events"],
    page: "/runs",
    showData: true,
    authorize: () => true
  })
  const ask = async (path: string) =>
    (await handler(new Request(`http://localhost${path}`, { headers: { host: "localhost" } }))).text()
  const end = async (id: string) => orders.wait(await orders.start(id, { id })).catch(() => {})
  return { ask, end, logs, orders, [Symbol.asyncDispose]: () => orders.close() }
}

it.each(Object.entries(ways))(
  "the log and dashboard show a failure's stack and causes, but the HTTP API shows just a short reason (kind of failure: %s)",
  async (id, [, reason]) => {
    await using shop = await opened("Error")
    await shop.end(id)
    expect(shop.logs).toMatchObject([
      { message: `Run '${id}' of workflow 'Order' has failed in state 'Save'`, state: "Save" }
    ])
    for (const text of [shop.logs[0]!.cause, await shop.ask(`/runs/Order/${id}`)]) {
      for (const part of ["at connect", `${host} is down`, "no connection to"]) expect(text).toContain(part)
      expect(text).not.toContain("s3cr3t")
    }
    expect(JSON.parse(await shop.ask(`/api/${id}`)).reason).toBe(reason)
    for (const path of ["/api", `/api/${id}/events`]) {
      const text = await shop.ask(path)
      expect(text).toContain("failed")
      expect(text).not.toContain(host)
    }
  }
)

it('the HTTP API describes a defect as "unexpected error", even if the defect matches the workflow\'s failure schema', async () => {
  await using shop = await opened(undefined)
  await shop.end("text")
  expect(JSON.parse(await shop.ask("/api/text")).reason).toBe("unexpected error")
  expect(shop.logs).toEqual([])
})

it("a run logs nothing when it finishes successfully", async () => {
  await using shop = await opened("Error")
  await shop.end("done")
  expect(shop.logs).toEqual([])
})

it("a cancelled run whose compensation fails logs that failure exactly once", async () => {
  await using shop = await opened("Error")
  const id = await shop.orders.start("refund cancelled")
  await shop.orders.wait(id, { until: "Save" })
  await shop.orders.cancel(id)
  await expect(shop.orders.wait(id)).rejects.toThrow()
  expect(shop.logs).toMatchObject([{ cause: expect.stringContaining(`${host} is down`) }])
})
