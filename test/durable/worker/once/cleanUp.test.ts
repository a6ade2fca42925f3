/** A row of `sluice_once` stays for as long as its step may be repeated, and a later `Durable.once` deletes it. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, boot, play } from "../../../support/business.ts"
import { book, Ledger } from "./ledger.ts"

class Booking extends Workflow.define("Booking")
  .failure(Schema.Unknown)
  .state("Book", Schema.String, ["Hold"])
  .state("Hold", Schema.String, ["Done"])
  .exit("Done")
  .start("Book") {}

class Agency extends Workflow.define("Agency")
  .failure(Schema.Unknown)
  .state("Call", Schema.String, ["Hold"])
  .state("Hold", Schema.String, ["Done"])
  .exit("Done")
  .start("Call") {}

/** Hangs or fails if the run's input says that it does so at this point. */
const at = (point: string, input: string) =>
  input === `hangs ${point}` ? Effect.never : input === `fails ${point}` ? Effect.fail("down") : Effect.void

const booking = Booking.implement({
  Book: (context) => {
    const booked = Durable.once(({ payload, to }: typeof context) => Effect.as(book(payload), to.Hold(payload)))
    return Effect.tap(booked(context), at("after the commit", context.payload))
  },
  Hold: ({ payload, to }) => Effect.as(at("in the next state", payload), to.Done())
})

const agency = Agency.implement({
  Call: Workflow.call(Booking, ({ payload }) => payload, { Done: ({ payload, to }) => to.Hold(payload) }),
  Hold: ({ payload, to }) => Effect.as(at("in the parent", payload), to.Done())
})

const kinds = {
  "a durable run": (input: string) => Effect.provide(Booking.run(input), Durable.client(Booking)),
  "the in-memory child of a durable run": (input: string) => Effect.provide(Agency.run(input), Durable.client(Agency))
}

it.live.each([
  ["a durable run", "succeeds", "deleted"],
  ["a durable run", "hangs in the next state", "deleted"],
  ["a durable run", "fails in the next state", "deleted"],
  ["a durable run", "hangs after the commit", "kept"],
  ["a durable run", "fails after the commit", "kept"],
  ["the in-memory child of a durable run", "succeeds", "deleted"],
  ["the in-memory child of a durable run", "hangs in the next state", "kept"],
  ["the in-memory child of a durable run", "hangs in the parent", "kept"],
  ["the in-memory child of a durable run", "fails in the parent", "kept"]
] as const)("the row of %s that %s is %s", ([kind, input, outcome]) =>
  play(function* () {
    const ledger = new Ledger()
    const agencies = Layer.provide(Durable.layer(agency, abruptly), Workflow.layer(booking))
    yield* boot(Layer.provide(Layer.merge(Durable.layer(booking, abruptly), agencies), ledger.layer))
    const keys = () => ledger.column("select visit from sluice_once")
    yield* Effect.andThen(Effect.forkScoped(Effect.exit(kinds[kind](input))), Effect.sleep(3000))
    const [key] = keys()
    yield* kinds["a durable run"]("another")
    expect([ledger.booked, keys().includes(key) ? "kept" : "deleted"]).toEqual([[input, "another"], outcome])
  })
)
