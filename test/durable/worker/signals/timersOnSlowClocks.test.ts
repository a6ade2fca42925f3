/** A timer whose handler had begun is due for good, whatever the next process's clock shows. */
import { expect, it } from "@effect/vitest"
import { Clock, Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, boot, play } from "../../../support/business.ts"
import { sleepyClock } from "../../../support/clock.ts"

class Offer extends Workflow.durable("Offer", { timeout: Infinity })
  .signal("Accept")
  .state("Open", Schema.Void, ["Accepted", "Expired"])
  .exit("Accepted")
  .exit("Expired")
  .start("Open") {}

it.live.each(["a wait", "a task"] as const)(
  "a worker whose clock is behind immediately repeats a timer's interrupted handler (in: %s)",
  (kind) =>
    play(function* () {
      let calls = 0
      const expire = ({ to }: Pick<Workflow.Context<typeof Offer, "Open">, "to">) =>
        calls++ === 0 ? Effect.never : Effect.succeed(to.Expired())
      const offer = Offer.implement({
        Open:
          kind === "a wait"
            ? Offer.wait("Open", { Accept: ({ to }) => to.Accepted() }).after("30 minutes", expire)
            : Offer.task("Open", () => Effect.never)
                .on({ Accept: ({ to }) => to.Accepted() })
                .after("30 minutes", expire)
      })
      const workers = Durable.layer(offer, abruptly)
      const stop = yield* boot(workers)
      yield* Effect.provide(Durable.start(Offer, undefined, { id: "o" }), Durable.client(Offer))
      yield* Effect.delay(stop, "31 minutes")
      expect(calls).toBe(1)

      // The worker's clock is 20 minutes behind, but it still gets the runs that are due.
      const journal = yield* Durable.Journal
      const behind = yield* sleepyClock
      yield* behind.sleep(-20)
      const take: typeof journal.take = (served, now, ...rest) => journal.take(served, now + 20 * 60_000, ...rest)
      const slowHost = Layer.merge(
        Layer.succeed(Clock.Clock, behind.clock),
        Layer.succeed(Durable.Journal, { ...journal, take })
      )
      yield* boot(Layer.provide(workers, slowHost))
      const run = yield* Effect.provide(Effect.delay(Durable.get(Offer, "o"), "2 minutes"), Durable.client(Offer))
      expect([run.state, calls]).toEqual(["Expired", 2])
    })
)
