/** Parcels that are booked with carriers which may be down, in every form of work that can wait for its next attempt. */
import { Clock, Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { Down, playWith, type Scenario, type World } from "../../../support/business.ts"

export class Parcel extends Workflow.durable("Parcel", { timeout: "7 days" })
  .signal("Note")
  .store({ count: Schema.Int }, { count: 0 })
  .state("Book", Schema.String, ["Sent", "Dropped"])
  .exit("Sent")
  .exit("Dropped", Schema.Void, { rollback: true })
  .start("Book") {}

export class Shipment extends Workflow.durable("Shipment", { timeout: "8 days" })
  .state("Book", Schema.String, ["Sent", "Dropped"])
  .exit("Sent")
  .exit("Dropped", Schema.Void, { rollback: true })
  .start("Book") {}

export const hourly = { delay: "1 hour", maxDelay: "1 hour", times: 3 } as const

interface Caller {
  readonly attempt?: number
  readonly run: { readonly idempotencyKey: string }
}

/** The carriers whose names begin with "down" fail until `isDown` is cleared. */
export class Carriers {
  readonly calls: Array<{ name: string; key: string; attempt: number | undefined; minute: number }> = []
  isDown = true
  millis = 10
  peak = 0
  private inFlight = 0

  readonly book = (name: string, { attempt, run }: Caller): Effect.Effect<string, Down> =>
    Effect.gen({ self: this }, function* () {
      const minute = Math.round((yield* Clock.currentTimeMillis) / 60_000)
      // The second segment of a key is random.
      this.calls.push({ name, key: run.idempotencyKey.replace(/\/\w+/, ""), attempt, minute })
      this.peak = Math.max(this.peak, ++this.inFlight)
      yield* Effect.sleep(this.millis)
      this.inFlight--
      return this.isDown && name.startsWith("down") ? yield* new Down() : name
    })

  readonly cancel = ({ run }: Caller) => Effect.asVoid(this.book("cancel", { run }))
  readonly activity = Workflow.activity((name: string, context) => this.book(name, context), Schema.String)
  readonly retried = this.activity.policy((work) => work.retry(hourly)).undo(this.cancel)
  readonly task = Parcel.task("Book", (context) => Effect.as(this.book(context.payload, context), context.to.Sent()))
  readonly split = Workflow.perform(Parcel, "Book", { a: this.retried.with(({ payload }) => payload) })

  minutesOf(carrier = "down"): ReadonlyArray<number> {
    return this.calls.flatMap(({ minute, name }) => (name === carrier ? minute : []))
  }
}

export const send = <A>({ to }: { readonly to: { Sent(): A } }): A => to.Sent()
export const drop = <A>({ to }: { readonly to: { Dropped(): A } }): A => to.Dropped()

/** A guard that does nothing, which the engine cannot know. */
export const opaque = <A, E, R>(work: Effect.Effect<A, E, R>) => Effect.suspend(() => work)

/** Returns the handler of `Book`. */
export type Form = (carriers: Carriers) => object

export const forms = {
  "a task": (c) => c.task.retry(hourly).undo(c.cancel),
  "a guarded task": (c) => c.task.retry(hourly).guard(opaque).undo(c.cancel),
  "an activity": (c) => c.split.join(Join.all, send),
  "a guarded activity": (c) => c.split.join(Join.all, send).guard(opaque),
  "a branch": (c) =>
    Parcel.split("Book", { a: (context) => c.book(context.payload, context) })
      .policy({ a: (work) => work.retry(hourly) })
      .join(Join.all, send),
  "an item": (c) =>
    Parcel.forEach(
      "Book",
      ({ payload }) => [payload],
      (context) => c.book(context.item, context)
    )
      .policy((work) => work.retry(hourly))
      .journal(Schema.String)
      .join(Join.all, send),
  "a poll": (c) => poll(c),
  "a guarded poll": (c) => poll(c).guard(opaque),
  "a compensation": (c) =>
    Parcel.task("Book", ({ to }) => to.Dropped()).undo(({ run }) => Effect.asVoid(c.book("down", { run })), {
      retry: hourly
    })
} satisfies Record<string, Form>

const poll = (c: Carriers) =>
  Parcel.poll(
    "Book",
    (context) =>
      Effect.match(c.book(context.payload, context), {
        onSuccess: () => context.to.Sent(),
        onFailure: () => context.pending
      }),
    { schedule: "1 hour" }
  )

export const workerOf = (Book: object, concurrency?: number, definition: typeof Parcel | typeof Shipment = Parcel) => {
  // The cast only forgets which of the two definitions the handler was built from, and its types.
  const { implement } = definition as unknown as {
    implement(handlers: object): Workflow.Workflow<typeof Parcel, never, never>
  }
  return Durable.layer(implement.call(definition, { Book }), { concurrency, shutdownTimeout: 0 })
}

export const start = (id = "p", carrier = "down") => Durable.start(Parcel, carrier, { id })

export const statusAfter = (minutes: number, id = "p") =>
  Effect.map(Effect.delay(Durable.get(Parcel, id), minutes * 60_000), ({ status }) => status)

/** Returns "accepted", or why the request was refused. */
export const retryNow = (id = "p") =>
  Effect.match(Durable.retry(Parcel, id, { now: true }), {
    onSuccess: () => "accepted",
    onFailure: ({ message }) => message
  })

const playWithParcels = playWith(Layer.merge(Durable.client(Parcel), Durable.client(Shipment)), "60 days")

export const playWithCarriers = <A>(
  scenario: Scenario<A, Parcel | Shipment, World & { readonly carriers: Carriers }>
) => playWithParcels((world) => scenario({ ...world, carriers: new Carriers() }))
