/** Tests timelines of real runs: the examples, the workflow in the documentation, and random workflows. */
import { readFileSync } from "node:fs"
import { it as effectIt } from "@effect/vitest"
import { Array, Data, Effect, Exit, Fiber, Layer, Schedule, Schema, Stream } from "effect"
import { TestClock } from "effect/testing"
import * as fc from "fast-check"
import { Join, Workflow } from "sluice"
import * as Diagram from "sluice/diagram"
import * as Observer from "sluice/observer"
import * as Timeline from "sluice/timeline"
import { describe, expect, it } from "vitest"
import { adExchange } from "../../../examples/ad-exchange/handlers.ts"
import { BidRequest } from "../../../examples/ad-exchange/openrtb.ts"
import { PartnerFailed, Partners } from "../../../examples/ad-exchange/partners.ts"
import { Devices, Geo, Profiles, Sites, Tracking } from "../../../examples/ad-exchange/services.ts"
import { childRunsOf, type RecordedRun, runKeyOf, visitsOf } from "../../../src/observe/history/History.ts"
import { readHistory } from "../../../src/observe/history/readHistory.ts"
import { observe } from "../../core/property/engine.ts"
import { scenario } from "../../core/property/scenarios.ts"
import { patientClock } from "../../support/processes.ts"
import { inTurn, succeedAfter } from "../../support/runs.ts"
import { Airline, Flight, FlightLive } from "../../support/travel-booking/flight.ts"
import { Full, Hotel, HotelLive, Rooms } from "../../support/travel-booking/hotel.ts"
import { Bank, CardDeclined, trip } from "../../support/travel-booking/trip.ts"
import { readMermaid } from "../diagram/read.ts"
import { readTimeline } from "./read.ts"
import type { RunEvent } from "./Script.ts"

/** Collects the events of all runs that an Effect executes within one minute of test time. */
const eventsOf = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
  Effect.gen(function* () {
    const events: Array<RunEvent> = []
    const watching = Observer.layer((event) => Effect.sync(() => events.push(event)))
    const fiber = yield* Effect.forkChild(Effect.exit(Effect.provide(effect, watching)))
    yield* TestClock.adjust("1 minute")
    yield* Fiber.join(fiber)
    return events
  })

const delays: Readonly<Record<string, number>> = { Agency: 45, Broken: 30, Retarget: 120, Sleeper: 350 }

const market = Layer.mergeAll(
  Sites.layer,
  Profiles.layer,
  Geo.layer,
  Devices.layer,
  Tracking.layer,
  Layer.succeed(Partners, {
    all: Object.keys(delays).map((name) => ({ name, url: `http://${name}` })),
    requestBids: ({ name, url }) =>
      name === "Broken"
        ? Effect.andThen(Effect.sleep(30), Effect.fail(new PartnerFailed({ url, reason: "gone" })))
        : succeedAfter(delays[name]!, [
            {
              partner: name,
              cur: "USD",
              seatbid: {},
              lot: name,
              bid: { id: name, impid: "1", price: 2, adm: "<p>", nurl: "http://win", lurl: "http://loss" }
            }
          ]),
    notify: () => Effect.sleep(40),
    notified: Effect.void
  })
)

const request = Schema.decodeUnknownSync(BidRequest)({
  id: "r",
  site: { id: "102855" },
  imp: [{ id: "1", banner: {}, bidfloor: 1 }]
})

const trade = eventsOf(Effect.provide(adExchange.run(request, { id: "r-1" }), market))

/** The flight takes 320 ms, the hotel 140 ms, and the card is declined after 90. */
const book = eventsOf(
  Effect.provide(trip.run({ traveller: "Ada", destination: "Oslo", nights: 2, card: "blue" }, { id: "t-1" }), [
    Layer.provide(
      FlightLive,
      Layer.succeed(Airline)({
        hold: () => succeedAfter(120, { seat: "14A", cents: 20_000 }),
        issue: () => succeedAfter(200, "T-1"),
        annul: () => Effect.sleep(50),
        release: () => Effect.sleep(30)
      })
    ),
    Layer.provide(
      HotelLive,
      Layer.succeed(Rooms)({
        reserve: () => succeedAfter(80, { room: "7", cents: 9000 }),
        cancel: () => Effect.sleep(40),
        reserveTable: () => Effect.andThen(Effect.sleep(60), Effect.fail(new Full())),
        cancelTable: () => Effect.void
      })
    ),
    Layer.succeed(Bank)({ charge: (card) => Effect.andThen(Effect.sleep(90), Effect.fail(new CardDeclined({ card }))) })
  ])
)

describe("a run of the ad exchange example", () => {
  effectIt.effect(
    "the text timeline shows every state and branch, including a failed and an interrupted partner request",
    () =>
      Effect.gen(function* () {
        // 48 columns, 5 ms each.
        expect(Timeline.text(yield* trade, { width: 96 })).toBe(
          [
            "                 0 ms                100 ms              200 ms",
            "AdExchange r-1   ████████████████████████████████████████████████  240 ms  Filled",
            "  Validate       █                                                   0 ms  → GatherContext",
            "  GatherContext  █                                                   0 ms  → RequestBids",
            "    profile      █                                                   0 ms",
            "    country      █                                                   0 ms",
            "    devicetype   █                                                   0 ms",
            "  RequestBids    ████████████████████████████████████████          200 ms  → ScoreBids, 2 of 4",
            "    Agency       █████████                                          45 ms",
            "    Broken       xxxxxx                                             30 ms  failed: PartnerFailed",
            "    Retarget     ████████████████████████                          120 ms",
            "    Sleeper      ////////////////////////////////////////          200 ms  interrupted",
            "  ScoreBids                                              █           0 ms  → RunAuction",
            "    item 0                                               █           0 ms",
            "    item 1                                               █           0 ms",
            "  RunAuction                                             █           0 ms  → TrackResults",
            "  TrackResults                                           ████████   40 ms  → Filled",
            "    wins                                                 ████████   40 ms",
            "    losses                                               ████████   40 ms",
            "    sales                                                █           0 ms",
            "    auction                                              █           0 ms",
            "█ ran  x failed  / interrupted"
          ].join("\n")
        )
      })
  )

  effectIt.effect("the diagram highlights the run's path and names the branches that failed or were interrupted", () =>
    Effect.gen(function* () {
      const { nodes, statuses, taken } = readMermaid(Diagram.mermaid(adExchange, { run: yield* trade }))
      const linesOf = (id: string) => nodes.find((node) => node.id === id)!.lines
      expect(linesOf("RequestBids")).toEqual([
        "RequestBids",
        "forEach",
        "join computed allSettled",
        "took 200 ms",
        "Broken failed",
        "Sleeper interrupted"
      ])
      expect(linesOf("TrackResults").at(-1)).toBe("took 40 ms")
      const way = ["Validate", "GatherContext", "RequestBids", "ScoreBids", "RunAuction", "TrackResults", "Filled"]
      expect(taken.map(({ to }) => to)).toEqual(way)
      expect(way.map((id) => statuses.get(id))).toEqual(way.map(() => "visited"))
      expect(["TrackError", "NoFill", "Invalid"].map((id) => statuses.get(id))).toEqual(["missed", "missed", "missed"])
    })
  )
})

describe("a travel booking that is rolled back", () => {
  effectIt.effect("the text timeline shows the compensations inside the child runs", () =>
    Effect.gen(function* () {
      // 67 columns, 10 ms each.
      expect(Timeline.text(yield* book, { width: 117 })).toBe(
        [
          "                   0 ms                200 ms              400 ms              600 ms",
          "Trip t-1           ██████████████████████████████████████████████xxxxxxxxx<<<<<<<<<<<<  670 ms  failed: CardDeclined",
          "  BookFlight       ████████████████████████████████                                     320 ms  → BookHotel",
          "    Flight         ████████████████████████████████                           <<<<<<<<  320 ms  Booked",
          "      Hold         ████████████                                                         120 ms  → Issue, undone",
          "      Issue                    ████████████████████                                     200 ms  → Booked, undone",
          "      ↺ Issue                                                                 <<<<<      50 ms",
          "      ↺ Hold                                                                       <<<   30 ms",
          "  BookHotel                                        ██████████████                       140 ms  → Pay",
          "    Hotel                                          ████████xxxxxx<        <<<<          140 ms  RoomOnly",
          "      Room                                         ████████                              80 ms  → Table, undone",
          "      Table                                                xxxxxx                        60 ms  → RoomOnly, undone",
          "        attempt 1                                          xxxxxx                        60 ms  failed: Full",
          "      ↺ Table                                                    <                        0 ms  after unfinished work",
          "      ↺ Room                                                              <<<<           40 ms",
          "  Pay                                                            xxxxxxxxx               90 ms  failed: CardDeclined",
          "█ ran  x failed  < undone"
        ].join("\n")
      )
    })
  )

  effectIt.effect("the diagram marks the failed state and the undone steps of the child runs", () =>
    Effect.gen(function* () {
      const source = Diagram.mermaid(trip, { run: yield* book, callees: [Flight, Hotel] })
      const { nodes, statuses, taken } = readMermaid(source)
      const last = (id: string) => nodes.find((node) => node.id === id)!.lines.at(-1)
      expect(last("Pay")).toBe("failed: CardDeclined")
      expect(statuses.get("Pay")).toBe("failed")
      expect([last("BookFlight_Hold"), last("BookFlight_Issue")]).toEqual(["↺ undone", "↺ undone"])
      expect(nodes.find(({ id }) => id === "BookHotel_Table")!.lines.slice(-2)).toEqual(["Full caught", "↺ undone"])
      expect(taken.map(({ from, to }) => `${from} ${to}`)).toEqual([
        ...["to_BookFlight BookFlight", "BookFlight BookHotel", "BookHotel Pay"],
        ...["BookFlight BookFlight_Hold", "BookHotel BookHotel_Room"],
        ...["BookFlight_Hold BookFlight_Issue", "BookFlight_Issue BookFlight_Booked"],
        ...["BookHotel_Room BookHotel_Table", "BookHotel_Table BookHotel_RoomOnly"]
      ])
    })
  )
})

class Unavailable extends Data.TaggedError("Unavailable") {}

class Purchase extends Workflow.define("Purchase")
  .state("Compare", Schema.Array(Schema.String), ["Pay"])
  .state("Pay", Schema.Number, ["Bought"])
  .exit("Bought", Schema.Number)
  .start("Compare") {}

const prices: Readonly<Record<string, Effect.Effect<number, Unavailable>>> = {
  north: succeedAfter(80, 3),
  south: Effect.andThen(Effect.sleep(30), Effect.fail(new Unavailable())),
  east: succeedAfter(60, 2),
  west: succeedAfter(500, 1)
}

/** The example of the documentation. */
const purchase = () => {
  let tries = 0
  const pay = Effect.suspend(() =>
    tries++ === 0 ? Effect.andThen(Effect.sleep(20), Effect.fail(new Unavailable())) : Effect.sleep(100)
  )
  return Purchase.implement({
    Compare: Purchase.forEach(
      "Compare",
      ({ payload }) => payload,
      ({ item }) => prices[item]!,
      { name: ({ item }) => item }
    ).join(Join.atLeast(2), ({ results, to }) => to.Pay(Math.min(...results.successes.map(({ value }) => value)))),
    Pay: Purchase.task("Pay", ({ payload, to }) => Effect.as(pay, to.Bought(payload))).retry({
      schedule: Schedule.spaced("100 millis"),
      times: 2
    })
  })
}

describe("timelines from a run handle's events", () => {
  effectIt.effect("the timeline in the documentation matches the one generated from a real run", () =>
    Effect.gen(function* () {
      const { events } = yield* purchase().fork(["north", "south", "east", "west"], { id: "p-1", events: true })
      yield* TestClock.adjust("1 second")
      const documentation = readFileSync(new URL("../../../docs/reference/diagrams.md", import.meta.url), "utf8")
      const [, shown] = /^```text\n(.*?)\n```$/ms.exec(documentation)!
      expect(Timeline.text(yield* Stream.runCollect(events))).toBe(shown)
    })
  )

  effectIt.effect("the timeline and diagram show which branches were retried or recovered by their own policies", () =>
    Effect.gen(function* () {
      const ask = inTurn(Effect.never, succeedAfter(10, 1))
      const Compare = Purchase.split("Compare", { north: () => ask, south: () => prices.south! })
        .policy({
          north: (branch) => branch.timeout(20).retry({ times: 2 }),
          south: (branch) => branch.retry({ times: 1 }).catch(() => 9)
        })
        .join(Join.all, ({ results, to }) => to.Pay(results.north))
      const workflow = Purchase.implement({ Compare, Pay: ({ payload, to }) => to.Bought(payload) })
      const { events } = yield* workflow.fork([], { id: "p-1", events: true })
      yield* TestClock.adjust("1 second")
      const told = yield* Stream.runCollect(events)
      const notes = new Map(readTimeline(Timeline.svg(told)).lanes.map(({ label, notes }) => [label, notes]))
      expect(notes.get("north")).toBe("2 attempts")
      expect(notes.get("south")).toBe("recovered: Unavailable, 2 attempts")
      expect(Diagram.mermaid(workflow, { run: told })).toContain("north, south retried<br/>south recovered")
    })
  )

  effectIt.effect("the timeline leaves the lanes of an unfinished run and its current state open", () =>
    Effect.gen(function* () {
      const { events } = yield* purchase().fork(["north", "south", "east", "west"], { id: "p-1", events: true })
      yield* TestClock.adjust("150 millis")
      const past = yield* Stream.runCollect(Stream.takeUntil(events, ({ _tag }) => _tag === "AttemptFailed"))
      const { lanes } = readTimeline(Timeline.svg(past))
      expect(lanes.filter(({ isOpen }) => isOpen).map(({ label }) => label)).toEqual(["Purchase p-1", "Pay"])
    })
  )

  effectIt.effect("the timeline says that the oldest events are missing if the handle has dropped them", () =>
    Effect.gen(function* () {
      class Loop extends Workflow.define("Loop")
        .state("Turn", Schema.Number, ["Turn", "Done"])
        .exit("Done", Schema.Void)
        .start("Turn") {}
      const loop = Loop.implement({
        Turn: ({ payload, to }) => Effect.as(Effect.sleep(1), payload > 0 ? to.Turn(payload - 1) : to.Done())
      })
      const { events } = yield* loop.fork(999, { id: "l-1", events: true })
      yield* TestClock.adjust("10 seconds")
      const text = Timeline.text(yield* Stream.runCollect(events))
      expect(text).toMatch(/Loop l-1 .* 1 s {2}Done, oldest events missing/)
      expect(text).toMatch(/… \d+ steps .* \d+ ms {2}\d+ Turn/)
    })
  )
})

describe("random workflows", () => {
  /** Executes a random workflow and returns its events. */
  const collectEvents = async (random: typeof scenario extends fc.Arbitrary<infer A> ? A : never) => {
    const events: Array<RunEvent> = []
    const watching = Observer.layer((event) => Effect.sync(() => events.push(event)))
    await Effect.runPromise(observe(random).pipe(Effect.provide(watching), Effect.provide(patientClock)))
    return events
  }

  const withChildRuns = (run: RecordedRun): ReadonlyArray<RecordedRun> => [
    run,
    ...childRunsOf(run).flatMap(withChildRuns)
  ]

  /**
   * Compares the history of all runs with one id against their events. A retried child call counts as another run with
   * the same id.
   */
  const compare = (runs: ReadonlyArray<RecordedRun>, events: ReadonlyArray<RunEvent>) => {
    const visits = runs.flatMap(visitsOf)
    const attempts = visits.flatMap((visit) => visit.attempts)
    const branches = attempts.flatMap((attempt) => [...attempt.branches.values()])
    const undoings = runs.flatMap(({ steps }) => steps.filter(({ kind }) => kind === "undoing"))
    const all = <T extends RunEvent["_tag"]>(tag: T) =>
      events.filter((event): event is Extract<RunEvent, { _tag: T }> => event._tag === tag)
    expect(visits.map(({ state, start }) => [state, start])).toEqual(
      all("StateEntered").map(({ state, time }) => [state, time])
    )
    expect(visits.flatMap(({ target }) => target ?? [])).toEqual(all("TransitionTaken").map(({ target }) => target))
    expect(attempts.map(({ number, start }) => [number, start])).toEqual(
      all("AttemptStarted").map(({ attempt, time }) => [attempt, time])
    )
    expect(branches.map(({ name, start }) => [name, start])).toEqual(
      all("BranchStarted").map(({ branch, time }) => [branch, time])
    )
    const ending = (ending: string) => branches.filter((branch) => branch.ending === ending).length
    expect(ending("succeeded")).toBe(all("BranchSucceeded").length)
    expect(ending("failed")).toBe(all("BranchFailed").length)
    expect(ending("interrupted")).toBe(all("BranchInterrupted").length)
    expect(undoings.map(({ state, start }) => [state, start])).toEqual(
      all("Compensating").map(({ state, time }) => [state, time])
    )
    expect(visits.flatMap(({ waits }) => waits).length).toBe(all("Waiting").length + all("Retried").length)
    // When the run has ended, so has everything in it.
    const finished = all("RunFinished")
    expect(runs.map(({ end, place }) => [end, place])).toEqual(finished.map(({ state, time }) => [time, state]))
    const parts = [...visits, ...attempts, ...branches, ...undoings, ...visits.flatMap(({ waits }) => waits)]
    expect(parts.filter(({ end }) => end === undefined)).toEqual([])
    expect(parts.filter(({ end = 0, start }) => end < start)).toEqual([])
    if (finished.every(({ exit }) => Exit.isSuccess(exit)))
      expect(visits.filter(({ ending }) => ending !== "succeeded")).toEqual([])
  }

  // The comparison covers steps, attempts, branches and compensations.
  it("`readHistory` builds a history that agrees with the events emitted during the run", async () => {
    await fc.assert(
      fc.property(scenario, async (random) => {
        const told = await collectEvents(random)
        const runs = Array.groupBy(readHistory(told).runs.flatMap(withChildRuns), runKeyOf)
        const events = Array.groupBy(told, runKeyOf)
        expect(new Set(Object.keys(runs))).toEqual(new Set(Object.keys(events)))
        for (const [key, runEvents] of Object.entries(events)) compare(runs[key]!, runEvents)
      }),
      { numRuns: 100 }
    )
  })

  it("the SVG and text timelines keep a valid layout at any point during a run", async () => {
    await fc.assert(
      fc.property(scenario, fc.nat(100), async (random, percentage) => {
        const events = await collectEvents(random)
        const known = events.slice(0, Math.ceil((events.length * percentage) / 100))
        const timeline = readTimeline(Timeline.svg(known))
        expect(timeline.overlaps).toEqual([])
        const lines = Timeline.text(known).split("\n")
        expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(100)
      }),
      { numRuns: 50 }
    )
  })
})
