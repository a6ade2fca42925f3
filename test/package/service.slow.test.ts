/**
 * Sends the guide's service the requests that its page does not show, in both styles. `guide.slow.test.ts` checks the
 * page's own output.
 */
import { rmSync } from "node:fs"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { load, paste, programsOf } from "../support/guide.ts"

interface Service {
  readonly outbox: ReadonlyArray<string>
  readonly send: (path: string, options: RequestInit) => Promise<Response>
  readonly stop: () => Promise<void>
}

/** These replace the requests in `main.ts`, as the page tells its reader to do. */
const endings = {
  "async functions": `export const send = app.request
export const stop = () => tickets.close().then(mails.close)`,
  Effect: `export const send = (path, options) => app.handler(new Request("http://desk" + path, options))
export const stop = app.dispose`
}

describe.each(programsOf("docs/guide/service.md"))("the guide's service (code style: $form)", ({ files, form }) => {
  let folder: string
  let service: Service
  beforeAll(async () => {
    const [setup] = files
      .get("main.ts")!
      .replace('"desk.db"', 'import.meta.dirname + "/desk.db"')
      .split("const request")
    folder = paste({ files: new Map([...files, ["main.ts", `${setup}export { outbox }\n${endings[form]}`]]) })
    service = await load(folder, "main.ts")
  })
  afterAll(async () => {
    await service.stop()
    rmSync(folder, { recursive: true })
  })

  const post = (path: string, body: string | null = null) => service.send(path, { method: "POST", body })
  const write = (customer: string, id: string, text: string) => post("/webhook", JSON.stringify({ customer, id, text }))
  const close = async (customer: string) => (await post(`/tickets/${customer}/close`)).json()
  const openTickets = async () => (await service.send("/tickets", {})).json()
  const mailsOf = (customer: string) => service.outbox.filter((mail) => mail.startsWith(customer))

  it.each([
    { problem: "is not JSON", body: "{", status: 400 },
    { problem: "lacks a field", body: '{"id":"e-1"}', status: 400 },
    { problem: "names no customer", body: '{"id":"e-1","customer":"","text":"Hi"}', status: 400 },
    {
      problem: "is too large",
      body: JSON.stringify({ id: "e-1", customer: "eve", text: "x".repeat(2 ** 21) }),
      status: 413
    }
  ])("the webhook responds with $status, and opens no ticket, if the body $problem", async ({ body, status }) => {
    expect((await post("/webhook", body)).status).toBe(status)
    expect(await openTickets()).toEqual([])
  })

  it("concurrent and repeated deliveries open one ticket, and each message is mailed once", async () => {
    const responses = await Promise.all(["a", "b", "a", "c", "b"].map((text) => write("ada", text, text)))
    expect(responses.map(({ status }) => status)).toEqual([202, 202, 202, 202, 202])
    expect(await openTickets()).toEqual(["ada"])
    expect(await close("ada")).toEqual({ messages: 3 })
    expect(mailsOf("ada").sort()).toEqual(["ada: a", "ada: b", "ada: c"])
  })

  it("a closed ticket cannot be closed again, ignores an old delivery, and is followed by a new ticket", async () => {
    await write("bob", "e-1", "first")
    expect(await close("bob")).toEqual({ messages: 1 })
    expect((await post("/tickets/bob/close")).status).toBe(404)
    expect((await write("bob", "e-1", "first")).status).toBe(202)
    expect(await openTickets()).toEqual([])
    await write("bob", "e-2", "second")
    expect(await close("bob")).toEqual({ messages: 1 })
    expect(mailsOf("bob")).toEqual(["bob: first", "bob: second"])
  })
})
