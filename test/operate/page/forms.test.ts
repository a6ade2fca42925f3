/** Submits the dashboard's forms as a browser does: with their prefilled values, and sometimes twice. */

import { Effect } from "effect"
import { Rejected, Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { expect, it } from "vitest"
import { z } from "zod"

const journal = MemoryJournal.layer

/** Loads the form that has the button `action`, and returns a function that submits it with some fields changed. */
const loadForm = async (handler: (request: Request) => Promise<Response>, path: string, action: string) => {
  const url = `http://localhost/runs/${path}`
  const page = await (await handler(new Request(url))).text()
  const form = page.match(/<form.*?<\/form>/gs)!.find((form) => form.includes(`value="${action}"`))!
  const fields = [
    /<input[^>]* name="(.*?)" value="(.*?)"/g,
    /<textarea[^>]* name="(.*?)".*?>\n([^<]*)/g,
    /<select[^>]* name="(.*?)".*?value="([^"]*)" selected/g
  ].flatMap((field) => [...form.matchAll(field)].map(([, name, text]) => [name, text]))
  return (changes: Record<string, string> = {}) => {
    const body = new URLSearchParams({ ...Object.fromEntries(fields), ...changes, do: action })
    return handler(new Request(url, { method: "POST", body }))
  }
}

const Terms = z.object({
  vat: z.literal([0, 7, 19]),
  isAgreed: z.literal(true),
  fee: z.number().nullable().default(5),
  note: z.string().optional(),
  title: z.string().nullable(),
  capture: z.union([z.boolean(), z.literal("later")]),
  coupon: z.union([z.string(), z.literal(false)])
})

class Sale extends Workflow.durable("Sale", { timeout: Infinity })
  .state("Book", Terms, ["Booked"])
  .exit("Booked", Terms)
  .failure(Rejected)
  .start("Book") {}

// A form submits strings, but a literal such as the number 19 must not turn into a string.
it("editing one field in the retry form preserves the payload's other values and every field's type", async () => {
  const sale = Sale.implement({
    Book: async ({ payload, to }) => (payload.vat === 7 ? Promise.reject(new Error("wrong rate")) : to.Booked(payload))
  })
  await using sales = await open(sale, { journal })
  const terms = { vat: 7, isAgreed: true, fee: null, note: "", title: "", capture: "later", coupon: false } as const
  await expect(sales.wait(await sales.start(terms, { id: "s-1" }), { unlessBlocked: true })).rejects.toThrow(
    "wrong rate"
  )
  const send = await loadForm(sales.handler({ page: "/runs", authorize: () => true }), "Sale/s-1", "retry")
  expect((await send({ "payload.vat": "19" })).status).toBe(303)
  expect((await sales.wait("s-1")).payload).toStrictEqual({ ...terms, vat: 19 })
})

class Account extends Workflow.durable("Account", { timeout: Infinity })
  .signal("Refund", z.int())
  .state("Open", z.array(z.int()), ["Open", "Closed"])
  .exit("Closed", z.array(z.int()))
  .start("Open") {}

const account = Account.implement({
  Open: Account.wait("Open", {
    Refund: ({ payload, signal, to }) =>
      signal < 0 ? Effect.die("negative refund") : signal === 0 ? to.Closed(payload) : to.Open([...payload, signal])
  })
})

// A reloaded form or a different payload counts as a new submission.
it("submitting a dashboard form twice performs its action once", async () => {
  await using accounts = await open(account, { journal })
  await accounts.start([], { id: "a-1" })
  await expect.poll(async () => (await accounts.get("a-1")).waitsFor, { timeout: 600_000 }).toEqual(["Refund"])
  const handler = accounts.handler({ page: "/runs", authorize: () => true })
  const load = (action: string) => loadForm(handler, "Account/a-1", action)
  const [first, second] = await Promise.all([load("signal"), load("signal")])

  for (const payload of ["5", "5", "6"]) await first({ payload })
  for (const payload of ["5", "0"]) await second({ payload })
  expect((await accounts.wait("a-1")).payload).toEqual([5, 6, 5])

  const fork = await load("fork")
  const shown = [await fork(), await fork()].map(({ headers }) => headers.get("location"))
  const [forked, ...others] = (await accounts.list()).map(({ id }) => `/runs/Account/${id}`)
  expect([shown, others]).toEqual([[forked, forked], ["/runs/Account/a-1"]])
})

it.each([
  ["[1,]", "This is not JSON, so it was read as text: Unexpected token"],
  ["[“1”]", "This is not JSON, so it was read as text: Unexpected token"],
  ["[1", "in JSON at position 2"],
  ['"1"', '">Invalid input: expected array']
])("a form says whether %s has a mistake in its syntax or in its type", async (payload, message) => {
  await using accounts = await open(account, { journal, logger: false })
  await accounts.signal(await accounts.start([], { id: "a-1" }), { signal: "Refund", payload: -1 })
  await expect(accounts.wait("a-1", { unlessBlocked: true })).rejects.toThrow()
  const send = await loadForm(accounts.handler({ page: "/runs", authorize: () => true }), "Account/a-1", "retry")
  expect(await (await send({ payload })).text()).toContain(message)
})
