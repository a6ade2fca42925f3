/**
 * A retry brings a run back to a state with another payload, or a migration moves it there. The state gets new keys only
 * if none of its earlier work may be in effect. Otherwise the run is blocked before it pays.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, playWith } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"

const defineRoom = (name: "Room") =>
  Workflow.define(name)
    .failure(Schema.Unknown)
    .state("Pay", Schema.String, ["Hold"])
    .state("Hold", Schema.Void, ["Done"])
    .exit("Done")
    .start("Pay")

const [Room, RoomInMemory] = [defineRoom("Room"), defineRoom(untyped<"Room">("RoomInMemory"))]

const defineTrip = (version: number) =>
  Workflow.define("Trip", { version: untyped<1>(version) })
    .failure(Schema.Unknown)
    .signal("Go")
    .state("Quote", Schema.Void, ["Book"])
    .state("Book", Schema.Int, ["Confirm"])
    .state("Confirm", Schema.Void, ["Done"])
    .exit("Done")
    .start("Quote")

const [Trip, TripV2] = [defineTrip(1), defineTrip(2)]
const playTrip = playWith(Layer.merge(Durable.client(Trip), Durable.client(Room)))

type Booking = Workflow.Context<typeof Trip, "Book">
type Form = (bank: Bank, Definition: typeof Trip) => unknown

const confirm = ({ to }: Pick<Booking, "to">) => to.Confirm()
const payOf = (bank: Bank) => (context: Pick<Booking, "payload" | "run" | "to">) =>
  Effect.as(bank.pay(`a${context.payload}`, context.run), confirm(context))

const items = (bank: Bank, Definition: typeof Trip) =>
  Definition.forEach(
    "Book",
    ({ payload }) => [`a${payload}`, `b${payload}`],
    ({ item, run }) => bank.pay(item, run),
    { concurrency: 1 }
  ).journal(Schema.String)

const branch = (bank: Bank, Definition: typeof Trip) =>
  Definition.split("Book", { a: ({ payload, run }) => bank.pay(`a${payload}`, run) }).journal({ a: Schema.String })

const call = (Child: typeof Room, Definition: typeof Trip) =>
  Definition.task(
    "Book",
    Workflow.call(Child, ({ payload }) => `a${payload}`, { Done: confirm })
  )

const calls = (Child: typeof Room, Definition: typeof Trip) =>
  Definition.forEach(
    "Book",
    ({ payload }) => [`a${payload}`],
    Workflow.call(Child, ({ item }) => item)
  ).join(Join.all, confirm)

const slowly = { times: 1, delay: 20_000, maxDelay: 20_000 }

/** Each call has another input, and only `attempt` tells the engine that this is intended. */
const nextCard = (Child: typeof Room, Definition: typeof Trip, bank: Bank, readsAttempt: boolean) =>
  Definition.task(
    "Book",
    Workflow.call(Child, (context) => `a${readsAttempt ? context.attempt : bank.calls.length + 1}`, { Done: confirm })
  ).retry(slowly)

const forms = {
  "a task": (bank, D) => D.task("Book", payOf(bank)),
  "a signal's handler": (bank, D) => D.wait("Book", { Go: payOf(bank) }),
  "a timer's handler": (bank, D) => D.task("Book", (c) => Effect.as(Effect.never, confirm(c))).after(500, payOf(bank)),
  "a branch": (bank, D) => branch(bank, D).join(Join.all, confirm),
  "a branch with an undo": (bank, D) => branch(bank, D).undo({ a: bank.refund }).join(Join.all, confirm),
  items: (bank, D) => items(bank, D).join(Join.all, confirm),
  "items with an undo": (bank, D) => items(bank, D).undo(bank.refund).join(Join.all, confirm),
  "items with a compensation": (bank, D) => items(bank, D).compensate(bank.refund).join(Join.all, confirm),
  "a durable child": (_, D) => call(Room, D),
  "a tolerated child": (_, D) =>
    D.split("Book", { room: Workflow.call(Room, ({ payload }) => `a${payload}`) }).join(Join.allSettled, confirm),
  "an in-memory child": (_, D) => call(RoomInMemory, D),
  "durable children": (_, D) => calls(Room, D),
  "in-memory children": (_, D) => calls(RoomInMemory, D),
  "an in-memory child with an undo": (_, D) => call(RoomInMemory, D).undo(() => Effect.void),
  "a durable child with an undo": (_, D) => call(Room, D).undo(() => Effect.void),
  "a retried durable child": (_, D) => call(Room, D).retry(slowly),
  "a retried in-memory child": (_, D) => call(RoomInMemory, D).retry(slowly),
  "a durable child for each attempt": (bank, D) => nextCard(Room, D, bank, true),
  "an in-memory child for each attempt": (bank, D) => nextCard(RoomInMemory, D, bank, true),
  "an in-memory child with a new input": (bank, D) => nextCard(RoomInMemory, D, bank, false)
} satisfies Record<string, Form>

interface Release {
  readonly form: keyof typeof forms
  readonly Definition?: typeof Trip
  readonly migrations?: ReadonlyArray<unknown>
  readonly holdMillis?: number
  /** How many quotes earlier processes have given. */
  readonly quotes?: number
}

/** The first quote is 1, and each later one is 2. */
const workersOf = (bank: Bank, { Definition = Trip, form, holdMillis = 0, migrations = [], quotes = 0 }: Release) => {
  const roomOf = (Child: typeof Room) =>
    Child.implement({
      Pay: ({ payload, run, to }) => Effect.as(bank.pay(payload, run), to.Hold()),
      Hold: ({ to }) => Effect.as(Effect.sleep(holdMillis), to.Done())
    })
  const trip = Definition.implement({
    Quote: Definition.task("Quote", ({ to }) => to.Book(Math.min(++quotes, 2))).compensate({ Book: () => Effect.void }),
    Book: untyped<typeof confirm>(forms[form](bank, Definition)),
    Confirm: ({ to }) => (bank.down.has("trip") ? Effect.fail("down") : Effect.succeed(to.Done()))
  })
  const rooms = Layer.merge(Durable.layer(roomOf(Room), abruptly), Workflow.layer(roomOf(RoomInMemory)))
  return Layer.provide(Durable.layer(trip, { ...abruptly, migrations: untyped<[]>(migrations) }), rooms)
}

const after = <A, E, R>(act: Effect.Effect<A, E, R>, bank: Bank) =>
  Effect.gen(function* () {
    yield* Effect.all([act, Effect.sleep(2000), Effect.ignore(Trip.signal("t", "Go")), Effect.sleep(4000)])
    const isChildBlocked = (yield* Durable.list(Room, { status: "blocked" })).length > 0
    return [isChildBlocked ? "child blocked" : (yield* Durable.get(Trip, "t")).status, ...bank.statement].join(" ")
  })

const [start, retry] = [Durable.start(Trip, undefined, { id: "t" }), Durable.retry(Trip, "t")]

// The bank books a key once, with the latest amount. So "+a2" alone means that the earlier key was kept.
it.live.each<[Release["form"], string, string]>([
  ["a task", "nowhere", "blocked +a1"],
  ["a task", "a1", "done +a2"],
  ["a signal's handler", "nowhere", "done +a1 +a2"],
  ["a timer's handler", "nowhere", "blocked +a1"],
  ["a timer's handler", "a1", "done +a2"],
  ["a branch", "nowhere", "blocked +a1"],
  ["a branch with an undo", "a1", "done +a1 -a1 +a2"],
  ["items", "b1", "blocked +a1 +b1"],
  ["items with an undo", "b1", "done +a1 +b1 -b1 -a1 +a2 +b2"],
  ["items with a compensation", "nowhere", "done +a1 +b1 -b1 -a1 +a2 +b2"],
  ["items with a compensation", "b1", "blocked +a1 +b1 -a1"],
  ["a durable child", "nowhere", "child blocked +a1"],
  ["an in-memory child", "nowhere", "blocked +a1"],
  ["in-memory children", "nowhere", "blocked +a1"],
  ["an in-memory child with an undo", "nowhere", "done +a1 +a2"]
])("a retry with a new price, after %s has lost an answer at %s, ends as: %s", ([form, losing, outcome]) =>
  playTrip(function* ({ bank }) {
    bank.losing.add(losing)
    bank.down.add("trip")
    yield* boot(workersOf(bank, { form }))
    expect(yield* after(start, bank)).toMatch(/^failed/)
    for (const accounts of [bank.losing, bank.down]) accounts.clear()
    expect(yield* after(retry, bank)).toBe(outcome)
    if (!outcome.startsWith("blocked")) return
    // Neither a second retry nor a fresh start may count as the operator's decision.
    expect(yield* after(retry, bank)).toBe(outcome)
    expect(yield* after(Effect.all([Durable.cancel(Trip, "t"), Effect.sleep(2000), retry]), bank)).toBe(outcome)
  })
)

it.live.each<[Release["form"], number, string]>([
  ["a branch", 1, "done +a1"],
  ["a branch", 2, "done +a1 +a2"],
  ["an in-memory child", 1, "done +a1"],
  ["an in-memory child", 2, "done +a1 +a2"]
])("an operator who unblocks %s with the price %i gets: %s", ([form, price, outcome]) =>
  playTrip(function* ({ bank }) {
    bank.down.add("trip")
    yield* Effect.andThen(boot(workersOf(bank, { form })), after(start, bank))
    bank.down.clear()
    expect(yield* after(retry, bank)).toBe("blocked +a1")
    expect(yield* after(Durable.retry(Trip, "t", { from: { Book: price } }), bank)).toBe(outcome)
  })
)

it.live("a retry with a new price is blocked if an operator has cancelled an earlier child", () =>
  playTrip(function* ({ bank }) {
    bank.down.add("trip")
    const tolerant = { form: "a tolerated child", holdMillis: 60_000 } as const
    yield* Effect.andThen(boot(workersOf(bank, tolerant)), after(start, bank))
    const [room] = yield* Durable.list(Room)
    expect(yield* after(Durable.cancel(Room, room!.id), bank)).toBe("failed +a1")
    expect(yield* after(retry, bank)).toBe("blocked +a1")
    expect((yield* Durable.get(Trip, "t")).reason).toContain(`'${room!.id}' was cancelled by an operator`)
    expect(yield* after(Effect.all([Durable.cancel(Trip, "t"), Effect.sleep(2000), retry]), bank)).toBe("blocked +a1")
  })
)

it.live.each<Release["form"]>(["a task", "items", "a durable child", "an in-memory child"])(
  "a migration that moves an interrupted run to %s blocks it before it pays",
  (form) =>
    playTrip(function* ({ bank }) {
      const first = Trip.implement({
        Quote: ({ run, to }) => Effect.as(Effect.andThen(bank.pay("deposit", run), Effect.never), to.Book(1)),
        Book: confirm,
        Confirm: ({ to }) => to.Done()
      })
      yield* Effect.scoped(Effect.andThen(boot(Durable.layer(first, abruptly)), after(start, bank)))
      const cases = { states: { Quote: () => ({ _tag: "Book", payload: 1 }) } }
      const migrations = [{ from: Trip.graph, to: TripV2.graph, cases }]
      expect(yield* after(boot(workersOf(bank, { form, Definition: TripV2, migrations })), bank)).toBe(
        "blocked +deposit"
      )
      expect((yield* Durable.get(Trip, "t")).reason).toContain("a migration has moved it to state 'Book'")
    })
)

it.live.each<[Release["form"], Release["form"], string]>([
  ["an in-memory child", "a durable child", "blocked +a1"],
  ["an in-memory child with an undo", "a durable child with an undo", "done +a1 +a2"],
  ["a task", "a durable child", "done +a1 +a2"]
])("a retry with a new price, after a deploy has replaced %s with %s, ends as: %s", ([before, form, outcome]) =>
  playTrip(function* ({ bank }) {
    bank.down.add("trip")
    yield* Effect.scoped(Effect.andThen(boot(workersOf(bank, { form: before })), after(start, bank)))
    bank.down.clear()
    yield* boot(workersOf(bank, { form, quotes: 1 }))
    expect(yield* after(retry, bank)).toBe(outcome)
    if (!outcome.startsWith("blocked")) return
    expect(yield* after(Effect.all([Durable.cancel(Trip, "t"), Effect.sleep(2000), retry]), bank)).toBe(outcome)
  })
)

// A new input normally means new work, such as another card. A migration only describes the same work differently.
it.live.each<[Release["form"], number, string]>([
  ["a retried durable child", 1, "done +a1"],
  ["a retried durable child", 2, "child blocked +a1"],
  ["a retried in-memory child", 1, "done +a1"],
  ["a retried in-memory child", 2, "blocked +a1"],
  ["a durable child for each attempt", 2, "done +a1 +a2"],
  ["an in-memory child for each attempt", 2, "done +a1 +a2"],
  ["an in-memory child with a new input", 1, "done +a1 +a2"]
])("after %s has lost an answer, a migration to the price %i before the next attempt ends as: %s", (row) =>
  playTrip(function* ({ bank }) {
    const [form, price, outcome] = row
    bank.losing.add("a1")
    yield* Effect.scoped(Effect.andThen(boot(workersOf(bank, { form })), after(start, bank)))
    bank.losing.clear()
    const cases = { states: { Book: () => ({ _tag: "Book", payload: price }) } }
    yield* boot(
      workersOf(bank, { form, Definition: TripV2, migrations: [{ from: Trip.graph, to: TripV2.graph, cases }] })
    )
    expect(yield* after(Effect.sleep(20_000), bank)).toBe(outcome)
  })
)
