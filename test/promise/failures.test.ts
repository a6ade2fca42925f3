/** Tests which details of a blocked or failed durable run appear in the log, on the dashboard and in the HTTP API. */
import { Cause, Effect, Layer, Logger, References, Schema } from "effect"
import { CompensationFailed, Rejected, Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { expect, it } from "vitest"

class Failed extends Schema.TaggedError<Failed>()("Failed", { message: Schema.String, cause: Schema.Defect() }) {}

class Order extends Workflow.durable("Order", { timeout: Infinity })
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

const ways: Record<string, () => Effect.Effect<never, Rejected | Failed>> = {
  rejected: () => Effect.fail(new Rejected({ cause: connect() })),
  defect: () => Effect.die(connect()),
  wrapped: () => Effect.fail(new Failed({ message: "Not saved", cause: connect() })),
  quoted: () => Effect.fail(new Failed({ message: `Not saved: ${connect().message}`, cause: connect() }))
}

const order = Order.implement({
  Charge: Order.task("Charge", ({ payload, to }) => to.Save(payload)).undo(
    ({ payload }) => (payload === "refund" ? Effect.die(connect()) : Effect.void),
    { retry: { times: 0 } }
  ),
  Save: ({ payload, to }) =>
    payload === "refund"
      ? Effect.never
      : payload === "done"
        ? Effect.succeed(to.Done())
        : (ways[payload]?.() ?? Effect.die(payload))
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
  const end = async (id: string) => orders.wait(await orders.start(id, { id }), { unlessBlocked: true }).catch(() => {})
  return { ask, end, logs, orders, [Symbol.asyncDispose]: () => orders.close() }
}

const expectDetailsOnlyForOperators = async (shop: Awaited<ReturnType<typeof opened>>, id: string, status: string) => {
  for (const text of [shop.logs[0]!.cause, await shop.ask(`/runs/Order/${id}`)]) {
    for (const part of ["at connect", `${host} is down`, "no connection to"]) expect(text).toContain(part)
    expect(text).not.toContain("s3cr3t")
  }
  // The events of a blocked run never end.
  for (const path of ["/api", `/api/${id}`, ...(status === "failed" ? [`/api/${id}/events`] : [])]) {
    const text = await shop.ask(path)
    expect(text).toContain(status)
    expect(text).not.toContain(host)
  }
}

it.each(Object.keys(ways))(
  "the log and dashboard show a failure's stack and causes, but the HTTP API shows just a short reason (kind of failure: %s)",
  async (id) => {
    await using shop = await opened("Error")
    await shop.end(id)
    expect(shop.logs).toMatchObject([
      { message: expect.stringContaining(`Run '${id}' of workflow 'Order'`), state: "Save" }
    ])
    await expectDetailsOnlyForOperators(shop, id, "blocked")
    expect(JSON.parse(await shop.ask(`/api/${id}`)).reason).toBe("the application cannot continue the run")
  }
)

it("a run logs nothing without an `UnhandledLogLevel`", async () => {
  await using shop = await opened(undefined)
  await shop.end("defect")
  expect(shop.logs).toEqual([])
})

it("a run logs nothing when it finishes successfully", async () => {
  await using shop = await opened("Error")
  await shop.end("done")
  expect(shop.logs).toEqual([])
})

it("a cancelled run whose compensation fails logs that failure exactly once, and the HTTP API shows just a short reason", async () => {
  await using shop = await opened("Error")
  const id = await shop.orders.start("refund", { id: "refund" })
  await shop.orders.wait(id, { until: "Save" })
  await shop.orders.cancel(id)
  await expect(shop.orders.wait(id)).rejects.toThrow()
  expect(shop.logs).toMatchObject([{ cause: expect.stringContaining(`${host} is down`) }])
  await expectDetailsOnlyForOperators(shop, id, "failed")
  expect(JSON.parse(await shop.ask("/api/refund")).reason).toBe(
    "CompensationFailed: Run 'refund' of workflow 'Order' could not be rolled back: the compensations of 'Charge' failed"
  )
})
