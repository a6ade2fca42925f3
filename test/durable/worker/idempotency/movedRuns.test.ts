/** A run that a migration moves away from work that may be in effect is blocked before it pays under a new key. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, playWith } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"

class Room extends Workflow.durable("Room", { timeout: Infinity })
  .state("Pay", Schema.String, ["Done"])
  .exit("Done")
  .start("Pay") {}

const defineTrip = (version: number) =>
  Workflow.durable("Trip", { version: untyped<1>(version), timeout: Infinity })
    .failure(Schema.Unknown)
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

const call = (Definition: typeof Trip) =>
  Definition.task(
    "Book",
    Workflow.call(Room, ({ payload }) => `a${payload}`, { Done: confirm })
  )

const forms = {
  "a task": (bank, D) => D.task("Book", payOf(bank)),
  items: (bank, D) => items(bank, D).join(Join.all, confirm),
  "a child": (_, D) => call(D)
} satisfies Record<string, Form>

const workersOf = (bank: Bank, form: keyof typeof forms, migrations: unknown) => {
  const room = Room.implement({ Pay: ({ payload, run, to }) => Effect.as(bank.pay(payload, run), to.Done()) })
  const trip = TripV2.implement({
    Quote: ({ to }) => to.Book(1),
    Book: untyped<typeof confirm>(forms[form](bank, TripV2)),
    Confirm: ({ to }) => to.Done()
  })
  return Layer.provide(Durable.layer(trip, { migrations: untyped<[]>(migrations) }), Durable.layer(room))
}

it.live.each(["a task", "items", "a child"] as const)(
  "a migration that moves an interrupted run to %s blocks it before it pays",
  (form) =>
    playTrip(function* ({ bank }) {
      const first = Trip.implement({
        Quote: ({ run, to }) => Effect.as(Effect.andThen(bank.pay("deposit", run), Effect.never), to.Book(1)),
        Book: confirm,
        Confirm: ({ to }) => to.Done()
      })
      yield* Effect.scoped(
        Effect.andThen(
          boot(Durable.layer(first, abruptly)),
          Effect.andThen(Durable.start(Trip, undefined, { id: "t" }), Effect.sleep(5000))
        )
      )
      const cases = { states: { Quote: () => ({ _tag: "Book", payload: 1 }) } }
      const migrations = [{ from: Trip.graph, to: TripV2.graph, cases }]
      yield* Effect.andThen(boot(workersOf(bank, form, migrations)), Effect.sleep(5000))
      expect([(yield* Durable.get(Trip, "t")).status, bank.statement]).toEqual(["blocked", ["+deposit"]])
      expect((yield* Durable.get(Trip, "t")).reason).toContain("a migration has moved it to state 'Book'")
    })
)
