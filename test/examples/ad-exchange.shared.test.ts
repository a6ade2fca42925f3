/**
 * Tests the ad exchange example at three levels: each state alone, whole auctions over real sockets, and the
 * command-line program.
 */
import { execFile, spawn } from "node:child_process"
import { once } from "node:events"
import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises"
import { tmpdir } from "node:os"
import { basename, join } from "node:path"
import { fileURLToPath } from "node:url"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { afterAll, beforeAll, describe, expect, expectTypeOf, it } from "@effect/vitest"
import { Console, Effect, Fiber, Layer, Queue, Schema } from "effect"
import { TestClock } from "effect/testing"
import type { Workflow } from "sluice"
import { bidders } from "../../examples/ad-exchange/bidders.ts"
import type { BidContext, LostBid, PartnerBid, ScoredBid } from "../../examples/ad-exchange/definition.ts"
import { adExchange } from "../../examples/ad-exchange/handlers.ts"
import * as losses from "../../examples/ad-exchange/losses.ts"
import { type Bid, BidRequest } from "../../examples/ad-exchange/openrtb.ts"
import { PartnerFailed, Partners } from "../../examples/ad-exchange/partners.ts"
import { live, program } from "../../examples/ad-exchange/program.ts"
import { Devices, Geo, LookupFailed, Profiles, Sites, Tracking } from "../../examples/ad-exchange/services.ts"
import { readSvg } from "../observe/diagram/read.ts"
import { readTimeline } from "../observe/timeline/read.ts"
import { blocksOf } from "../support/blocks.ts"
import { long } from "../support/long.ts"
import { hasLocal, local, system } from "../support/shares.ts"

const example = fileURLToPath(new URL("../../examples/ad-exchange/", import.meta.url))
const samples = (await readdir(`${example}openrtb`)).toSorted().map((file) => `${example}openrtb/${file}`)

const decode = Schema.decodeUnknownSync(BidRequest)
const site = { id: "102855" }
const imp = (id: string, more: object = {}) => ({ id, banner: {}, ...more })
const requestOf = (more: object = {}): BidRequest =>
  decode({ id: "r", site, imp: [imp("1", { bidfloor: 1 })], ...more })

const bid = (seat: string, price: number, more: Partial<Bid> = {}): PartnerBid => ({
  partner: seat,
  cur: "USD",
  seatbid: { seat },
  lot: `${seat}/0`,
  bid: { id: `${seat}-1`, impid: "1", price, cat: [], ...more }
})

const scored = (seat: string, price: number, more: Partial<Bid & { readonly score: number }> = {}): ScoredBid => {
  const { score = price, ...rest } = more
  return { ...bid(seat, price, rest), score }
}

const contextOf = (...names: ReadonlyArray<string>): BidContext => ({
  profile: { interests: ["IAB2"] },
  country: "DEU",
  devicetype: 4,
  partners: names.map((name) => ({ name, url: `http://${name}` })),
  tmax: 200
})

const facts = Layer.mergeAll(Sites.layer, Profiles.layer, Geo.layer, Devices.layer, Tracking.layer)

/** A `Partners` layer that by default makes no bids and accepts every notice. */
const partners = (more: Partial<Partners["Service"]> = {}) =>
  Layer.succeed(Partners, {
    all: [],
    requestBids: () => Effect.succeed([]),
    notify: () => Effect.void,
    notified: Effect.void,
    ...more
  })

const market = Layer.merge(facts, partners())

/** Runs a step, asserts that it takes exactly `millis` milliseconds, and returns its transition. */
const endingAt = <A, E, R>(millis: number, step: Effect.Effect<A, E, R>) =>
  Effect.gen(function* () {
    const fiber = yield* Effect.forkChild(step)
    yield* TestClock.adjust(millis - 1)
    expect(fiber.pollUnsafe(), `ended before ${millis} ms`).toBeUndefined()
    yield* TestClock.adjust(1)
    expect(fiber.pollUnsafe(), `still running after ${millis} ms`).toBeDefined()
    return yield* Fiber.join(fiber)
  })

local.describe("the ad exchange's states", () => {
  it("the workflow's error type is `never`, because every failure is turned into a transition", () => {
    expectTypeOf<Workflow.Error<typeof adExchange>>().toEqualTypeOf<never>()
  })

  it.effect.each([
    ["a blocked site id", requestOf({ site: { id: "4711" } }), "blocked site or app 4711"],
    [
      "a blocked domain, even if its site id is not blocked",
      requestOf({ site: { id: "1", domain: "WWW.Blocked.example" } }),
      "blocked site or app blocked.example"
    ],
    [
      "a page on a blocked domain",
      requestOf({ site: { page: "https://blocked.example:8443/news" } }),
      "blocked site or app blocked.example"
    ],
    [
      "a blocked app",
      requestOf({ site: null, app: { bundle: "example.blocked.app" } }),
      "blocked site or app example.blocked.app"
    ],
    ["neither a site nor an app", decode({ id: "r", imp: [imp("1")] }), "neither site nor app"],
    ["only currencies other than USD", requestOf({ cur: ["EUR"] }), "this exchange trades in USD"]
  ] as const)(
    "`Validate` rejects a bid request that the exchange cannot serve (request's content: %s)",
    ([, request, reason]) =>
      Effect.gen(function* () {
        const step = yield* adExchange.step("Validate", request)
        expect(step).toEqual({ _tag: "Invalid", payload: { reason } })
      }).pipe(Effect.provide(market))
  )

  it.effect.each([
    ["identifies a site by its id", requestOf()],
    ["identifies a site by its domain", requestOf({ site: { domain: "siteabcd.com" } })],
    ["identifies an app by its bundle", requestOf({ site: null, app: { bundle: "12345" } })],
    ["comes from an unknown site", requestOf({ site: { id: "9", domain: "unblocked.example", page: "not a URL" } })],
    ["has an empty `site` object", requestOf({ site: {} })],
    ["comes from a digital out-of-home screen", requestOf({ site: null, dooh: { id: "station-7" } })],
    ["allows another currency as well as USD", requestOf({ cur: ["EUR", "USD"] })]
  ] as const)("`Validate` forwards a valid bid request unchanged (the request: %s)", ([, request]) =>
    Effect.gen(function* () {
      expect(yield* adExchange.step("Validate", request)).toEqual({ _tag: "GatherContext", payload: request })
    }).pipe(Effect.provide(market))
  )

  it.effect("`GatherContext` returns no interests, country or device type for an unknown user and device", () =>
    Effect.gen(function* () {
      const request = requestOf({ user: { id: "new" }, device: { ua: "Roku/DVP-12.0", ip: "192.0.2.1" } })
      expect((yield* adExchange.step("GatherContext", request)).payload).toEqual({
        profile: { interests: [] },
        partners: [],
        tmax: 200
      })
    }).pipe(Effect.provide(market))
  )

  it.effect("`GatherContext` looks up the user's interests, country and device type", () =>
    Effect.gen(function* () {
      const all = contextOf("a", "b").partners
      const ua = "Mozilla/5.0 (iPhone; CPU iPhone OS 6_1 like Mac OS X)"
      const request = requestOf({
        user: { id: "456789876567897654678987656789" },
        device: { ua, ip: "123.145.167.10" }
      })
      const step = yield* adExchange.step("GatherContext", request).pipe(Effect.provide(partners({ all })))
      const context = { profile: { interests: ["IAB2"] }, country: "CHN", devicetype: 4, partners: all, tmax: 200 }
      expect(step).toEqual({ _tag: "RequestBids", payload: context })
    }).pipe(Effect.provide(facts))
  )

  it.effect.each([
    { regs: { coppa: 1 } },
    { regs: { gdpr: 1 } },
    { regs: { ext: { gdpr: 1 } } },
    { regs: { us_privacy: "1YYN" } },
    { regs: { ext: { us_privacy: "1NYY" } } },
    { regs: { gpp: "DBABLA~BVQqAAAAAgA.QA", gpp_sid: [7] } },
    { regs: { ext: { gpp: "DBABLA~BVQqAAAAAgA.QA" } } },
    { device: { dnt: 1 } },
    { device: { lmt: 1 } }
  ])(
    "`GatherContext` does not look up a user's interests if a privacy setting forbids tracking (privacy setting: %j)",
    (more) =>
      Effect.gen(function* () {
        const input = requestOf({ user: { id: "456789876567897654678987656789" }, ...more })
        expect(yield* adExchange.step("GatherContext", input)).toMatchObject({
          _tag: "RequestBids",
          payload: { profile: { interests: [] } }
        })
      }).pipe(Effect.provide(market))
  )

  it.effect.each([
    {},
    { regs: { coppa: 0, gdpr: 0, us_privacy: "1YNN" } },
    { regs: { us_privacy: "1---", gpp: "DBAA", gpp_sid: [-1] } }
  ])(
    "`GatherContext` looks up a user's interests if the request's privacy settings allow tracking (privacy settings: %j)",
    (more) =>
      Effect.gen(function* () {
        const input = requestOf({ user: { id: "456789876567897654678987656789" }, ...more })
        expect(yield* adExchange.step("GatherContext", input)).toMatchObject({
          payload: { profile: { interests: ["IAB2"] } }
        })
      }).pipe(Effect.provide(market))
  )

  it.effect("`RequestBids` hides the user's identity from partners if the user opted out of tracking", () =>
    Effect.gen(function* () {
      const seen: Array<BidRequest> = []
      const requestBids: Partners["Service"]["requestBids"] = (_, request) => {
        seen.push(request)
        return Effect.succeed([bid("a", 1)])
      }
      const device = {
        ua: "Firefox",
        ip: "192.0.2.1",
        ifa: "i",
        geo: { lat: 1, lon: 2, country: "DEU" },
        os: "Linux"
      }
      const request = requestOf({
        user: { id: "u", buyeruid: "b", eids: [] },
        device,
        regs: { us_privacy: "1YYN" }
      })
      yield* adExchange
        .step("RequestBids", contextOf("a"), { input: request })
        .pipe(Effect.provide(partners({ requestBids })))
      const { user: _, ...rest } = request
      const known = { ua: "Firefox", os: "Linux", devicetype: 4, geo: { country: "DEU" } }
      expect(seen).toEqual([{ ...rest, tmax: 200, device: known }])
    }).pipe(Effect.provide(facts))
  )

  it.effect("`GatherContext` goes to `TrackError` if a lookup service fails", () =>
    Effect.gen(function* () {
      const failing = Layer.succeed(Profiles, {
        lookup: () => Effect.fail(new LookupFailed({ service: "profiles" }))
      })
      const step = yield* adExchange.step("GatherContext", requestOf()).pipe(Effect.provide(failing))
      expect(step).toEqual({ _tag: "TrackError", payload: { cause: "LookupFailed" } })
    }).pipe(Effect.provide(market))
  )

  it.effect("`GatherContext` goes to `TrackError` if a lookup service has not answered after 100 ms", () =>
    Effect.gen(function* () {
      const silent = Layer.succeed(Geo, { locate: () => Effect.never })
      const step = yield* endingAt(100, adExchange.step("GatherContext", requestOf()).pipe(Effect.provide(silent)))
      expect(step).toEqual({ _tag: "TrackError", payload: { cause: "JoinTimeout" } })
    }).pipe(Effect.provide(market))
  )

  it.effect("`RequestBids` keeps the bids that arrive within 200 ms, and interrupts the slower requests", () =>
    Effect.gen(function* () {
      const aborted: Array<string> = []
      const delays: Record<string, number> = { fast: 10, last: 199, late: 201, never: 60_000 }
      const requestBids: Partners["Service"]["requestBids"] = ({ name }) =>
        name === "broken"
          ? Effect.fail(new PartnerFailed({ url: name, reason: "no bid response" }))
          : Effect.as(
              Effect.sleep(delays[name] ?? 0),
              name === "fast" ? [bid("x", 1), bid("y", 2)] : [bid(name, 3)]
            ).pipe(Effect.onInterrupt(() => Effect.sync(() => aborted.push(name))))
      const context = contextOf("never", "last", "broken", "fast", "late")
      const step = adExchange.step("RequestBids", context, { input: requestOf() })
      expect(yield* endingAt(200, step.pipe(Effect.provide(partners({ requestBids }))))).toEqual({
        _tag: "ScoreBids",
        payload: { profile: context.profile, bids: [bid("last", 3), bid("x", 1), bid("y", 2)] }
      })
      expect(aborted.toSorted()).toEqual(["late", "never"])
    }).pipe(Effect.provide(facts))
  )

  it.effect(
    "`RequestBids` adds the user's interests, country and device type to the request that partners receive",
    () =>
      Effect.gen(function* () {
        const seen: Array<BidRequest> = []
        const requestBids: Partners["Service"]["requestBids"] = (_, request) => {
          seen.push(request)
          return Effect.succeed([bid("a", 1)])
        }
        const request = requestOf({ user: { id: "u" }, device: { ua: "Firefox" } })
        yield* adExchange
          .step("RequestBids", contextOf("a"), { input: request })
          .pipe(Effect.provide(partners({ requestBids })))
        expect(seen).toEqual([
          {
            ...request,
            tmax: 200,
            user: { id: "u", keywords: "IAB2" },
            device: { ua: "Firefox", devicetype: 4, geo: { country: "DEU" } }
          }
        ])
      }).pipe(Effect.provide(facts))
  )

  it.effect("`RequestBids` appends the user's interests, if there are any, to the request's existing keywords", () =>
    Effect.gen(function* () {
      const seen: Array<unknown> = []
      const requestBids: Partners["Service"]["requestBids"] = (_, { user }) => {
        seen.push(user)
        return Effect.succeed([bid("a", 1)])
      }
      const nobody = { ...contextOf("a"), profile: { interests: [] } }
      const user = { buyeruid: "u", keywords: "cars,boats" }
      for (const [context, more] of [
        [contextOf("a"), { user }],
        [nobody, { user }],
        [contextOf("a"), {}]
      ] as const)
        yield* adExchange
          .step("RequestBids", context, { input: requestOf(more) })
          .pipe(Effect.provide(partners({ requestBids })))
      expect(seen).toEqual([{ ...user, keywords: "cars,boats,IAB2" }, user, undefined])
    }).pipe(Effect.provide(facts))
  )

  it.effect("`RequestBids` goes to `TrackError` if every partner declines to bid", () =>
    Effect.gen(function* () {
      const step = yield* adExchange.step("RequestBids", contextOf("a", "b"), { input: requestOf() })
      expect(step).toEqual({ _tag: "TrackError", payload: { cause: "no partner bid" } })
    }).pipe(Effect.provide(market))
  )

  it.effect("`RequestBids` goes to `TrackError` if the request to every partner fails", () =>
    Effect.gen(function* () {
      const failing = partners({ requestBids: () => Effect.fail(new PartnerFailed({ url: "a", reason: "gone" })) })
      const step = adExchange.step("RequestBids", contextOf("a", "b"), { input: requestOf() })
      expect(yield* Effect.provide(step, failing)).toEqual({
        _tag: "TrackError",
        payload: { cause: "no partner answered" }
      })
    }).pipe(Effect.provide(facts))
  )

  it.effect("`RequestBids` goes to `TrackError` if no partner answers within 200 ms", () =>
    Effect.gen(function* () {
      const step = adExchange.step("RequestBids", contextOf("a", "b"), { input: requestOf() })
      expect(yield* endingAt(200, step.pipe(Effect.provide(partners({ requestBids: () => Effect.never }))))).toEqual({
        _tag: "TrackError",
        payload: { cause: "no partner answered" }
      })
    }).pipe(Effect.provide(facts))
  )

  it.effect("`ScoreBids` gives a higher score to a bid that matches the user's interests", () =>
    Effect.gen(function* () {
      const bids = [bid("a", 1, { cat: ["IAB2"] }), bid("b", 1, { cat: ["IAB9"] })]
      const step = yield* adExchange.step("ScoreBids", { profile: { interests: ["IAB2"] }, bids })
      expect(step).toEqual({
        _tag: "RunAuction",
        payload: [scored("a", 1, { cat: ["IAB2"], score: 1.3 }), scored("b", 1, { cat: ["IAB9"] })]
      })
    }).pipe(Effect.provide(market))
  )

  it.effect("the `RunAuction` state sells to the highest valid bid, or explains why every bid was rejected", () =>
    Effect.gen(function* () {
      const step = (bids: ReadonlyArray<ScoredBid>) => adExchange.step("RunAuction", bids, { input: requestOf() })
      expect(yield* step([scored("a", 2), scored("b", 3)])).toMatchObject({
        _tag: "TrackResults",
        payload: { sales: [{ partner: "b", price: 2, usd: 2 }], losers: [{ partner: "a", loss: { code: 102 } }] }
      })
      const [low, other] = [scored("a", 0.5), scored("b", 2, { impid: "2" })]
      expect(yield* step([low, low, other])).toMatchObject({
        _tag: "TrackError",
        payload: {
          cause: "no bid above the floor, no such impression",
          losers: [{ loss: { code: 100 } }, { loss: { code: 100 } }, { loss: { code: 3 } }]
        }
      })
    }).pipe(Effect.provide(market))
  )

  const won = scored("a", 2, { nurl: `http://a/win?\${AUCTION_PRICE}`, adm: `<ad \${AUCTION_PRICE}>`, crid: "c" })
  const lost = scored("b", 1, { lurl: `http://b/loss?\${AUCTION_PRICE}&\${AUCTION_LOSS}` })
  const loser: LostBid = { ...lost, loss: losses.outbid, price: 1.5 }
  const result = { sales: [{ ...won, price: 1.5, usd: 1.5, minToWin: 1.5 }], losers: [loser] }
  const ad = { id: "a-1", impid: "1", cat: [], crid: "c", adm: "<ad 1.5>", price: 1.5 }
  const response = { id: "r", cur: "USD", seatbid: [{ seat: "a", bid: [ad] }] }
  const filled = { _tag: "Filled", payload: response }

  /** A `Partners` layer that records every notice in the given array. */
  const recordingPartners = (notices: Array<unknown>) =>
    partners({ notify: (partner, url) => Effect.sync(() => void notices.push([partner, url])) })

  it.effect("`TrackResults` notifies the bidders, records the sale and returns the ad", () =>
    Effect.gen(function* () {
      const notices: Array<unknown> = []
      const step = adExchange.step("TrackResults", result, { input: requestOf() })
      expect(yield* Effect.provide(step, recordingPartners(notices))).toEqual(filled)
      expect(notices.toSorted()).toEqual([
        ["a", "http://a/win?1.5"],
        ["b", "http://b/loss?1.5&102"]
      ])
      expect(yield* Tracking.use(({ events }) => events)).toEqual([
        { kind: "sale", request: "r", price: 1.5 },
        { kind: "auction", request: "r", bids: 2 }
      ])
    }).pipe(Effect.provide(facts))
  )

  // The seller notifies the winner by calling that URL (`nurl`), so `TrackResults` sends no notice itself.
  it.effect("a winning bid without an ad is passed to the seller with a URL for fetching the ad", () =>
    Effect.gen(function* () {
      const notices: Array<unknown> = []
      const { adm: _, ...served } = won.bid
      const sales = [{ ...result.sales[0]!, bid: served }]
      const step = adExchange.step("TrackResults", { sales, losers: [] }, { input: requestOf() })
      expect(yield* Effect.provide(step, recordingPartners(notices))).toMatchObject({
        payload: { seatbid: [{ bid: [{ nurl: "http://a/win?1.5" }] }] }
      })
      expect(notices).toEqual([])
    }).pipe(Effect.provide(facts))
  )

  it.effect("`TrackResults` records no sale for a bid request that is marked as a test", () =>
    Effect.gen(function* () {
      const step = adExchange.step("TrackResults", result, { input: requestOf({ test: 1 }) })
      expect(yield* step).toEqual(filled)
      expect(yield* Tracking.use(({ events }) => events)).toEqual([{ kind: "auction", request: "r", bids: 2 }])
    }).pipe(Effect.provide(market))
  )

  it.effect("`TrackResults` completes the sale after 100 ms even if notifying the partners hangs", () =>
    Effect.gen(function* () {
      const step = adExchange.step("TrackResults", result, { input: requestOf() })
      expect(yield* endingAt(100, Effect.provide(step, partners({ notify: () => Effect.never })))).toEqual(filled)
    }).pipe(Effect.provide(facts))
  )

  it.effect("`TrackError` records why nothing was sold, and notifies the losing bidders", () =>
    Effect.gen(function* () {
      const notices: Array<unknown> = []
      const failure = { cause: "x", losers: [{ ...lost, loss: losses.floor }] }
      const step = adExchange.step("TrackError", failure, { input: requestOf() })
      expect(yield* Effect.provide(step, recordingPartners(notices))).toEqual({
        _tag: "NoFill",
        payload: { cause: "x" }
      })
      expect(notices).toEqual([["b", "http://b/loss?&100"]])
      expect(yield* Tracking.use(({ events }) => events)).toEqual([{ kind: "no fill", request: "r", cause: "x" }])
    }).pipe(Effect.provide(facts))
  )
})

/**
 * Runs the program on the given files, and returns its result rows and printed lines. For each file, the test clock
 * stands still until all fast bidders have answered and all slow bidders have been asked. It then advances to the time
 * limit.
 */
const trade = Effect.fnUntraced(function* (files: ReadonlyArray<string>) {
  const printed: Array<string> = []
  const inTime = bidders.filter(({ delay }) => delay < 200)
  const late = bidders.filter(({ delay }) => delay >= 200)
  const signals = yield* Queue.unbounded<string>()
  const asked = late.map((bidder) => ({
    ...bidder,
    get delay() {
      Queue.offerUnsafe(signals, "asked")
      return 3_600_000
    }
  }))
  const log = (...line: ReadonlyArray<unknown>) => {
    const lines = line.join(" ").split("\n")
    printed.push(...lines)
    for (const line of lines) if (line.endsWith(" answered")) Queue.offerUnsafe(signals, "answered")
  }
  const quiet = Object.assign(Object.create(console), { log, error: log, table: () => {} })
  const running = yield* program(files).pipe(
    Effect.provide(live([...inTime.map((bidder) => ({ ...bidder, delay: 0 })), ...asked])),
    Effect.provide(NodeServices.layer),
    Effect.provideService(Console.Console, quiet),
    Effect.forkChild
  )
  for (const _ of files) {
    yield* Queue.takeN(signals, bidders.length)
    yield* TestClock.adjust(200)
  }
  return { rows: yield* Fiber.join(running), printed }
})

local.describe("auctions against simulated bidders", () => {
  it.effect("each sample request is sold to the best bidder that answers in time, and the bidders are notified", () =>
    Effect.gen(function* () {
      const { printed, rows } = yield* trade(samples)
      const all = "Agency1 0.42, Agency2 0.38, Retarget 0.9"
      expect(
        rows.map(({ bids, declined, outcome, request, result }) => [request, outcome, result, bids, declined])
      ).toEqual([
        ["6.3.1_simple_banner.json", "Filled", "Retarget pays 0.9", all, "none"],
        // This is a second-price auction, and the bid of 0.38 counts as 0.494 because it matches the user's interests.
        ["6.3.2_expandable_creative.json", "Filled", "Retarget pays 0.494", all, "none"],
        // Retarget declines its third request, and nobody else meets the floor of 0.5.
        ["6.3.3_mobile.json", "NoFill", "no bid above the floor", "Agency1 0.42, Agency2 0.38", "Retarget"],
        ["6.3.4_video.json", "Filled", "Agency2 pays 3.5385", "Agency1 4.2, Agency2 5, Retarget 4.6", "none"],
        // A private auction: only the deals of the two agencies count.
        [
          "6.3.5_pmp_with_direct_deal.json",
          "Filled",
          "Agency2 pays 2.4",
          "Agency1 3, Agency2 2.4, Retarget 0.9",
          "none"
        ],
        ["6.3.6_native_ad.json", "Filled", "Agency1 pays 1.1", "Agency1 1.1, Agency2 0.8", "Retarget"]
      ])
      // The bidders' own records confirm the aborted connections and the notices.
      expect(rows.map(({ aborted }) => aborted?.split(", ").toSorted())).toEqual(
        samples.map(() => ["Sleeper", "Slowpoke"])
      )
      const notices = [...printed.join("\n").matchAll(/ {2}notices \(seen by the bidder\):((?:\n {4}.*)*)/g)]
      const outbid = (bidder: string, price: number) => `${bidder} lost at ${price}: another bid was higher`
      expect(notices.map(([, lines]) => lines!.split("\n    ").slice(1).toSorted())).toEqual([
        [outbid("Agency1", 0.9), outbid("Agency2", 0.9), "Retarget won at 0.9"],
        [outbid("Agency1", 0.494), outbid("Agency2", 0.494), "Retarget won at 0.494"],
        ["Agency1 lost: the bid was below the floor", "Agency2 lost: the bid was below the floor"],
        [outbid("Agency1", 3.5385), "Agency2 won at 3.5385", outbid("Retarget", 3.5385)],
        [
          "Agency1 lost at 2.4: a bid on a deal won",
          "Agency2 won at 2.4",
          "Retarget lost at 2.4: the bid named no valid deal"
        ],
        ["Agency1 won at 1.1", outbid("Agency2", 1.1)]
      ])
      expect(printed).toContain("revenue per thousand of each impression: 8.4325 USD")
    })
  )

  it.effect("the program prints the lines that the README shows, apart from the timings", () =>
    Effect.gen(function* () {
      const { printed } = yield* trade(samples.filter((file) => file.includes("6.3.2")))
      const page = yield* Effect.promise(() => readFile(join(example, "../../README.md"), "utf8"))
      const { code } = blocksOf("README.md", page).find(({ info }) => info === "text auction")!
      const withoutTime = (line: string) => line.replace(/^ *\d+ ms/, "")
      expect(printed.map(withoutTime)).toEqual(expect.arrayContaining(code.map(withoutTime)))
    })
  )

  it.effect("the example program prints an auction's states and each bidder's outcome", () =>
    Effect.gen(function* () {
      const { printed, rows } = yield* trade(samples.filter((file) => file.includes("6.3.1")))
      const beforeTimeline = printed.slice(0, printed.indexOf("6.3.1_simple_banner.json"))
      const account = beforeTimeline.flatMap((line) => line.match(/^ *(\d+) ms {2}(.*)$/)?.slice(1) ?? [])
      const times = account.filter((_, i) => i % 2 === 0).map(Number)
      const lines = account.filter((_, i) => i % 2 === 1)
      expect(times).toEqual(times.toSorted((a, b) => a - b))
      expect(lines.filter((line) => !line.startsWith(" "))).toEqual([
        ...["Validate", "GatherContext", "RequestBids", "ScoreBids", "RunAuction", "TrackResults"],
        "Filled: Retarget pays 0.9"
      ])
      const partners = lines.slice(lines.indexOf("RequestBids") + 1, lines.indexOf("ScoreBids"))
      expect(partners.toSorted()).toEqual([
        "  Agency1 answered",
        "  Agency2 answered",
        "  Retarget answered",
        "  Sleeper aborted",
        "  Slowpoke aborted"
      ])
      // The two slow bidders delay the run only until the time limit.
      expect(rows[0]?.ms).toBe(200)
    })
  )
})

/**
 * A generous timeout. The machine's load may change how many bids arrive in time, but must not make these tests fail.
 */
const timeoutMillis = 300_000

describe("the command-line program", { timeout: timeoutMillis }, () => {
  let directory: string
  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), "ad-exchange-"))
  })
  afterAll(() => rm(directory, { recursive: true }))

  const argumentsOf = (own: ReadonlyArray<string>) => [
    ...["--import", new URL("../support/register.mjs", import.meta.url).href],
    ...[`${example}main.ts`, ...own]
  ]

  const run = (files: ReadonlyArray<string>) =>
    new Promise<{ readonly code: unknown; readonly out: string; readonly err: string }>((resolve) => {
      execFile(process.execPath, argumentsOf(files), { timeout: timeoutMillis }, (error, out, err) =>
        resolve({ code: error === null ? 0 : error.code, out, err })
      )
    })

  if (hasLocal)
    it("the program runs all sample requests if it is given no arguments", async () => {
      const { code, out } = await run([])
      expect(code).toBe(0)
      for (const file of samples) expect(out).toMatch(new RegExp(`'${basename(file)}' +│ '(Filled|NoFill)'`))
      expect(out.split("\n").filter((line) => line.length > 120)).toEqual([])
      // The timeline of the last run, which shows the names of the partners.
      const [, timeline = ""] = out.split("\n6.3.6_native_ad.json\n")
      expect(timeline).toMatch(/^ +0 ms +\d.*\nAdExchange .* (Filled|NoFill)\n/)
      for (const late of ["Slowpoke", "Sleeper"])
        expect(timeline).toMatch(new RegExp(`    ${late} +/+ +[\\d.]+ m?s  interrupted\n`))
    })

  system.describe("unusual arguments and files", () => {
    it("the output fits into 120 columns, even with a long file name and many impressions", async () => {
      const many = join(directory, `${"long-".repeat(9)}name.json`)
      const impressions = Array.from({ length: 20 }, (_, i) => imp(String(i)))
      await writeFile(many, JSON.stringify({ id: "many", site, imp: impressions }))
      const malformed = join(directory, "empty.json")
      await writeFile(malformed, JSON.stringify({ id: 1, at: 3 }))
      const { out } = await run([samples[4]!, many, malformed])
      expect(out).toMatch(/'long-long.*…' +│ '(Filled|NoFill)'/)
      // The user's own paths are printed unbroken, so that they can be copied.
      const lines = out.split("\n").filter((line) => ![samples[4], many, malformed].includes(line))
      expect(lines.filter((line) => line.length > 120)).toEqual([])
    })

    long.it("`--pictures` writes a diagram and a timeline of every run into the given folder", async () => {
      const folder = join(directory, "some", "pictures")
      const unsold = join(directory, "unsold.json")
      await writeFile(unsold, JSON.stringify({ id: "own", site, imp: [imp("1", { bidfloor: 1_000 })] }))
      const { code } = await run(["--pictures", folder, ...samples.slice(0, 2), unsold])
      expect(code).toBe(0)
      expect((await readdir(folder)).toSorted()).toEqual([
        "6.3.1_simple_banner.diagram.svg",
        "6.3.1_simple_banner.timeline.svg",
        "6.3.2_expandable_creative.diagram.svg",
        "6.3.2_expandable_creative.timeline.svg",
        "unsold.diagram.svg",
        "unsold.timeline.svg"
      ])
      const read = (file: string) => readFile(join(folder, file), "utf8")
      const { lanes } = readTimeline(await read("6.3.1_simple_banner.timeline.svg"))
      const notes = new Map(lanes.map(({ label, notes }) => [label, notes]))
      expect([notes.get("Slowpoke"), notes.get("Sleeper")]).toEqual(["interrupted", "interrupted"])
      const { edges, nodes } = readSvg(await read("unsold.diagram.svg"))
      expect(nodes.find(({ id }) => id === "RequestBids")!.lines.join(" ")).toMatch(/Slowpoke, Sleeper interrupted$/)
      expect(edges.filter(({ taken }) => taken).map(({ title }) => title)).toContain("TrackError->NoFill")
    })

    it.each([
      [["--bogus"], "Unrecognized flag: --bogus"],
      [["--pictures", `${example}main.ts`], `No pictures can be written to ${example}main.ts: `]
    ])(
      "the program reports invalid arguments without a stack trace, and exits with code 1 (arguments: %j)",
      async (args, text) => {
        const { code, err, out } = await run(args)
        expect(code).toBe(1)
        expect(out + err).toContain(text)
        expect(out + err).not.toMatch(/^\s+at /m)
      }
    )

    long.it("the program exits without an error if its output pipe is closed early", async () => {
      const child = spawn(process.execPath, argumentsOf([]), { stdio: ["ignore", "pipe", "pipe"] })
      let err = ""
      child.stderr.on("data", (chunk) => {
        err += chunk
      })
      child.stdout.once("data", () => child.stdout.destroy())
      expect(await once(child, "close")).toEqual([0, null])
      expect(err).toBe("")
    })

    it("the program reports each malformed file and its invalid field, runs the other files, and exits with code 1", async () => {
      const request = { id: "own", site: { id: "102855" }, imp: [{ id: "1", banner: {} }] }
      const files = {
        "field.json": JSON.stringify({ ...request, at: 3, imp: [imp("1", { bidfloor: "free" })] }),
        "syntax.json": '{ "id": ',
        "blocked.json": JSON.stringify({ ...request, site: { id: "4711" } }),
        "own.json": JSON.stringify(request)
      }
      for (const [name, text] of Object.entries(files)) await writeFile(join(directory, name), text)
      const paths = [...Object.keys(files), "missing.json"].map((name) => join(directory, name))
      const { code, err, out } = await run(paths)
      expect(code).toBe(1)
      expect(err.split("\n")).toEqual([
        `${join(directory, "field.json")} is no bid request: Expected number | null at ["imp"][0]["bidfloor"]; Expected 1, 2 or at least 500 at ["at"]`,
        `${join(directory, "syntax.json")} is no bid request: No JSON: it ends too early at line 1, column 9`,
        expect.stringContaining(`${join(directory, "missing.json")} is no bid request: `),
        ""
      ])
      const outcomes = [...out.matchAll(/'(\w+\.json)' +│ '(\w+)'/g)].map(([, name, outcome]) => [name, outcome])
      expect(outcomes).toEqual([
        ["field.json", "malformed"],
        ["syntax.json", "malformed"],
        ["blocked.json", "Invalid"],
        ["own.json", expect.stringMatching(/^(Filled|NoFill)$/)],
        ["missing.json", "malformed"]
      ])
    })
  })
})
