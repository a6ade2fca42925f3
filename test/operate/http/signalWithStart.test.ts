import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { expect, it } from "vitest"
import { talk } from "../../durable/client/talk.ts"

it("a signal with `?start=` creates the run only if the parameter is valid and `startBySignal` is enabled", async () => {
  await using talks = await open(talk, { journal: MemoryJournal.layer })
  const all = talks.handler({ api: "/talks", endpoints: ["startBySignal", "signals"] })
  const post = async (start: string, { handler = all, id = "t", signal = "Say" } = {}) => {
    const url = `http://localhost/talks/${id}/signals/${signal}?${new URLSearchParams({ start })}`
    const headers = { "content-type": "application/json", "idempotency-key": "k" }
    const response = await handler(new Request(url, { method: "POST", headers, body: "7" }))
    return `${response.status} ${await response.text()}`
  }
  const valid = '{"input":"é","priority":1}'
  const handler = talks.handler({ api: "/talks", endpoints: ["signals"] })
  expect(await post(valid, { handler })).toMatch(/^400 .*start no runs/)
  expect(await post(valid, { signal: "Knock" })).toMatch(/^400 .*would drop/)
  expect(await post(valid, { id: "%00" })).toMatch(/^400 .*control characters/)
  for (const start of ["{", "{}", '{"input":1}', '{"input":"","at":1}']) expect(await post(start)).toMatch(/^400 /)
  expect(await post("monday")).toMatch(/^404 /)

  expect(await post(valid)).toBe("202 ")
  expect(await talks.wait("t")).toEqual({ _tag: "Heard", payload: 7 })
  expect(await post(valid)).toBe("202 ")
  expect(await talks.list()).toMatchObject([{ id: "t", input: "é" }])
})

it.each([
  [["start", "get", "signals"], 400],
  [["start", "signalSay"], 400],
  [["startBySignal", "signalKnock"], 404],
  [["startBySignal", "signalSay"], 202]
] as const)(
  "a signal request can start a run only if both `startBySignal` and the signal's endpoint are enabled (enabled endpoints: %j)",
  async (endpoints, status) => {
    await using talks = await open(talk, { journal: MemoryJournal.layer })
    const handler = talks.handler({ api: "/talks", endpoints })
    const url = `http://localhost/talks/t/signals/Say?${new URLSearchParams({ start: '{"input":""}' })}`
    const headers = { "content-type": "application/json" }
    const response = await handler(new Request(url, { method: "POST", headers, body: "7" }))
    expect(response.status).toBe(status)
    expect((await response.text()).includes("startBySignal")).toBe(status === 400)
    expect(await talks.list()).toHaveLength(status === 202 ? 1 : 0)
    const document = await (await handler(new Request("http://localhost/talks/openapi.json"))).text()
    expect(document.includes("query parameter `start`")).toBe(status === 202)
  }
)
