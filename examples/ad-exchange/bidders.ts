/**
 * Simulated bidders. Each is a real HTTP server on localhost that answers bid requests after its own delay. They record
 * how each request ended, which shows that the exchange really closes the connections of late bidders.
 */
import { createServer } from "node:http"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import { Context, Effect, Layer, Queue, Ref, Schema } from "effect"
import { HttpRouter, HttpServer, HttpServerRequest, HttpServerResponse } from "effect/http"
import { adOf } from "./ads.ts"
import type { Partner } from "./definition.ts"
import { convert, isCurrency } from "./money.ts"
import { type Bid, BidRequest, BidResponse, type Format, formats, type Impression } from "./openrtb.ts"

export interface Bidder {
  readonly name: string
  /** How long the bidder takes to answer, in milliseconds. */
  readonly delay: number
  /** Price for a thousand impressions, for each format that the bidder buys. */
  readonly cpm: { readonly [F in Format]?: number }
  /** The IAB content category of the bidder's ads. */
  readonly category: string
  /** With 3, the bidder declines every third request. By default, it never declines. */
  readonly declinesEvery?: number
}

/** The last two bidders are deliberately slower than the exchange's 200 ms limit. */
export const bidders: ReadonlyArray<Bidder> = [
  { name: "Agency1", delay: 45, cpm: { banner: 0.42, video: 4.2, audio: 2.1, native: 1.1 }, category: "IAB19" },
  { name: "Agency2", delay: 80, cpm: { banner: 0.38, video: 5, audio: 2.4, native: 0.8 }, category: "IAB2" },
  { name: "Retarget", delay: 120, cpm: { banner: 0.9, video: 4.6, native: 1.3 }, category: "IAB22", declinesEvery: 3 },
  { name: "Slowpoke", delay: 190 + 100, cpm: { banner: 1.2, video: 6, audio: 3, native: 2 }, category: "IAB2" },
  { name: "Sleeper", delay: 250 + 100, cpm: { banner: 1.5, video: 8, audio: 4, native: 2.5 }, category: "IAB2" }
]

/** How a bid request ended, from the bidder's point of view. */
export interface Settled {
  readonly bidder: string
  readonly as: "bid" | "declined" | "aborted"
}

/**
 * A win or loss notice that a bidder received. `price` is empty if the impression was not sold, and `reason` is an
 * OpenRTB loss code.
 */
export interface Notice {
  readonly bidder: string
  readonly of: "win" | "loss"
  readonly price: string
  readonly reason: string
}

export class Bidders extends Context.Service<
  Bidders,
  {
    readonly partners: ReadonlyArray<Partner>
    readonly settled: Queue.Dequeue<Settled>
    readonly notices: Queue.Dequeue<Notice>
  }
>()("ad-exchange/Bidders") {
  static readonly layer = (bidders: ReadonlyArray<Bidder>) =>
    Layer.effect(
      Bidders,
      Effect.gen(function* () {
        const settled = yield* Queue.unbounded<Settled>()
        const notices = yield* Queue.unbounded<Notice>()
        const partners = yield* Effect.forEach(bidders, (bidder) => serve(bidder, settled, notices))
        return { partners, settled, notices }
      })
    )
}

const serve = Effect.fnUntraced(function* (
  bidder: Bidder,
  settled: Queue.Enqueue<Settled>,
  notices: Queue.Enqueue<Notice>
) {
  const http = createServer()
  const server = yield* NodeHttpServer.make(() => http, { host: "127.0.0.1", port: 0 })
  const url = HttpServer.formatAddress(server.address)
  const requestCount = yield* Ref.make(0)
  const settle = (as: Settled["as"]) => Queue.offer(settled, { bidder: bidder.name, as })

  const answer = Effect.gen(function* () {
    const request = yield* HttpServerRequest.schemaBodyJson(BidRequest)
    const requestNumber = yield* Ref.updateAndGet(requestCount, (n) => n + 1)
    yield* Effect.sleep(bidder.delay)
    const bid = request.imp.flatMap((imp) => bidOn(bidder, imp, url))
    if (bid.length === 0 || (bidder.declinesEvery !== undefined && requestNumber % bidder.declinesEvery === 0)) {
      yield* settle("declined")
      return HttpServerResponse.empty({ status: 204 })
    }
    yield* settle("bid")
    const response = { id: request.id, seatbid: [{ seat: bidder.name, bid }], cur: "USD" }
    return yield* HttpServerResponse.schemaJson(BidResponse)(response)
    // If the exchange closes the connection, the HTTP server interrupts this Effect.
  }).pipe(Effect.onInterrupt(() => settle("aborted")))

  const notice = (of: Notice["of"]) =>
    HttpServerRequest.schemaSearchParams(Schema.Struct({ price: Schema.String, reason: Schema.String })).pipe(
      Effect.flatMap((params) => Queue.offer(notices, { bidder: bidder.name, of, ...params })),
      Effect.as(HttpServerResponse.empty())
    )

  const routes = HttpRouter.addAll([
    HttpRouter.route("POST", "/bid", answer),
    HttpRouter.route("GET", "/win", notice("win")),
    HttpRouter.route("GET", "/loss", notice("loss"))
  ])
  yield* server.serve(yield* HttpRouter.toHttpEffect(routes))
  // Without this, shutting down would wait for the client's idle keep-alive connections.
  yield* Effect.addFinalizer(() => Effect.sync(() => http.closeAllConnections()))
  return { name: bidder.name, url: `${url}/bid` }
})

/**
 * Bids on the format that the bidder pays most for, or not at all if it buys none of the offered formats. If a deal is
 * open to the bidder, it bids at least 20% above that deal's floor.
 */
const bidOn = ({ category, cpm, name }: Bidder, imp: Impression, url: string): ReadonlyArray<Bid> => {
  const offers = formats.flatMap((format) => (imp[format] && cpm[format] ? [{ format, price: cpm[format] }] : []))
  const [best] = offers.toSorted((a, b) => b.price - a.price)
  if (best === undefined) return []
  const deal = imp.pmp?.deals.find(
    ({ bidfloorcur, wseat = [] }) => (wseat.length === 0 || wseat.includes(name)) && isCurrency(bidfloorcur)
  )
  const domain = `${name.toLowerCase()}.example`
  const query = `price=\${AUCTION_PRICE}&reason=\${AUCTION_LOSS}`
  const bid = {
    id: `${name}-${imp.id}`,
    impid: imp.id,
    price: Math.max(deal ? convert(deal.bidfloor, deal.bidfloorcur, "USD") * 1.2 : 0, best.price),
    mtype: formats.indexOf(best.format) + 1,
    adm: adOf(best.format, name, domain),
    adomain: [domain],
    cat: [category],
    crid: `${name}-${best.format}`,
    ...(deal && { dealid: deal.id }),
    nurl: `${url}/win?${query}`,
    lurl: `${url}/loss?${query}`
  }
  return [bid]
}
