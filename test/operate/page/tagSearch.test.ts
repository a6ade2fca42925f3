/** A link or a bulk action for a tag value selects the runs with exactly that value. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { afterAll, expect, it } from "vitest"

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .tag("crm:customer", Schema.String, { concurrency: 1 })
  .tag("shelf", Schema.Int)
  .signal("Approval")
  .state("Approve", Schema.Int, ["Done"])
  .exit("Done")
  .start("Approve") {}

const customers = [
  ...["acme", "acme ", " acme", "acme\u00a0", "ACME", "acme:", "a+b&c=d%20", "", " "],
  ...["ac\nme", "acme\n", "acme\t", '"acme"', '"acme\\n"', "acme\ud800", "acme\ufffd"]
]

const orders = await open(Order.implement({ Approve: Order.wait("Approve", { Approval: ({ to }) => to.Done() }) }), {
  journal: MemoryJournal.layer,
  tags: ({ input }) => ({ "crm:customer": customers[input]!, shelf: input })
})
afterAll(() => orders.close())
for (const index of customers.keys()) await orders.start(index, { id: `o-${index}` })

const handler = orders.handler({ page: "/runs", authorize: () => true })
const request = async (path: string, init?: RequestInit) =>
  (await handler(new Request(`http://localhost${path}`, init))).text()
const unescaped = (text: string) => text.replace(/&#(\d+);/g, (_, code) => String.fromCodePoint(Number(code)))
const listed = async (path: string) =>
  [...(await request(path)).matchAll(/href="\/runs\/Order\/(o-\d+)"/g)].map(([, id]) => id)
const search = (text: string) => `/runs?${new URLSearchParams({ search: text })}`

it("clicking a tag on a workflow's page lists just the runs whose tag has exactly that value", async () => {
  const links = [...(await request("/runs/Order")).matchAll(/href="([^"]*search=[^"]*)"/g)].map(([, a]) =>
    unescaped(a!)
  )
  const found = await Promise.all(links.map(listed))
  expect(found.toSorted()).toEqual(customers.map((_, index) => [`o-${index}`]).toSorted())
  for (const link of links) expect(new URL(link, "http://localhost").searchParams.get("search")).not.toMatch(/[\r\n]/)
})

it("the dashboard displays a tag value in quotes if the value ends with a space", async () => {
  expect(unescaped(await request("/runs/Order"))).toContain('>"acme "</a>')
})

it("the search box ignores spaces around a run id, before a tag's name, and after a numeric tag value", async () => {
  expect(await listed(search(" crm:customer:acme"))).toEqual(["o-0"])
  expect(await listed(search("shelf:3 "))).toEqual(["o-3"])
  expect(await listed(search(" o-4 "))).toEqual(["o-4"])
})

it("the dashboard's 'Cancel all' button treats tag values that differ by a trailing space as different values", async () => {
  const address = search("crm:customer:acme ")
  const fields = (await request(`${address}&do=cancel`)).matchAll(/ name="([^"]+)" value="([^"]*)"/g)
  const body = new URLSearchParams([...fields].map(([, name, value]) => [name!, unescaped(value!)]))
  expect(await request(address, { method: "POST", body })).toContain("1 run changed")
  await expect(orders.wait("o-1")).rejects.toThrow("cancelled")
  expect((await orders.list({ status: "cancelled" })).map(({ id }) => id)).toEqual(["o-1"])
})
