/** With `latest`, a start may go to a run that already has an id, so a client's id cannot make it safe to repeat. */
import { HttpApi, OpenApi } from "effect/http-api"
import { Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import { open } from "sluice/promise"
import { expect, it } from "vitest"
import * as z from "zod"

class Sync extends Workflow.durable("Sync", { timeout: "1 day" })
  .tag("customer", z.string(), { concurrency: 1, latest: true })
  .signal("Stop")
  .state("Copy", z.string(), ["Copied"])
  .exit("Copied")
  .start("Copy") {}

const post = (path: string, body: object, headers: Record<string, string> = {}) =>
  new Request(`http://crm.test${path}`, {
    method: "POST",
    headers: { "content-type": "application/json", ...headers },
    body: JSON.stringify(body)
  })

it("with `latest`, a start that has an id or an `Idempotency-Key` gets 400, but a signal may have a key", async () => {
  await using syncs = await open.client(Sync, { journal: MemoryJournal.layer, tags: () => ({ customer: "c-7" }) })
  const handler = syncs.handler({ api: "/syncs", endpoints: ["start", "signals"] })
  const key = { "idempotency-key": "edit-1" }
  for (const [request, message] of [
    [post("/syncs", { input: "Old Lane" }, key), "Remove the Idempotency-Key header: a tag has `latest`"],
    [post("/syncs", { input: "Old Lane", id: "edit-1" }), "Remove `id`: a tag has `latest`"]
  ] as const)
    expect(await (await handler(request)).json()).toMatchObject({
      status: 400,
      errors: [{ message: expect.stringContaining(message) }]
    })
  expect(await syncs.list()).toEqual([])

  const { id } = await (await handler(post("/syncs", { input: "New Road" }))).json()
  expect(await syncs.list()).toMatchObject([{ id, input: "New Road" }])
  expect((await handler(post(`/syncs/${id}/signals/Stop`, {}, key))).status).toBe(202)
})

it("with `latest`, the OpenAPI document allows no value for the `Idempotency-Key` of a start", () => {
  const { paths } = OpenApi.fromApi(HttpApi.make("Crm").add(Http.group(Sync, { path: "/syncs", endpoints: ["start"] })))
  expect(paths["/syncs"]!.post!.parameters.find(({ name }) => name === "idempotency-key")?.schema).toMatchObject({
    not: {}
  })
})
