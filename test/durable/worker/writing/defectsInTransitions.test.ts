/** A wrapper around the journal throws during a write that the worker recovers from. Only the log then shows the bug. */
import { expect, it } from "@effect/vitest"
import { Cause, Effect, Layer, Logger } from "effect"
import * as Durable from "sluice/durable"
import { boot, connectTo, Order, orderAfter, orderOf, play } from "../../../support/business.ts"

it.live.each([
  ["after it stores a transition", "after", "done", ["Sluice could not confirm a transition of workflow 'Order'"]],
  ["before it stores a transition", "before", "blocked", []]
] as const)("a defect is logged as recovered only if the journal throws %s", ([, when, status, expected]) =>
  play(function* ({ bank, memory }) {
    const [journal, errors] = [connectTo(memory), [] as Array<string>]
    const commit: Durable.Journal["commit"] = (change) =>
      change.next?.place === "Ship"
        ? Effect.andThen(when === "after" ? journal.commit(change) : Effect.void, Effect.die("a bug in the wrapper"))
        : journal.commit(change)
    const logger = Logger.make(({ cause, logLevel, message }) => {
      if (logLevel === "Error" && String(message).includes("could not"))
        errors.push(`${message} ${Cause.pretty(cause)}`)
    })
    const services = Layer.merge(Layer.succeed(Durable.Journal, { ...journal, commit }), Logger.layer([logger]))
    yield* boot(Layer.provide(Durable.layer(orderOf(bank)), services))
    yield* Durable.start(Order, "ada", { id: "o" })
    expect((yield* orderAfter("1 minute")).status).toBe(status)
    expect(errors).toEqual(expected.map((start) => expect.stringMatching(`^${start}.*a bug in the wrapper`)))
  })
)
