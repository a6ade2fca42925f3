/** Tests deploys that change a state's timeouts while runs are waiting in that state. */
import { expect, it } from "@effect/vitest"
import { Clock, Effect, Layer, Logger, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"

class Mail extends Workflow.durable("Mail", { timeout: Infinity })
  .signal("Answer", Schema.Void)
  .state("Ask", Schema.Void, ["Answered", "Remind", "Expired"])
  .exit("Answered", Schema.Void)
  .exit("Remind", Schema.Void)
  .exit("Expired", Schema.Void)
  .start("Ask") {}

const Ask = Mail.wait("Ask", { Answer: ({ to }) => to.Answered() })

/** Builds a wait with an inner timeout (`remind`), an outer timeout (`expire`), or both, in seconds. */
const within = ({ expire, remind }: { readonly remind?: number; readonly expire?: number }) => {
  const reminding =
    remind === undefined ? Ask : Ask.timeout(remind * 1000).catchTags({ StateTimeout: ({ to }) => to.Remind() })
  return expire === undefined
    ? reminding
    : reminding.timeout(expire * 1000).catchTags({ StateTimeout: ({ to }) => to.Expired() })
}

// If several timeouts of the state change in one deploy, they start again and the worker warns.
it.effect.each([
  ["an inner timeout is added", { expire: 6 }, { remind: 3, expire: 6 }, "Expired", 6],
  ["an outer timeout is added", { remind: 6 }, { remind: 6, expire: 8 }, "Remind", 6],
  ["the inner timeout is removed", { remind: 6, expire: 8 }, { expire: 8 }, "Expired", 8],
  ["the outer timeout is removed", { remind: 8, expire: 6 }, { remind: 8 }, "Remind", 8],
  ["the duration changes", { expire: 6 }, { expire: 60 }, "Expired", 6],
  ["only the outer duration changes", { remind: 7, expire: 8 }, { remind: 7, expire: 60 }, "Remind", 7],
  [
    "the duration changes and an infinite timeout is removed",
    { remind: Infinity, expire: 6 },
    { expire: 60 },
    "Expired",
    6
  ],
  ["both durations change", { remind: 6, expire: 8 }, { remind: 60, expire: 80 }, "Remind", 65]
] as const)(
  "a waiting run keeps its deadline if a deploy changes at most one of the current state's timeouts (change: %s)",
  ([, before, after, exit, seconds]) =>
    Effect.gen(function* () {
      const memory = new MemoryDatabase()
      const messages: Array<unknown> = []
      const services = Layer.merge(
        Layer.fresh(Layer.sync(Durable.Journal, () => make(memory))),
        Logger.layer([Logger.make(({ logLevel, message }) => void (logLevel === "Warn" && messages.push(message)))])
      )
      const program = (limits: Parameters<typeof within>[0]) =>
        Layer.provide(Durable.layer(Mail.implement({ Ask: within(limits) })), services)
      yield* Effect.gen(function* () {
        for (const id of ["m-1", "m-2"]) yield* Durable.start(Mail, undefined, { id })
        yield* TestClock.adjust("5 seconds")
      }).pipe(Effect.provide(program(before)))
      yield* Effect.gen(function* () {
        yield* TestClock.adjust("2 minutes")
        for (const id of ["m-1", "m-2"]) {
          const { since, state } = yield* Durable.get(Mail, id)
          expect([state, since.epochMilliseconds]).toEqual([exit, seconds * 1000])
        }
      }).pipe(Effect.provide(program(after)))
      expect(messages.flat()).toEqual(
        seconds < 10
          ? []
          : [
              "Several timeouts of state 'Ask' in workflow 'Mail' changed in one deploy, and cannot be matched to the old ones. They start again for runs that wait in this state"
            ]
      )
      expect(yield* Clock.currentTimeMillis).toBe(125_000)
    })
)
