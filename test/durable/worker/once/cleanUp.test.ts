/** A row of `sluice_once` stays for as long as its step may be repeated, and a later `Durable.once` deletes it. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, boot, play } from "../../../support/business.ts"
import { book, Ledger } from "./ledger.ts"

class Booking extends Workflow.durable("Booking", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Book", Schema.String, ["Hold"])
  .state("Hold", Schema.String, ["Done"])
  .exit("Done")
  .start("Book") {}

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

const run = (input: string) => Effect.provide(Booking.run(input), Durable.client(Booking))

it.live.each([
  ["succeeds", "deleted"],
  ["hangs in the next state", "deleted"],
  ["fails in the next state", "deleted"],
  ["hangs after the commit", "kept"],
  ["fails after the commit", "kept"]
] as const)("the row of a run that %s is %s", ([input, outcome]) =>
  play(function* () {
    const ledger = new Ledger()
    yield* boot(Layer.provide(Durable.layer(booking, abruptly), ledger.layer))
    const keys = () => ledger.column("select visit from sluice_once")
    yield* Effect.andThen(Effect.forkScoped(run(input)), Effect.sleep(3000))
    const [key] = keys()
    yield* run("another")
    expect([ledger.booked, keys().includes(key) ? "kept" : "deleted"]).toEqual([[input, "another"], outcome])
  })
)
