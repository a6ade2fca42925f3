/** Any invalid request is rejected with a reason, and starts no run. */
import { request } from "node:http"
import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import { HttpServer } from "effect/http"
import * as fc from "fast-check"
import { character } from "../../support/character.ts"
import { card, routes, send, served } from "./shop.ts"

interface Sent {
  readonly method: string
  readonly path: string
  readonly headers: Readonly<Record<string, string>>
  readonly body: string
}

/** Anything that Node lets into the path of a request. */
const segment = fc.oneof(
  fc.string({ minLength: 1, unit: "grapheme" }).map(encodeURIComponent),
  fc.stringMatching(/^[!-~]{1,120}$/),
  fc.constantFrom("..", "%2F", "%", "%00", "history", "signals", "cancel")
)
const value = fc.oneof(fc.stringMatching(/^[!-~]{0,40}$/), fc.string({ maxLength: 40 }).map(encodeURIComponent))
const headers = fc.dictionary(
  fc.constantFrom("idempotency-key", "last-event-id", "content-type", "origin", "accept", "cookie", "x-other"),
  value,
  { maxKeys: 3 }
)

/** A start request that is valid except for one field. */
const wrongStart = fc
  .record({
    place: fc.constantFrom("id", "wait", "input", "item", "card", "other"),
    wrong: fc.oneof(
      fc.jsonValue().filter((json) => typeof json !== "string"),
      fc.constantFrom("", "..", "\u0000")
    )
  })
  .filter(({ place, wrong }) => typeof wrong !== "string" || place === "id" || place === "wait" || place === "input")
  .map(({ place, wrong }) => {
    const input = { item: "lamp", card, ...(place === "item" || place === "card" ? { [place]: wrong } : {}) }
    return JSON.stringify({ input, ...(place === "item" || place === "card" ? {} : { [place]: wrong }) })
  })
const body = fc.oneof(wrongStart, fc.json(), fc.string({ unit: character }))

const wrong: fc.Arbitrary<Sent> = fc.oneof(
  fc.record({ method: fc.constant("POST"), path: fc.constant("/orders"), headers, body }),
  fc.record({
    method: fc.constantFrom("GET", "POST", "PUT", "DELETE", "PATCH"),
    // No run exists, so every request about a run is invalid.
    path: fc.array(segment, { minLength: 1, maxLength: 4 }).map((segments) => `/orders/${segments.join("/")}`),
    headers,
    body
  }),
  fc.record({
    method: fc.constant("GET"),
    path: fc.tuple(segment, value).map(([name, value]) => `/orders?x${name}=${value}&limit=10000`),
    headers,
    body: fc.constant("")
  })
)

/** Sends a request verbatim, because a normal client would normalize or reject the URL. */
const sendTo = (port: number, { body, headers, method, path }: Sent) =>
  new Promise<{ readonly status: number; readonly text: string }>((resolve, reject) => {
    const sent = request(
      { port, agent: false, method, path, headers: { "content-type": "application/json", ...headers } },
      (response) => {
        const chunks: Array<Buffer> = []
        response.on("data", (chunk: Buffer) => chunks.push(chunk))
        response.on("end", () => resolve({ status: response.statusCode ?? 0, text: Buffer.concat(chunks).toString() }))
      }
    )
    sent.on("error", reject)
    sent.end(method === "GET" ? undefined : body)
  })

it.live(
  "300 random invalid requests each get a 4xx response, with an explanation if an endpoint rejects them, and start no run",
  () =>
    Effect.gen(function* () {
      const { address } = yield* HttpServer.HttpServer
      const port = "port" in address ? address.port : 0
      yield* Effect.promise(() =>
        fc.assert(
          fc.property(wrong, async (sent) => {
            const { status, text } = await sendTo(port, sent)
            assert.isTrue(status >= 400 && status < 500, `${status} ${text}`)
            // The router itself answers for a path or method that no endpoint has.
            if (text === "") assert.oneOf(status, [404, 405])
            else assert.isNotEmpty(JSON.parse(text).detail)
          }),
          { numRuns: 300 }
        )
      )
      assert.deepStrictEqual((yield* send("GET", "/orders")).body, { runs: [] })
    }).pipe(Effect.provide(served(routes)))
)
