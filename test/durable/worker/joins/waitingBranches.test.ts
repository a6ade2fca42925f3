/** Branches that wait for signals leave memory only if a later worker can continue them, and then decide the same. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema, Stream } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler } from "sluice/types"
import { abruptly, boot, play } from "../../../support/business.ts"

class Ballot extends Workflow.durable("Ballot", { timeout: Infinity })
  .failure(Schema.Unknown)
  .signal("Vote", Schema.String)
  .state("Ask", Schema.Void, ["Done"])
  .exit("Done", Schema.String)
  .start("Ask") {}

type Ask = Handler<typeof Ballot, "Ask", "Done", unknown, never>
type Context = Pick<Workflow.Context<typeof Ballot, "Ask">, "to">

const client = Effect.provide(Durable.client(Ballot))
const worker = (Ask: Ask) => boot(Durable.layer(Ballot.implement({ Ask }), abruptly))
const start = client(Durable.start(Ballot, undefined, { id: "b" }))
const vote = (payload: string) => client(Durable.signal(Ballot, "b", { signal: "Vote", payload }))
const later = client(Effect.delay(Durable.get(Ballot, "b"), "1 minute"))

const voters = (items: () => Iterable<string> | Stream.Stream<string> = () => ["a", "b"], concurrency = 2) =>
  Ballot.forEach(
    "Ask",
    items,
    Workflow.signal("Vote", ({ item, signal }) => item === signal),
    { concurrency, name: ({ index, item }) => `${item} ${index}` }
  )
const withWork = Ballot.split("Ask", { vote: Workflow.signal("Vote", ({ signal }) => signal === "a"), work: () => 1 })
const done = ({ to }: Context) => to.Done("")
const counted = ({ results, to }: Context & { readonly results: { successes: ReadonlyArray<{ value: string }> } }) =>
  to.Done(results.successes.map(({ value }) => value).join(""))

it.live.each<[string, Ask, boolean]>([
  ["its items only wait", voters().join(Join.all, done), true],
  ["it has many items", voters(() => [..."ab".padEnd(60, "c")], 60).join(Join.all, done), true],
  ["its other branch has a stored result", withWork.journal({ work: Schema.Int }).join(Join.all, done), true],
  ["its other branch has no stored result", withWork.join(Join.all, done), false],
  [
    "its items have a timeout",
    voters()
      .policy((item) => item.timeout("1 day"))
      .join(Join.all, done),
    false
  ],
  [
    "its branch has a timeout",
    withWork
      .policy({ vote: (vote) => vote.timeout("1 day") })
      .journal({ work: Schema.Int })
      .join(Join.all, done),
    false
  ],
  ["a signal is kept for an item that has no slot", voters(undefined, 1).join(Join.all, done), false],
  [
    "its stream may produce more items",
    voters(() => Stream.concat(Stream.make("a"), Stream.never)).join(Join.all, done),
    false
  ]
])("a waiting join leaves memory only if nothing would be lost (%s)", ([, Ask, isParked]) =>
  play(function* ({ memory }) {
    yield* Effect.andThen(worker(Ask), start)
    yield* Effect.delay(vote("b"), 1000)
    yield* later
    const [run] = memory.runs.values()
    expect(run!.holder === undefined).toBe(isParked)
  })
)

describe("a `within` deadline that passes while no worker runs", () => {
  const expectCounted = (
    items: () => Iterable<string> | Stream.Stream<string>,
    lateVotes: ReadonlyArray<string>,
    stopMillis = 2000
  ) =>
    play(function* () {
      const Ask = voters(items, 3).join(Join.allSettled({ within: "10 seconds" }), counted)
      const stop = yield* Effect.tap(worker(Ask), start)
      yield* Effect.delay(stop, stopMillis)
      yield* vote("b")
      yield* Effect.delay(Effect.forEach(lateVotes, vote), "20 seconds")
      yield* worker(Ask)
      expect(yield* later).toMatchObject({ status: "done", payload: "b" })
    })

  it.live("counts the votes that were sent in time, and no others", () => expectCounted(() => ["a", "b", "c"], ["a"]))

  it.live.each([
    ["after", 2000],
    ["before", 70]
  ] as const)(
    "waits for a stream's voter whose vote was in time, if the worker stopped %s the stream's end",
    ([, millis]) =>
      expectCounted(
        () => Stream.mapEffect(Stream.make("a", "b"), (voter) => Effect.as(Effect.sleep(50), voter)),
        [],
        millis
      )
  )
})

it.live("an operator can skip a signal for which a branch's filter has thrown", () =>
  play(function* () {
    const Ask = Ballot.split("Ask", { vote: Workflow.signal("Vote", ({ signal }) => JSON.parse(signal) === 1) }).join(
      Join.all,
      ({ results, to }) => to.Done(results.vote)
    )
    yield* boot(Durable.layer(Ballot.implement({ Ask })))
    yield* Effect.all([start, vote("{"), vote("1")])
    expect(yield* later).toMatchObject({ status: "blocked" })
    yield* client(Durable.retry(Ballot, "b", { skipSignal: true }))
    expect(yield* later).toMatchObject({ status: "done", payload: "1" })
  })
)
