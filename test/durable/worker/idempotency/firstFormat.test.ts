/**
 * A run that began in storage format 1 calls a new child in each attempt, and names its items by their index. It must
 * keep those rules, because external services have seen its idempotency keys.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, connectTo, everySecond, playWith } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import { bootUntil } from "../decisions/mishaps.ts"

class Parcel extends Workflow.define("Parcel")
  .failure(Schema.Unknown)
  .state("Charge", Schema.String, ["Ship"])
  .state("Ship", Schema.Void, ["Sent"])
  .exit("Sent")
  .start("Charge") {}

class Post extends Workflow.define("Post")
  .failure(Schema.Unknown)
  .state("Send", Schema.Void, ["Done"])
  .exit("Done")
  .start("Send") {}

const playPost = playWith(Layer.merge(Durable.client(Post), Durable.client(Parcel)))

const done = ({ to }: Pick<Workflow.Context<typeof Post, "Send">, "to">) => to.Done()

const call = Post.task(
  "Send",
  Workflow.call(Parcel, () => "a", { Sent: done })
)

const forms = {
  "a call": () => call.retry(everySecond(2)),
  "a call that retries slowly": () => call.retry({ times: 2, delay: 20_000, maxDelay: 20_000 }),
  "an item": () =>
    Post.forEach(
      "Send",
      () => ["a"],
      Workflow.call(Parcel, ({ item }) => item)
    )
      .policy((parcel) => parcel.retry(everySecond(2)))
      .join(Join.all, done),
  "a list": (bank) =>
    Post.forEach(
      "Send",
      ({ attempt }) => [attempt === 1 ? "a" : "b"],
      ({ attempt, item, run }) => Effect.andThen(bank.pay(item, run), attempt === 1 ? Effect.fail("down") : Effect.void)
    )
      .join(Join.all, done)
      .retry(everySecond(1))
} satisfies Record<string, (bank: Bank) => unknown>

/** The first two shipments fail, and a charge is never refunded. */
const workersOf = (bank: Bank, form: keyof typeof forms) => {
  const parcel = Parcel.implement({
    Charge: ({ payload, run, to }) => Effect.as(bank.pay(payload, run), to.Ship()),
    Ship: ({ to }) => (bank.timesOf("a").length < 3 ? Effect.fail("down") : Effect.succeed(to.Sent()))
  })
  const post = Post.implement({ Send: untyped<typeof done>(forms[form](bank)) })
  return Layer.provide(Durable.layer(post, abruptly), Durable.layer(parcel, abruptly))
}

it.live.each<[keyof typeof forms, string, string]>([
  ["a call", "done +a", "p/0/1 p/0/2 p/0/4"],
  ["a call that retries slowly", "done +a", "p/0/1 p/0/2 p/0/3"],
  ["an item", "done +a", "p/0/1.0 p/0/1.0.2 p/0/1.0.3"],
  ["a list", "done +a", ""]
])("an old run that retries %s keeps its keys and the ids of its children", ([form, ...expected]) =>
  playPost(function* (world) {
    const { bank, memory } = world
    const journal = connectTo(memory)
    const create: Durable.Journal["create"] = (run) => journal.create({ ...run, origin: undefined })
    const oldClient = Layer.provide(Durable.client(Post), Layer.succeed(Durable.Journal, { ...journal, create }))
    yield* Effect.provide(Durable.start(Post, undefined, { id: "p" }), Layer.fresh(oldClient))
    const kill = yield* bootUntil("a kill", world, workersOf(bank, form))
    const { status } = yield* Effect.andThen(Effect.delay(kill, 15_000), Effect.delay(Durable.get(Post, "p"), 45_000))
    const ids = (yield* Durable.list(Parcel)).map(({ id }) => id).sort()
    expect([[status, ...bank.statement].join(" "), ids.join(" ")]).toEqual(expected)
  })
)
