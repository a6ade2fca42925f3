/**
 * A failure is stored before its catch starts, so that a restart neither repeats the failed work nor gives the catch
 * another key. The stored failure must stop counting when the work starts again, and is gone when the state ends.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { BranchContext } from "sluice/types"
import { abruptly, type Bank, boot, Down, everySecond, playWith, type World } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import { bootUntil } from "../decisions/mishaps.ts"
import { untilSecond } from "../stopping/family.ts"
import { counting, keepingAsides, rowsOf, Tally } from "./wrappedJournals.ts"

class Ticket extends Workflow.durable("Ticket", { timeout: Infinity })
  .failure(Down)
  .failure(CompensationFailed)
  .state("Charge", Schema.String, ["Issue"])
  .state("Issue", Schema.String, ["Issued"])
  .exit("Issued")
  .start("Charge") {}

class Party extends Workflow.durable("Party", { timeout: Infinity })
  .failure(Down)
  .failure(CompensationFailed)
  .store({ vouchers: Schema.Int }, { vouchers: 0 })
  .state("Book", Schema.Void, ["Done"])
  .exit("Done")
  .start("Book") {}

const playParty = playWith(Layer.merge(Durable.client(Party), Durable.client(Ticket)))

interface Catching extends Pick<BranchContext<typeof Party, "Book">, "run" | "store"> {
  readonly item: string
}

const done = ({ to }: Pick<Workflow.Context<typeof Party, "Book">, "to">) => to.Done()
const guests = () => ["a", "b"]

const tickets = Party.forEach(
  "Book",
  guests,
  Workflow.call(Ticket, ({ item }) => item)
)

const seats = (bank: Bank) =>
  Party.forEach("Book", guests, ({ item, run }) =>
    Effect.andThen(bank.pay(item, run), bank.pay(`ticket ${item}`, { idempotencyKey: `${run.idempotencyKey}/ticket` }))
  ).journal(Schema.String)

const voucher =
  (bank: Bank) =>
  ({ item, run, store }: Catching) =>
    Effect.tap(
      bank.pay(`voucher ${item}`, { idempotencyKey: `${run.idempotencyKey}/voucher` }),
      store.update("vouchers", (count) => count + 1)
    )

const forms = {
  "a child's catch": (bank) => tickets.policy((ticket) => ticket.catch(voucher(bank))).join(Join.all, done),
  "a child's stored catch": (bank) =>
    tickets
      .journal(Schema.Unknown)
      .policy((ticket) => ticket.catch(voucher(bank)))
      .join(Join.all, done),
  "an item's catch": (bank) =>
    seats(bank)
      .policy((seat) => seat.catch(voucher(bank)))
      .undo(bank.refund, { grace: 0 })
      .join(Join.all, done),
  "an item's catch before a retry": (bank) =>
    seats(bank)
      .policy((seat) => seat.catch(voucher(bank)).retry(everySecond(1)))
      .undo(bank.refund, { grace: 0 })
      .join(Join.all, done)
} satisfies Record<string, (bank: Bank) => unknown>

type Form = keyof typeof forms

/** A failure would only block the child, whereas its cancellation fails the call. */
const giveUp = (id: string) =>
  Effect.andThen(Effect.provide(Durable.cancel(Ticket, id), Layer.fresh(Durable.client(Ticket))), Effect.never)

const partiesOf = (bank: Bank, form: Form, delayMillis = 0) => {
  const ticket = Ticket.implement({
    Charge: Ticket.task("Charge", ({ payload, run, to }) =>
      Effect.as(
        bank.pay(payload, run),
        bank.down.has(`ticket ${payload}`) ? to.Issue(payload) : to.Issue.after(delayMillis, payload)
      )
    ).undo(bank.refund),
    Issue: ({ payload, run, to }) =>
      Effect.as(
        Effect.catch(bank.pay(`ticket ${payload}`, run), () => giveUp(run.id)),
        to.Issued()
      )
  })
  const party = Party.implement({
    Book: untyped<typeof done>(forms[form](bank))
  })
  return Layer.provide(Durable.layer(party, abruptly), Durable.layer(ticket, abruptly))
}

/** No ticket can be issued. The voucher for "a" takes three seconds, and the one for "b" takes ten. */
const start = ({ bank }: World) => {
  bank.down.add("ticket a").add("ticket b")
  bank.slow.set("voucher a", 3000).set("voucher b", 10_000)
  return Durable.start(Party, undefined, { id: "p" })
}

/** The status, the number of vouchers in the store, and the bookings for "b". */
const outcomeOf = (bank: Bank) =>
  Effect.map(Effect.andThen(untilSecond(60), Durable.get(Party, "p")), ({ status, store }) =>
    [status, store.vouchers, ...bank.statement.filter((entry) => entry.endsWith("b"))].join(" ")
  )

const hosts = {
  "a kill": (world, workers) => bootUntil("a kill", world, workers),
  "a shutdown": (world, workers) => bootUntil("a shutdown", world, workers),
  "the end of `work`": (_, workers) =>
    Effect.as(
      Effect.forkScoped(Durable.work(workers, { timeout: 6500 })),
      Effect.andThen(Effect.sleep(2000), boot(workers))
    )
} satisfies Record<string, (world: World, workers: Layer.Layer<Party, unknown, Durable.Journal>) => unknown>

const once = "done 2 +b -b +voucher b"

it.live.each<[Form, keyof typeof hosts, string, string, string]>([
  [
    "a child's catch",
    "a kill",
    once,
    "2 called, 1 list, 1 over, 2 work",
    "19 commit, 10 deletion, 2 entry, 8 find, 19 row, 4 toUndo, 2 visits"
  ],
  [
    "a child's catch",
    "a shutdown",
    once,
    "2 called, 1 list, 1 over, 2 work",
    "20 commit, 10 deletion, 3 entry, 8 find, 19 row, 4 toUndo, 2 visits"
  ],
  [
    "a child's catch",
    "the end of `work`",
    once,
    "2 called, 1 list, 1 over, 2 work",
    "20 commit, 10 deletion, 3 entry, 8 find, 19 row, 4 toUndo, 2 visits"
  ],
  [
    "a child's stored catch",
    "a kill",
    once,
    "2 called, 1 item, 1 list, 1 over, 2 work",
    "21 commit, 10 deletion, 3 entry, 8 find, 21 row, 4 toUndo, 2 visits"
  ],

  ["an item's catch", "a kill", once, "1 item, 1 list, 1 over, 2 work", "9 commit, 6 deletion, 3 entry, 11 row"],
  ["an item's catch", "a shutdown", once, "1 item, 1 list, 1 over, 1 work", "10 commit, 6 deletion, 4 entry, 11 row"]
])("%s that meets %s repeats no payment, and needs a fixed number of rows and calls", ([form, mishap, ...expected]) =>
  playParty(function* (world) {
    const calls = new Tally()
    yield* start(world)
    const workers = Layer.provide(partiesOf(world.bank, form), counting(calls))
    const strike = yield* hosts[mishap](world, workers)
    yield* Effect.all([untilSecond(7), strike, untilSecond(12)])
    const rows = yield* rowsOf("Party", "p")
    expect([yield* outcomeOf(world.bank), rows, calls.take()]).toEqual(expected)
  })
)

it.live.each<[Form, string, string, string]>([
  [
    "a child's catch",
    "done 1 +b -b +voucher b",
    "2 called, 1 list, 1 over, 1 run, 1 work",
    "15 commit, 6 deletion, 3 entry, 6 find, 1 inbox, 14 row, 2 toUndo, 1 visits"
  ],
  [
    "a child's stored catch",
    "done 1 +b -b +voucher b",
    "2 called, 1 item, 1 list, 1 over, 1 run",
    "17 commit, 6 deletion, 3 entry, 6 find, 1 inbox, 16 row, 2 toUndo, 1 visits"
  ]
])("a run that parks after %s, and wakes up for a sibling, calls no failed child again", ([form, ...expected]) =>
  playParty(function* (world) {
    const [{ bank }, calls] = [world, new Tally()]
    yield* start(world)
    bank.down.delete("ticket a")
    const workers = Layer.provide(partiesOf(bank, form, 40_000), counting(calls))
    yield* Effect.all([Durable.work(workers), untilSecond(30)])
    const [{ status }, rows] = [yield* Durable.get(Party, "p"), yield* rowsOf("Party", "p")]
    yield* boot(workers)
    expect([status, yield* outcomeOf(bank), rows, calls.take()]).toEqual(["waiting", ...expected])
  })
)

// A failure may hold personal data.
it.live.each<Form>(["a child's catch", "an item's catch"])("a run that is cancelled in %s keeps no failure", (form) =>
  playParty(function* (world) {
    yield* Effect.all([start(world), boot(partiesOf(world.bank, form)), untilSecond(2)])
    expect(yield* rowsOf("Party", "p")).toContain("2 work")
    yield* Durable.cancel(Party, "p")
    expect(yield* outcomeOf(world.bank)).toBe("cancelled 0 +b -b")
    expect(yield* rowsOf("Party", "p")).not.toMatch(/aside|work/)
  })
)

const storedRecords = Effect.map(
  Effect.flatMap(Durable.Journal, (journal) => journal.find("Party", "p")),
  (run) => run!.parts.flatMap(({ kind, value }) => (kind === "work" ? value : [])).join()
)

for (const release of ["this release", "an older release"])
  it.live(`a failure that ${release} has retried is not replayed after a kill in the second attempt`, () =>
    playParty(function* (world) {
      const { bank } = world
      yield* start(world)
      bank.slow.clear()
      bank.down.add("voucher a").add("voucher b")
      const parties = partiesOf(bank, "an item's catch before a retry")
      const workers = release === "this release" ? parties : Layer.provide(parties, keepingAsides())
      const kill = yield* bootUntil("a kill", world, workers)
      yield* Effect.repeat(Effect.sleep(100), { until: () => bank.statement.includes("-b") })
      yield* Effect.sleep(100)
      bank.down.clear()
      bank.slow.set("ticket a", 10_000).set("ticket b", 10_000)
      yield* untilSecond(8)
      if (release === "this release") expect(yield* storedRecords).not.toContain("handledAt")
      yield* kill
      expect(yield* outcomeOf(bank)).toBe("done 0 +b -b +b +ticket b")
    })
  )
