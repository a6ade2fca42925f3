/** The callbacks of the built-in guards receive what the handler produced, never one of the engine's own values. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Effect, Exit, Layer, Logger, Schema } from "effect"
import { CircuitBreaker } from "effect/persistence"
import { Join, type Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Guard from "sluice/guard"
import type { Guard as AnyGuard, Handler } from "sluice/types"
import { declare, inMemoryLayer } from "../support/bothWays.ts"
import { passing } from "../support/processes.ts"

describe.each(["in-memory", "durable"])("a guard's callbacks (%s run)", (mode) => {
  class Quote extends declare("Quote", mode === "durable")
    .failure(Schema.Unknown)
    .state("Ask", Schema.Void, ["Done"])
    .exit("Done", Schema.Int)
    .start("Ask") {}

  type Breaker = AnyGuard<unknown, CircuitBreaker.CircuitBreaker>
  type Ask = Handler<typeof Quote, "Ask", "Done", unknown, CircuitBreaker.CircuitBreaker>

  const done = ({ to }: Workflow.Context<typeof Quote, "Ask">) => to.Done(503)
  const task = Quote.task("Ask", done)
  const split = Quote.split("Ask", { one: () => Effect.succeed(503) })
  const transition = { _tag: "Done", payload: 503 }

  const forms: Record<string, readonly [make: (breaker: Breaker) => Ask, result: unknown]> = {
    "a task": [(breaker) => task.guard(breaker), transition],
    "a task inside another guard": [(breaker) => task.guard(Effect.delay(1)).guard(breaker), transition],
    "a user's wrapper": [(breaker) => task.guard((work) => breaker(work)), transition],
    "a join": [(breaker) => split.join(Join.all, done).timeout(10).guard(breaker), transition],
    "a long wait": [(breaker) => Quote.wait("Ask", {}).after("1 hour", done).guard(breaker), transition],
    "a branch": [(breaker) => split.policy({ one: (one) => one.guard(breaker) }).join(Join.all, done), 503],
    "a stored item with an undo": [
      (breaker) =>
        Quote.forEach(
          "Ask",
          () => [503],
          ({ item }) => Effect.delay(Effect.succeed(item), 1)
        )
          .policy((item) => item.guard(breaker))
          .undo(() => {})
          .journal(Schema.Int)
          .join(Join.all, done),
      503
    ],
    "a piped Effect": [
      (breaker) => Quote.split("Ask", { one: () => breaker(Effect.succeed({ result: 503 })) }).join(Join.all, done),
      { result: 503 }
    ]
  }

  const run = (Ask: Ask) => {
    const quote = Quote.implement({ Ask })
    const layer = mode === "durable" ? Layer.provide(Durable.layer(quote), MemoryJournal.layer) : inMemoryLayer(quote)
    return passing(Effect.provide(Effect.exit(Effect.provide(Quote.run(), layer)), [Guard.layer(), Logger.layer([])]))
  }

  it.live.each(Object.entries(forms).map(([name, form]) => ({ name, form })))(
    "`classify` receives the result of $name",
    ({ form: [make, result] }) =>
      Effect.gen(function* () {
        const received: Array<unknown> = []
        const classify = (exit: unknown) => {
          received.push(exit)
          return CircuitBreaker.success
        }
        expect(yield* run(make(Guard.circuitBreaker({ key: "quotes", classify })))).toEqual(Exit.succeed(transition))
        expect(received).toEqual([Exit.succeed(result)])
      })
  )

  it.live("`classify` and `retryAfter` receive only the handler's error when they wrap a long retry delay", () =>
    Effect.gen(function* () {
      const received: Array<unknown> = []
      const retryAfter = (error: unknown) => void received.push(error)
      const classify = (exit: Exit.Exit<unknown, unknown>) => {
        received.push(Exit.isFailure(exit) ? Cause.squash(exit.cause) : exit)
        return CircuitBreaker.success
      }
      yield* run(
        Quote.task("Ask", ({ to }) => Effect.as(Effect.fail("down"), to.Done(0)))
          .retry({ times: 1, delay: "1 minute" })
          .guard(Guard.sharedRate("quotes", () => ({ limits: { calls: { limit: 1, window: 1, retryAfter } } })))
          .guard(Guard.circuitBreaker({ key: "quotes", classify }))
          .catch(({ to }) => to.Done(0))
      )
      expect(received).toEqual(["down", "down"])
    })
  )
})
