/**
 * Tests how the ad exchange example talks to its bidding partners over real sockets. The work that a partner can cause
 * must be bounded, and must be abandoned when the auction is over.
 */
import { once } from "node:events"
import { createServer, type IncomingMessage, type RequestListener, type ServerResponse } from "node:http"
import { type AddressInfo, connect } from "node:net"
import * as NodeHttpClient from "@effect/platform-node/NodeHttpClient"
import { describe, expect, it } from "@effect/vitest"
import { Duration, Effect, Exit, Fiber, Layer, Queue, Schema, Scope } from "effect"
import { FetchHttpClient } from "effect/http"
import { TestClock } from "effect/testing"
import { Bidders } from "../../examples/ad-exchange/bidders.ts"
import { adExchange } from "../../examples/ad-exchange/handlers.ts"
import { BidRequest, formats } from "../../examples/ad-exchange/openrtb.ts"
import { Partners } from "../../examples/ad-exchange/partners.ts"
import { Devices, Geo, Profiles, Sites, Tracking } from "../../examples/ad-exchange/services.ts"

const requestOf = (more: object = {}) =>
  Schema.decodeUnknownSync(BidRequest)({ id: "r", site: { id: "102855" }, imp: [{ id: "1", banner: {} }], ...more })

/** Starts a partner's server, and returns its URL. */
const serve = (listener: RequestListener) =>
  Effect.acquireRelease(
    Effect.promise(async () => {
      const server = createServer(listener).listen(0, "127.0.0.1")
      await once(server, "listening")
      return server
    }),
    (server) =>
      Effect.sync(() => {
        server.close()
        server.closeAllConnections()
      })
  ).pipe(Effect.map((server) => `http://127.0.0.1:${(server.address() as AddressInfo).port}`))

const answering =
  (body: unknown, status = 200): RequestListener =>
  (_, response) =>
    void response.writeHead(status).end(typeof body === "string" ? body : JSON.stringify(body))

const bid = { id: "b", impid: "1", price: 1 }
const bids = (count: number) => Array.from({ length: count }, (_, i) => ({ ...bid, id: `b${i}` }))
const answer = (seatbid: ReadonlyArray<object>, more: object = {}) => ({ id: "r", seatbid, ...more })

const clients = [
  ["fetch", FetchHttpClient.layer],
  ["undici", NodeHttpClient.layerUndici]
] as const

describe.each(clients)("calling bidding partners (HTTP client: %s)", (_, client) => {
  /** Builds a `Partners` layer for the given URLs. The partners are named p0, p1 and so on. */
  const partnersAt = (...urls: ReadonlyArray<string>) =>
    Layer.build(Layer.provide(Partners.layer(urls.map((url, i) => ({ name: `p${i}`, url }))), client)).pipe(
      Effect.map((context) => Layer.succeedContext(context))
    )

  const ask = Effect.fnUntraced(function* (listener: RequestListener) {
    const url = yield* serve(listener)
    return yield* Partners.use(({ requestBids }) => requestBids({ name: "p", url }, requestOf())).pipe(
      Effect.provide(yield* partnersAt())
    )
  })

  it.live.each([
    ["status 204", answering("", 204)],
    ["an empty object", answering({})],
    ["an empty `seatbid` list", answering(answer([]))],
    ["only a reason for not bidding", answering({ id: "r", nbr: 2 })],
    ["a `seatbid` without bids", answering(answer([{ bid: [] }]))]
  ] as const)("the exchange treats an empty response from a partner as no bid (response: %s)", ([, listener]) =>
    Effect.map(ask(listener), (bids) => expect(bids).toEqual([]))
  )

  it.live.each([
    [
      "responds with the id of another request",
      answering({ ...answer([{ bid: [bid] }]), id: "s" }),
      "an answer to another request, s"
    ],
    [
      "responds without a request id",
      answering({ seatbid: [{ bid: [bid] }] }),
      "an answer to another request, undefined"
    ],
    ["responds with invalid JSON", answering("<html>"), ""],
    ["responds with an empty body", answering(""), ""],
    ["responds with an array", answering([]), "Expected object"],
    ["sends a price as a string", answering(answer([{ bid: [{ ...bid, price: "1" }] }])), "Expected number"],
    ["responds with status 500", answering(answer([{ bid: [bid] }]), 500), "500"],
    [
      "responds with more than 1 MiB",
      answering(JSON.stringify(answer([{ bid: [{ ...bid, adm: "x".repeat(2 ** 20) }] }]))),
      "an answer of more than 1 MiB"
    ],
    ["closes the connection without responding", (request: IncomingMessage) => void request.socket.destroy(), ""]
  ] as const)(
    "`requestBids` fails with `PartnerFailed` if a partner gives no valid response (partner's behavior: %s)",
    ([, listener, reason]) =>
      Effect.gen(function* () {
        const error = yield* Effect.flip(ask(listener))
        expect(error._tag).toBe("PartnerFailed")
        expect(error.reason).toContain(reason)
        expect(error.message).toMatch(/^http:\/\/127\.0\.0\.1:\d+: ./)
      })
  )

  it.live("each bid is returned with the currency, buyer and bid id from the partner's response", () =>
    Effect.gen(function* () {
      const seats = [
        { seat: "s", bid: [bid], ext: 1 },
        { group: 1, bid: [{ ...bid, w: 300 }] }
      ]
      expect(yield* ask(answering(answer(seats, { bidid: "x", cur: "EUR" })))).toEqual([
        { partner: "p", bidid: "x", cur: "EUR", seatbid: { seat: "s", ext: 1 }, lot: "p/0", bid },
        { partner: "p", bidid: "x", cur: "EUR", seatbid: { group: 1 }, lot: "p/1", bid: { ...bid, w: 300 } }
      ])
    })
  )

  // A group of bids that must win together is dropped whole if it would exceed the limit.
  it.live("the ad exchange keeps at most 100 bids per partner", () =>
    Effect.gen(function* () {
      const taken = yield* ask(answering(answer([{ bid: bids(5_000) }])))
      expect(taken.map(({ bid }) => bid.id)).toEqual(bids(100).map(({ id }) => id))
      const grouped = yield* ask(answering(answer([{ bid: bids(60) }, { group: 1, bid: bids(60) }])))
      expect(grouped).toHaveLength(60)
    })
  )

  it.live("a partner receives the bid request with the fields that the seller sent", () =>
    Effect.gen(function* () {
      const seen = yield* Queue.unbounded<readonly [version: unknown, body: string]>()
      const url = yield* serve(async (request, response) => {
        const chunks = await request.setEncoding("utf8").toArray()
        Queue.offerUnsafe(seen, [request.headers["x-openrtb-version"], chunks.join("")])
        response.writeHead(204).end()
      })
      const sent = { regs: { coppa: 1, ext: { gdpr: 0 } }, bcat: ["IAB25"], test: 1, tmax: 90, ext: { a: [null] } }
      yield* Partners.use(({ requestBids }) => requestBids({ name: "p", url }, requestOf(sent))).pipe(
        Effect.provide(yield* partnersAt())
      )
      const [version, body] = yield* Queue.take(seen)
      expect(version).toBe("2.6")
      expect(JSON.parse(body)).toMatchObject({ id: "r", ...sent })
    })
  )

  /** Responds with a body that never ends, and adds the request's URL to `closed` when the client disconnects. */
  const endless =
    (status: number, closed: Queue.Enqueue<string>) => (request: IncomingMessage, response: ServerResponse) => {
      response.writeHead(status).write("x")
      response.on("close", () => Queue.offerUnsafe(closed, request.url!))
    }

  it.live("the ad exchange closes the connection instead of reading an endless response", () =>
    Effect.gen(function* () {
      const closed = yield* Queue.unbounded<string>()
      expect((yield* Effect.flip(ask(endless(500, closed)))).reason).toContain("500")
      yield* Queue.take(closed)
      const url = yield* serve(endless(200, closed))
      const there = yield* partnersAt(url)
      yield* Partners.use(({ notify }) => notify("p0", `${url}/win`)).pipe(Effect.provide(there))
      expect(yield* Queue.take(closed)).toBe("/win")
      yield* Partners.use(({ notified }) => notified).pipe(Effect.provide(there))
    })
  )

  it.effect("the exchange limits how many win or loss notices are in flight or queued for each partner", () =>
    Effect.gen(function* () {
      const open: Array<ServerResponse> = []
      const came = yield* Queue.unbounded<string>()
      let maxOpenRequests = 0
      const url = yield* serve((request, response) => {
        Queue.offerUnsafe(came, request.url!)
        if (request.url === "/quick") return void response.end()
        open.push(response)
        maxOpenRequests = Math.max(maxOpenRequests, open.length)
      })
      yield* Effect.gen(function* () {
        const { notified, notify } = yield* Partners
        yield* Effect.forEach(bids(5_000), ({ id }) => notify("p0", `${url}/${id}`), { concurrency: "unbounded" })
        // None has been answered yet.
        expect(yield* Queue.takeN(came, 4)).toEqual(["/b0", "/b1", "/b2", "/b3"])
        yield* notify("p1", `${url}/quick`)
        expect(yield* Queue.take(came)).toBe("/quick")
        for (const response of open.splice(0)) response.end()
        for (let i = 4; i < 1_000; i++) {
          yield* Queue.take(came)
          open.shift()!.end()
        }
        yield* notified
      }).pipe(Effect.provide(yield* partnersAt(url, url)))
      expect(maxOpenRequests).toBe(4)
      expect(yield* Queue.size(came)).toBe(0)
    })
  )

  it.effect("an undeliverable win notice does not block the ad exchange or its shutdown", () =>
    Effect.gen(function* () {
      const came = yield* Queue.unbounded<void>()
      const url = yield* serve(() => Queue.offerUnsafe(came, undefined))
      const scope = yield* Scope.make()
      yield* Effect.gen(function* () {
        const { notified, notify } = yield* Partners
        yield* notify("p0", url)
        yield* notify("p0", "http: //adserver.example/win")
        yield* notify("nobody", url)
        yield* Queue.take(came)
        const waiting = yield* Effect.forkChild(notified)
        yield* TestClock.adjust("1 second")
        yield* Fiber.join(waiting)
        yield* notify("p0", url)
        yield* Queue.take(came)
      }).pipe(Effect.provide(yield* Scope.provide(partnersAt(url), scope)))
      // The last notice is still in flight while the exchange shuts down.
      const closing = yield* Effect.forkChild(Scope.close(scope, Exit.void))
      yield* TestClock.adjust("1 second")
      yield* Fiber.join(closing)
    })
  )
})

const bidder = { name: "a", delay: 0, cpm: { banner: 1, video: 1, native: 1 }, category: "IAB1" }

it.live("the simulated bidders shut down without waiting for idle connections", () =>
  Effect.gen(function* () {
    const scope = yield* Scope.make()
    const context = yield* Layer.buildWithScope(Bidders.layer([bidder]), scope)
    const [partner] = yield* Bidders.useSync(({ partners }) => partners).pipe(Effect.provideContext(context))
    const socket = connect(Number(new URL(partner!.url).port), "127.0.0.1")
    yield* Effect.promise(() => once(socket, "connect"))
    // Connections are accepted in order, so once this request is answered, the idle socket has been accepted too.
    yield* Effect.promise(() => fetch(new URL("/win?price=1&reason=0", partner!.url)))
    const closed = once(socket, "close")
    yield* Scope.close(scope, Exit.void)
    yield* Effect.promise(() => closed)
  })
)

it.live(
  "a simulated bidder bids on a deal that is open to everyone, but not on a deal reserved for another buyer",
  () =>
    Effect.gen(function* () {
      const deals = [
        { id: "theirs", bidfloor: 9, wseat: ["b"] },
        { id: "open", bidfloor: 2, bidfloorcur: "EUR" }
      ]
      const request = requestOf({ imp: [{ id: "1", banner: {}, pmp: { private_auction: 1, deals } }] })
      const bids = yield* Partners.use(({ all, requestBids }) => requestBids(all[0]!, request)).pipe(
        Effect.provide(Layer.unwrap(Bidders.useSync(({ partners }) => Partners.layer(partners)))),
        Effect.provide([Bidders.layer([bidder]), FetchHttpClient.layer])
      )
      expect(bids.map(({ bid }) => [bid.dealid, bid.price])).toEqual([["open", 2 * 1.1 * 1.2]])
    })
)

it.live("a simulated bidder returns the right markup for each ad format, and skips formats that it does not buy", () =>
  Effect.gen(function* () {
    const imp = formats.map((format) => ({ id: format, [format]: {} }))
    const request = requestOf({ imp })
    const buyers = [
      { ...bidder, cpm: { banner: 1, video: 1, audio: 1, native: 1 } },
      { ...bidder, cpm: {} }
    ]
    const [bids = [], none] = yield* Partners.use(({ all, requestBids }) =>
      Effect.forEach(all, (partner) => requestBids(partner, request))
    ).pipe(
      Effect.provide(Layer.unwrap(Bidders.useSync(({ partners }) => Partners.layer(partners)))),
      Effect.provide([Bidders.layer(buyers), FetchHttpClient.layer])
    )
    expect(bids.map(({ bid }) => [bid.impid, bid.mtype])).toEqual(formats.map((format, index) => [format, index + 1]))
    const [banner, video, audio, native] = bids.map(({ bid }) => bid.adm ?? "")
    expect(banner).toMatch(/^<a href=/)
    expect(video).toMatch(/^<VAST .* type="video\//)
    expect(audio).toMatch(/^<VAST .* type="audio\//)
    expect(JSON.parse(native!)).toMatchObject({ native: { link: {}, assets: [{}] } })
    expect(none).toEqual([])
  })
)

describe("a bid request's time limit", () => {
  const facts = Layer.mergeAll(Sites.layer, Profiles.layer, Geo.layer, Devices.layer, Tracking.layer)

  /**
   * Runs an auction with the given delays. Returns the result, the elapsed milliseconds, and the time limit that the
   * partner was sent.
   */
  const run = Effect.fnUntraced(function* (more: object, partnerTakes: number, lookupTakes = 0) {
    const sentLimits: Array<unknown> = []
    const partners = Layer.mock(Partners)({
      all: [{ name: "p", url: "http://p" }],
      requestBids: (_, { tmax }) =>
        Effect.suspend(() => {
          sentLimits.push(tmax)
          return Effect.succeed([{ partner: "p", cur: "USD", seatbid: {}, lot: "p/0", bid }])
        }).pipe(Effect.tap(Effect.sleep(partnerTakes)))
    })
    const slow = Layer.succeed(Geo, { locate: () => Effect.delay(Effect.succeed("DEU"), lookupTakes) })
    const running = yield* adExchange
      .run(requestOf(more))
      .pipe(Effect.timed, Effect.provide([partners, slow]), Effect.provide(facts), Effect.forkChild)
    yield* TestClock.adjust(1_000)
    const [took, outcome] = yield* Fiber.join(running)
    return [outcome._tag === "NoFill" ? outcome.payload.cause : outcome._tag, Duration.toMillis(took), ...sentLimits]
  })

  // `tmax` is the request's time limit in milliseconds.
  it.effect.each([
    ["without `tmax`, a bid that arrives within 200 ms is accepted", {}, 199, 0, ["Filled", 199, 200]],
    ["without `tmax`, a bid that takes more than 200 ms is too late", {}, 201, 0, ["no partner answered", 200, 200]],
    [
      "with a `tmax` of 120 ms, a bid that arrives within 100 ms is accepted",
      { tmax: 120 },
      99,
      0,
      ["Filled", 99, 100]
    ],
    [
      "with a `tmax` of 120 ms, a bid that takes more than 100 ms is too late",
      { tmax: 120 },
      101,
      0,
      ["no partner answered", 100, 100]
    ],
    [
      "time spent on looking up the user is deducted from the time that partners get",
      { tmax: 120 },
      60,
      50,
      ["no partner answered", 100, 50]
    ],
    ["a slow lookup of the user's location times out when `tmax` is used up", { tmax: 60 }, 0, 50, ["JoinTimeout", 40]],
    ["no partner is asked if `tmax` leaves no time for bidding", { tmax: 20 }, 0, 0, ["no time left", 0]],
    [
      "partners get only 200 ms even if `tmax` allows much more",
      { tmax: 5_000 },
      201,
      0,
      ["no partner answered", 200, 200]
    ]
  ] as const)(
    "an auction waits for bids no longer than the request allows (timing rule: %s)",
    ([, more, partnerTakes, lookupTakes, expected]) =>
      Effect.map(run(more, partnerTakes, lookupTakes), (ended) => expect(ended).toEqual(expected))
  )
})
