/** No interface drops a part of a filter, or takes a misspelt name for an empty result. Old and unused names work. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Effect } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { afterAll, expect, it } from "vitest"
import * as z from "zod"
import { runHere } from "./cli/project.ts"

class Before extends Workflow.durable("Order", { timeout: "7 days" })
  .tag("shop", z.string())
  .state("Pack", z.string(), ["Packed"])
  .exit("Packed")
  .start("Pack") {}

class Order extends Workflow.durable("Order", { version: 2, timeout: "7 days" })
  .tag("customer", z.string())
  .tag("region", z.string())
  .state("Ship", z.string(), ["Shipped"])
  .exit("Shipped")
  .start("Ship") {}

class Refund extends Workflow.durable("Refund", { version: 7, timeout: "7 days" })
  .tag("bank", z.string())
  .state("Repay", z.string(), ["Repaid"])
  .exit("Repaid")
  .start("Repay") {}

const folder = mkdtempSync(join(tmpdir(), "sluice-filters-"))
const options = { journal: SqliteJournal.layer({ filename: join(folder, "orders.db") }), logger: false } as const
{
  const tags = () => ({ shop: "north" })
  await using before = await open(Before.implement({ Pack: ({ to }) => to.Packed() }), { ...options, tags })
  await before.wait(await before.start("eve", { id: "old:1" }))
}
const order = Order.implement({ Ship: ({ to }) => to.Shipped() })
const tags = ({ input }: { readonly input: string }) => ({ customer: input, region: "south" })
const orders = await open(order, { ...options, tags })
await (
  await open(Refund.implement({ Repay: ({ to }) => to.Repaid() }), {
    ...options,
    tags: () => ({ bank: "b" })
  })
).close()
for (const id of ["ada", "bob"]) await orders.wait(await orders.start(id, { id }))
afterAll(async () => {
  await orders.close()
  rmSync(folder, { recursive: true })
})

class Session {
  get customer() {
    return undefined
  }
}

it.each<[tags: unknown, says: string]>([
  [{ customer: undefined }, "the tag 'customer' is undefined"],
  [{ customer: "ada", region: undefined }, "the tag 'region' is undefined"],
  [new Session(), "the tag 'customer' is undefined"],
  [{ Customer: "ada" }, "unknown tag 'Customer': the tags are 'customer', 'region'"],
  [{ Customer: undefined }, "unknown tag 'Customer'"],
  ...[null, "", 7, ["ada"], new Map([["customer", "ada"]])].map((tags): [unknown, string] => [
    tags,
    "must be an object"
  ])
])("in code, a filter with the tags %o is an error", async (given, says) => {
  const filter = { tags: given } as never
  await expect(orders.list(filter)).rejects.toThrow(says)
  const listing = Effect.provide(Durable.list(Order, filter), Durable.client(Order, { tags }))
  await expect(Effect.runPromise(Effect.provide(listing, MemoryJournal.layer))).rejects.toThrow(says)
})

it("`counts` and `summary` reject a filter by tag, instead of describing every customer's runs", async () => {
  const filter = { tags: { customer: undefined } }
  await expect(orders.counts(filter as never)).rejects.toThrow("unknown option 'tags'")
  await expect(Reflect.apply(orders.summary, orders, [filter])).rejects.toThrow("takes no filter")
})

it("in code, a filter without a tag's key matches all its values", async () => {
  for (const tags of [undefined, {}]) expect(await orders.list({ tags, state: undefined })).toHaveLength(3)
  expect(await orders.list({ tags: { customer: "ada" } })).toMatchObject([{ id: "ada" }])
})

const runs = (line: string) => runHere(folder, ["runs", ...line.split(" "), "--db", "orders.db"])

const commands = [
  ...["list", "cancel", "terminate", "pause", "resume", "undo-again", "resolve --why x", "retry", "retry --now"],
  ...["skip-signal", "purge --keep 0s", "purge --keep 0s --dry-run", "cancel --dry-run"]
]

it.each(commands)("`runs %s` rejects an unknown name, an empty value, and two values for a tag", async (command) => {
  for (const [filter, code, says] of [
    ["--tag Customer=ada", 1, "the tag 'Customer': the known ones are bank, customer, region"],
    ["--tag customer=ada --tag regoin=north", 1, "the tag 'regoin'"],
    ["--workflow Refund --tag customer=ada", 1, "the tag 'customer'"],
    ["--workflow order --since 2h", 1, "the workflow 'order': the known ones are Order, Refund"],
    ["--state shipped", 1, "the state or exit 'shipped'"],
    ["--status finished", 2, "finished"],
    ["--tag customer=ada --tag customer=bob", 2, "one value for each tag"],
    ["--tag customer=", 2, "customer="],
    ...["workflow", "state", "since", "until", ...(command === "list" ? [] : ["reason"])].map(
      (name) => [`--tag customer=ada --${name} `, 2, "not empty"] as const
    )
  ] as const)
    expect
      .soft(await runs(`${command} ${filter}`), filter)
      .toMatchObject({ code, stderr: expect.stringContaining(says) })
  expect(await orders.list()).toHaveLength(3)
})

it.each([
  ["--tag customer=ada --tag customer=ada", ["ada"]],
  ["--tag customer=nobody", []],
  ["--tag region=north", []],
  ["--tag shop=north", ["old:1"]],
  ["--state Packed", ["old:1"]],
  ["--state Pack", []],
  ["--workflow Refund", []],
  ["--tag bank=b --state Repay", []]
])("`runs list %s` accepts old and unused names, and finds %j", async (filter, ids) => {
  const { code, stdout } = await runs(`list ${filter} --json`)
  expect([code, JSON.parse(stdout)]).toMatchObject([0, ids.map((id) => ({ id }))])
})

it("a list in code rejects an unknown status", () =>
  expect(orders.list({ status: ["done", "wating" as "waiting"] })).rejects.toThrow("there is no status 'wating'"))

const handler = orders.handler({ api: "/orders", endpoints: ["list"], page: "/runs", authorize: () => true })

it.each(["tag.Customer=ada", "tag.customer=ada&tag.customer=bob", "status=finished", "state=shipped"])(
  "the HTTP API rejects the filter %s",
  async (query) => expect((await handler(new Request(`http://localhost/orders?${query}`))).status).toBe(400)
)

it.each([
  ["status=finished&search=customer:ada", "no status &#39;finished&#39;"],
  ["workflow=order&status=done", "no workflow &#39;order&#39; (only Order)"],
  ["state=shipped", "no state &#39;shipped&#39;"],
  ["search=Customer:ada", "no tag &#39;Customer&#39; (only customer, region)"],
  ["search=customer:ada&search=customer:bob", "several values"],
  ["tag.customer=ada&status=done", "write search=customer:c-7"],
  ["status=done&status=failed", "several values"]
])("the dashboard rejects the filter %s in its list, a confirmation and a bulk action", async (query, says) => {
  const post = { method: "POST", body: new URLSearchParams({ do: "delete" }) }
  for (const [suffix, init] of [
    ["", undefined],
    ["&do=delete", undefined],
    ["", post]
  ] as const) {
    const response = await handler(new Request(`http://localhost/runs?${query}${suffix}`, init))
    expect([response.status, await response.text()]).toEqual([400, expect.stringContaining(says)])
  }
})

it.each([
  ["status=&workflow=&state=&search=customer:ada&reason=&since=&until=", "/runs/Order/ada"],
  ["search=region:north", "No runs match"],
  ["search=shop:north", "Only run IDs were searched"],
  ["search=old:1", "/runs/Order/old%3A1"],
  ["search=old:2", "No runs match"],
  ["state=Packed", "/runs/Order/old%3A1"],
  ["state=Pack", "No runs match"]
])("the dashboard accepts the filter %s", async (query, shows) => {
  const response = await handler(new Request(`http://localhost/runs?${query}`))
  expect([response.status, await response.text()]).toEqual([200, expect.stringContaining(shows)])
})
