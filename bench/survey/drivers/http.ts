/** Drives durable runs with requests to the fetch handler. There is no socket, whose cost would not be Sluice's. */
import assert from "node:assert/strict"
import { Effect } from "effect"
import type { Runs } from "sluice/promise"
import type { RunPage } from "sluice/types"
import type { OrderDefinition } from "../order.ts"
import { bulkByListing, type Driver, idsOf, pageSize, readPages } from "./Driver.ts"

export const httpDriver = (runs: Runs<OrderDefinition>): Driver => {
  const handler = runs.handler({
    api: "/orders",
    endpoints: ["start", "get", "list", "history", "stream", "signals", "cancel", "retry"]
  })
  const send = (path: string, init?: RequestInit) =>
    Effect.promise(async () => {
      const response = await handler(new Request(`http://localhost/orders${path}`, init))
      const text = await response.text()
      assert.ok(response.ok, text)
      return text
    })
  const json = <A>(path: string, init?: RequestInit) =>
    Effect.map(send(path, init), (text): A => JSON.parse(text || "null"))
  const post = <A>(path: string, body: unknown) =>
    json<A>(path, { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) })
  const list: Driver["list"] = Effect.fnUntraced(function* ({ status, tags }) {
    const filter = { limit: `${pageSize}`, ...(status && { status }), ...(tags && { "tag.customer": tags.customer }) }
    const pages: Array<RunPage<OrderDefinition>> = []
    do {
      const after = pages.at(-1)?.next
      pages.push(
        yield* json<RunPage<OrderDefinition>>(`?${new URLSearchParams({ ...filter, ...(after && { after }) })}`)
      )
    } while (pages.at(-1)!.next !== undefined)
    return pages.flatMap((page) => page.runs)
  }, idsOf)
  return {
    start: (input) => Effect.map(post<{ id: string }>("", { input }), ({ id }) => id),
    signal: (id, signal, line) => post(`/${id}/signals/${signal}`, line),
    wait: (id) => Effect.map(json<{ outcome: { payload: number } }>(`/${id}?wait=45s`), (run) => run.outcome.payload),
    list,
    history: (id) =>
      readPages<{ readonly seq: number }>((last) =>
        json(`/${id}/history?from=${(last?.seq ?? -1) + 1}&limit=${pageSize}`)
      ).pipe(Effect.map(({ length }) => length)),
    stream: (id) => Effect.map(send(`/${id}/stream`), (text) => text.split('"_tag":"Emitted"').length - 1),
    bulk: bulkByListing(list, (command, id) => send(`/${id}/${command}`, { method: "POST" }))
  }
}
