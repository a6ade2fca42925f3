/**
 * A signal for a state's branches ends in exactly one place: with a branch, with a later state, or dropped with a warning.
 * A vote such as "a1" is addressed to the voter "a". In a schedule, "10 a1" sends that vote after 10 ms.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema, Stream } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Observer from "sluice/observer"
import type { Task } from "sluice/types"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"
import { untyped } from "../../../support/loose.ts"
import { say, storyOf } from "../../../support/story.ts"

const declareBallot = (isDurable: boolean) =>
  declare("Ballot", isDurable)
    .signal("Vote", Schema.String)
    .signal("Veto", Schema.String)
    .signal("Hint", Schema.String, { early: "drop" })
    .signal("Turn", Schema.String, { early: "drop" })
    .signal("Ping", Schema.String)
    .state("Ask", Schema.Void, ["Tidy"])
    .state("Tidy", Schema.Void, ["Done"])
    .exit("Done")
    .start("Ask")

type Ballot = ReturnType<typeof declareBallot>
type Ask = Task<Ballot, "Ask", "Tidy", unknown, never, unknown>
type Context = Pick<Workflow.Context<Ballot, "Ask">, "to">
type Name = "Vote" | "Veto" | "Hint" | "Turn" | "Ping"

const tidying = (Ballot: Ballot) =>
  Ballot.wait("Tidy", {
    Vote: ({ signal, stay }) => Effect.as(say(`left ${signal}`), stay()),
    Veto: ({ signal, stay }) => Effect.as(say(`left ${signal}`), stay())
  }).after(1, ({ to }) => to.Done())

const sending = (schedule: string, send: (name: Name, payload: string) => Effect.Effect<unknown, unknown>) =>
  Effect.forEach(schedule.split(", "), (entry) => {
    const [millis, vote, name = "Vote"] = entry.split(" ")
    return Effect.forkScoped(Effect.delay(send(name as Name, vote!), Number(millis)))
  })

const [InMemory, InJournal] = [declareBallot(false), declareBallot(true)]

const playBallot = Effect.fnUntraced(function* (Ballot: Ballot, Ask: Ask, schedule: string) {
  const ballot = Ballot.implement({ Ask, Tidy: tidying(Ballot) })
  const context = yield* Layer.build(
    Ballot === InMemory ? inMemoryLayer(ballot) : Layer.provide(Durable.layer(ballot), MemoryJournal.layer)
  )
  yield* sending(schedule, (name, vote) => Effect.provide(Ballot.signal("b", name, vote), context))
  return yield* Effect.provide(Ballot.run(undefined, { id: "b" }), context)
})

const ab = () => ["a", "b"]
/** Finds each voter after the given delay. */
const found = (delays: Readonly<Record<string, number>>) => () =>
  Stream.mapEffect(Stream.fromIterable(Object.entries(delays)), ([voter, millis]) =>
    Effect.as(Effect.sleep(millis), voter)
  )
const joined = (votes: ReadonlyArray<string>, { to }: Context) =>
  Effect.as(say(`joined ${votes.join(" ")}`.trim()), to.Tidy())
const all = (context: Context & { readonly results: ReadonlyArray<string> }) => joined(context.results, context)
const counted = (context: Context & { readonly results: { readonly successes: ReadonlyArray<{ value: string }> } }) =>
  joined(
    context.results.successes.map(({ value }) => value),
    context
  )
const both = (context: Context & { readonly results: Readonly<Record<string, string>> }) =>
  joined(Object.values(context.results), context)
const pinged = (Ask: Ask): Ask => Ask.on({ Ping: ({ stay }) => Effect.as(say("ping"), stay()) })
const delayed =
  (voter: string, millis: number) =>
  (work: Effect.Effect<string, never>, { item }: { item: string }) =>
    item === voter ? Effect.delay(work, millis) : work

/** The handlers of `Ask` that several tests share. */
const asking = (Ballot: Ballot) => {
  const voters = (
    items: () => Iterable<string> | Stream.Stream<string>,
    concurrency: number | "unbounded" = "unbounded"
  ) =>
    Ballot.forEach(
      "Ask",
      items,
      Workflow.signal("Vote", ({ item, signal }) => signal.includes(item)),
      { concurrency }
    )
  const together = voters(ab).join(Join.all, all)
  const oneByOne = voters(ab, 1).join(Join.all, all)
  const lateB = voters(ab).policy((voter) => voter.guard(delayed("b", 50) as never))
  /** Each voter listens from 0 to 20, from 50 to 70, and so on. */
  const impatient = voters(ab).policy((voter) => voter.timeout(20).retry({ times: 5, delay: 30, maxDelay: 30 }))
  const twoNames = (name: "Veto" | "Hint") =>
    Ballot.split("Ask", {
      vote: Workflow.signal("Vote"),
      other: Workflow.signal(name, ({ signal }) => signal !== "x")
    }).join(Join.all, both)

  const inTurn = Ballot.split("Ask", { vote: Workflow.signal("Vote"), turn: Workflow.signal("Turn") })
  return { impatient, inTurn, lateB, oneByOne, together, twoNames, voters }
}

const unaccepted = "warning signals-left-over"

type Row = readonly [rule: string, Ask: Ask, schedule: string, story: string]

const rowsOf = (
  Ballot: Ballot,
  { impatient, inTurn, lateB, oneByOne, together, twoNames, voters } = asking(Ballot)
): ReadonlyArray<Row> => [
  [
    "a signal goes to the first branch that accepts it, and to no other",
    together,
    "10 ab1, 20 ab2",
    "20 joined ab1 ab2"
  ],
  [
    "a signal that no branch accepts is dropped",
    together,
    "10 x, 20 a1, 30 a2, 40 b1",
    `10 ${unaccepted}, 30 ${unaccepted}, 40 joined a1 b1`
  ],
  ["a signal is kept for a branch that waits for a slot", oneByOne, "10 b1, 20 a1", "20 joined a1 b1"],
  [
    "a late branch takes the oldest kept signal, and leaves the others",
    oneByOne,
    "10 b1, 11 b2, 12 b3, 20 a1",
    "20 joined a1 b1, 20 left b2, 20 left b3"
  ],
  [
    "a kept signal is dropped once the last branch has refused it",
    oneByOne,
    "10 x, 20 a1, 30 b1",
    `20 ${unaccepted}, 30 joined a1 b1`
  ],
  [
    "a kept signal is given to one branch only",
    voters(() => ["a", "b", "c", "d"], 1).join(Join.all, all),
    "10 bc1, 11 d1, 20 a1, 30 c2",
    "30 joined a1 bc1 c2 d1"
  ],
  [
    "kept signals go to the next state in order if their branches never start",
    voters(() => ["a", "b", "c"], 1).join(Join.atLeast(1), counted),
    "10 c1, 11 b1, 12 x, 20 a1",
    "20 joined a1, 20 left c1, 20 left b1, 20 left x"
  ],
  ["a signal is kept for a branch that a guard delays", lateB.join(Join.all, all), "10 b1, 20 a1", "50 joined a1 b1"],
  [
    "a signal is dropped once a delayed branch has refused it",
    lateB.join(Join.all, all),
    "10 x, 60 a1, 70 b1",
    `50 ${unaccepted}, 70 joined a1 b1`
  ],
  [
    "a signal is dropped once the delayed branch for which it was kept has failed",
    lateB.policy((voter) => voter.timeout(({ item }) => (item === "b" ? 30 : 500))).join(Join.allSettled, counted),
    "10 b1, 60 a1",
    `30 ${unaccepted}, 60 joined a1`
  ],
  [
    "a signal is kept for a branch between two attempts",
    impatient.join(Join.all, all),
    "30 b1, 31 a1",
    "50 joined a1 b1"
  ],
  [
    "a branch between two attempts keeps only what it would accept",
    voters(ab)
      .policy((voter) => voter.timeout(({ item }) => (item === "b" ? 20 : 500)).retry({ times: 1, delay: 30 }))
      .join(Join.all, all),
    "30 x, 31 b1, 60 a1",
    `30 ${unaccepted}, 60 joined a1 b1`
  ],
  [
    "a branch between two attempts keeps no signal of another name",
    Ballot.split("Ask", {
      vote: Workflow.signal("Vote"),
      veto: Workflow.signal("Veto", ({ signal }) => signal !== "x")
    })
      .policy({ vote: (vote) => vote.timeout(20).retry({ times: 1, delay: 30 }) })
      .join(Join.all, both),
    "30 x Veto, 40 no Veto, 60 yes",
    `30 ${unaccepted}, 60 joined yes no`
  ],
  [
    "a late branch takes no kept signal of another name",
    Ballot.split(
      "Ask",
      {
        first: Workflow.signal("Vote", ({ signal }) => signal === "a1"),
        veto: Workflow.signal("Veto"),
        last: Workflow.signal("Vote")
      },
      { concurrency: 1 }
    ).join(Join.all, both),
    "10 b1, 20 a1, 30 no Veto",
    "30 joined a1 no b1"
  ],
  [
    "a branch keeps its signal when the state is retried",
    together.timeout(20).retry({ times: 1, delay: 0 }),
    "10 a1, 30 b1",
    "30 joined a1 b1"
  ],
  [
    "a signal for which no branch waits any more goes to the next state",
    twoNames("Veto"),
    "10 v1, 20 v2, 30 no Veto",
    "30 joined v1 no, 30 left v2"
  ],
  [
    "a signal for which no branch waits any more holds up no other handler",
    pinged(twoNames("Veto")),
    "10 v1, 20 v2, 25 p Ping, 30 no Veto",
    "25 ping, 30 joined v1 no, 30 left v2"
  ],
  [
    "a signal that may be dropped is dropped without a warning",
    twoNames("Hint"),
    "10 x Hint, 20 v1, 30 h Hint",
    "30 joined v1 h"
  ],
  [
    "a `drop` signal is kept for an item that a stream has yet to produce",
    Ballot.forEach("Ask", found({ a: 50 }), Workflow.signal("Turn")).join(Join.all, all),
    "10 t Turn",
    "50 joined t"
  ],
  [
    "signals that queued up behind a handler reach their branches only until the join has decided",
    voters(() => [..."abc"])
      .join(Join.atLeast(2), counted)
      .on({ Ping: ({ stay }) => Effect.as(Effect.sleep(50), stay()) }),
    "10 p Ping, 20 x, 21 y, 22 c1, 23 a1, 24 b1",
    `60 ${unaccepted}, 60 ${unaccepted}, 60 joined a1 c1, 60 left b1`
  ],
  [
    "a `drop` signal is kept for a branch that a guard delays",
    inTurn.policy({ turn: (turn) => turn.guard((work) => Effect.delay(work, 50)) }).join(Join.all, both),
    "10 t Turn, 20 v1",
    "50 joined v1 t"
  ],
  [
    "a signal is kept for an item that a stream has yet to produce",
    voters(found({ a: 20, b: 20, c: 200 })).join(Join.all, all),
    "5 c1, 6 b1, 7 a1",
    "240 joined a1 b1 c1"
  ],
  [
    "a signal without a branch holds up later ones while a stream produces its first batch",
    pinged(voters(found({ a: 500, b: 50 })).join(Join.all, all)),
    "5 b1, 6 p Ping, 520 a1",
    "550 ping, 550 joined a1 b1"
  ],
  [
    "a signal without a branch holds up later ones for at most 100 ms after the first item",
    pinged(voters(found({ a: 500, b: 300 })).join(Join.all, all)),
    "5 b1, 6 p Ping, 700 a1",
    "600 ping, 800 joined a1 b1"
  ],
  [
    "a signal without a branch holds up later ones for at most a minute before the first item",
    pinged(voters(found({ a: 70_000 })).join(Join.all, all)),
    "5 a1, 6 p Ping",
    "60000 ping, 70000 joined a1"
  ],
  ["a kept signal holds up no other handler", pinged(oneByOne), "10 b1, 15 p Ping, 20 a1", "15 ping, 20 joined a1 b1"],
  [
    "a signal that a branch has taken holds up no other handler",
    pinged(together),
    "10 b1, 15 p Ping, 20 a1",
    "15 ping, 20 joined a1 b1"
  ],
  [
    "no handler starts between the deciding signal and the end of the join function",
    pinged(voters(ab).join(Join.atLeast(1), (context) => Effect.delay(counted(context), 10))),
    "10 b1, 15 p Ping, 16 a1",
    "20 joined b1, 20 left a1, 21 warning signals-left-over"
  ],
  [
    "`within` counts the signals before it, and leaves later ones",
    voters(ab).join(Join.allSettled({ within: 30 }), (context) => Effect.delay(counted(context), 10)),
    "10 b1, 35 a1",
    "40 joined b1, 40 left a1"
  ],
  [
    "`within` counts a signal that was sent in time but queued behind a slow handler",
    voters(ab)
      .join(Join.allSettled({ within: 30 }), counted)
      .on({ Ping: ({ stay }) => Effect.as(Effect.sleep(50), stay()) }),
    "10 p Ping, 20 a1, 40 b1",
    "60 joined a1, 60 left b1"
  ],
  [
    "`within` ends the join before a handler that was signalled later",
    voters(ab)
      .join(Join.allSettled({ within: 30 }), counted)
      .on({ Ping: ({ signal, stay }) => Effect.as(Effect.andThen(Effect.sleep(50), say(signal)), stay()) }),
    "10 p1 Ping, 40 p2 Ping",
    "60 p1, 60 joined, 61 warning signals-left-over"
  ],
  [
    "`within` ends the wait for a stream's first item, even behind a signal without a branch",
    voters(found({ a: 500 })).join(Join.allSettled({ within: 30 }), counted),
    "10 a1",
    "30 joined, 30 left a1"
  ],
  [
    "a branch that waits for a signal has sent no request, so it loses without a grace period",
    Ballot.split("Ask", { vote: Workflow.signal("Vote"), veto: Workflow.signal("Veto") })
      .undo({ veto: () => say("undo") }, { grace: 500 })
      .join(Join.atLeast(1), counted),
    "10 v1",
    "10 undo, 10 joined v1"
  ],
  [
    "an infinite `within` never ends the join",
    voters(ab).join(Join.allSettled({ within: "Infinity" }), counted),
    "10 a1, 900 b1",
    "900 joined a1 b1"
  ],
  [
    "a filter may keep its context, which has the item, its index and the signal",
    Ballot.forEach(
      "Ask",
      ab,
      Workflow.signal("Vote", (context) => context.signal === `${context.item}${context.index}`)
    ).join(Join.all, all),
    "10 b1, 20 a1, 30 a0",
    `20 ${unaccepted}, 30 joined a0 b1`
  ]
]

describe.each([
  ["in memory", InMemory],
  ["in a journal", InJournal]
])("signals for branches %s", (_, Ballot) => {
  it.live.each(rowsOf(Ballot))("%s", ([, Ask, schedule, story]) =>
    Effect.map(storyOf(playBallot(Ballot, Ask, schedule)), (told) =>
      expect(told.replace(/, \d+ Done$/, "")).toBe(story)
    )
  )
})

describe("a guard's second attempt, while the first is in its join function", () => {
  const hedged = (within?: number) =>
    InMemory.forEach(
      "Ask",
      ({ attempt }) => (attempt === 1 ? ["a"] : ["b"]),
      Workflow.signal("Vote", ({ item, signal }) => signal.includes(item))
    )
      .join(Join.allSettled({ within }), (context) => (context.attempt === 1 ? Effect.never : counted(context)))
      .guard((work) => Effect.race(work, Effect.delay(work, 50)))

  it.live.each([
    ["a signal", hedged(), "10 a1, 60 b1"],
    ["its deadline", hedged(30), "60 b1"]
  ] as const)("receives signals if %s has decided the first", ([, Ask, schedule]) =>
    Effect.map(storyOf(playBallot(InMemory, Ask, schedule)), (story) => expect(story).toContain("60 joined b1"))
  )
})

describe("an observer is told that the run waits", () => {
  const { lateB, together, twoNames, voters } = asking(InMemory)
  const waitsOf = (Ask: Ask, schedule: string) =>
    Effect.gen(function* () {
      const waits: Array<string> = []
      const observer = Observer.layer((event) => {
        if (event._tag === "Waiting" && event.for === "signal" && event.state === "Ask")
          waits.push(`${event.time - 1} ${event.signals?.join(" ")}`)
      })
      yield* storyOf(Effect.provide(playBallot(InMemory, Ask, schedule), observer))
      return [...new Set(waits)].join(", ")
    })

  it.live.each<Row>([
    ["after each signal that does not decide the join", together, "10 a1, 200 x, 300 b1", "0 Vote, 10 Vote, 200 Vote"],
    ["for the signals that its branches still need", twoNames("Veto"), "10 v1, 20 no Veto", "0 Vote Veto, 10 Veto"],
    [
      "once its stream has ended",
      voters(found({ a: 20, b: 20 })).join(Join.all, all),
      "50 a1, 60 b1",
      "40 Vote, 50 Vote"
    ],
    ["once no branch is delayed", lateB.join(Join.all, all), "10 a1, 60 b1", ""],
    [
      "only when no signal is queued for its branches",
      together.on({ Ping: ({ stay }) => Effect.as(Effect.sleep(50), stay()) }),
      "10 p Ping, 20 a1, 70 b1",
      "0 Vote, 60 Vote"
    ]
  ])("%s", ([, Ask, schedule, waits]) => Effect.map(waitsOf(Ask, schedule), (told) => expect(told).toBe(waits)))
})

describe("the cost of signals for branches", () => {
  it.live("a kept signal is offered to each branch that starts, and to the waiting ones again only at the end", () =>
    Effect.gen(function* () {
      const offers: Array<string> = []
      const accepts = (item: string, signal: string) => {
        if (signal === "x") offers.push(item)
        return signal === item
      }
      const Ask = InMemory.forEach(
        "Ask",
        () => [..."abcde"],
        Workflow.signal("Vote", ({ item, signal }) => accepts(item, signal)),
        { concurrency: 2 }
      ).join(Join.all, all)
      yield* storyOf(playBallot(InMemory, Ask, "5 x, 10 b, 20 c, 30 d, 40 e, 50 a"))
      expect(offers.join("")).toBe("abcdeae")
    })
  )

  it.live("an item that gets no signal is never serialized", () =>
    Effect.gen(function* () {
      const items = () => untyped<Array<{}>>([{ toJSON: () => "a" }, { toJSON: () => expect.unreachable() }])
      const Ask = InMemory.forEach("Ask", items, Workflow.signal("Vote")).join(Join.atLeast(1), counted)
      expect(yield* storyOf(playBallot(InMemory, Ask, "10 a1"))).toBe("10 joined a1, 11 Done")
    })
  )

  it.live("thousands of queued signals reach their branches without overflowing the stack", () =>
    Effect.gen(function* () {
      const votes = Array.from({ length: 2000 }, (_, index) => `v${index}`)
      const Ask = InMemory.forEach("Ask", () => votes, Workflow.signal("Vote"))
        .join(Join.all, all)
        .guard((work) => Effect.delay(work, 10))
      const schedule = votes.map((vote) => `5 ${vote}`).join(", ")
      const story = yield* storyOf(playBallot(InMemory, Ask, schedule))
      expect(story).toBe(`10 joined ${votes.join(" ")}, 11 Done`)
    })
  )
})
