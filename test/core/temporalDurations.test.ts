/** A `Temporal.Duration` compiles wherever a duration is taken, so it must also work there. */
import { expect, it } from "@effect/vitest"
import { DateTime, Duration, Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Guard from "sluice/guard"
import * as Scheduler from "sluice/scheduler"
import * as Testing from "sluice/testing"
import { declare } from "../support/bothWays.ts"
import { passing } from "../support/processes.ts"

const span = (minutes: number, months = 0) => Temporal.Duration.from({ minutes, months })

const declareAsk = (isDurable: boolean) =>
  declare("Ask", isDurable).state("Wait", Schema.Void, ["Late"]).exit("Late").start("Wait")

type Ask = ReturnType<typeof declareAsk>

const late = ({ to }: Pick<Workflow.Context<Ask, "Wait">, "to">) => to.Late()
const hanging = (Ask: Ask) => Ask.task("Wait", ({ to }) => Effect.as(Effect.never, to.Late()))
const five = span(5)

const handlersOf = (Ask: Ask) =>
  [
    ["a timeout", hanging(Ask).timeout(five).catch(late)],
    [
      "a computed timeout",
      hanging(Ask)
        .timeout(() => five)
        .catch(late)
    ],
    ["a timer", Ask.wait("Wait", {}).after(five, late)],
    [
      "a retry's delay",
      Ask.task("Wait", () => Effect.fail("no"))
        .retry({ times: 1, delay: five, maxDelay: five })
        .catch(late)
    ],
    [
      "a join",
      Ask.split("Wait", { slow: () => Effect.as(Effect.never, 1) })
        .journal({ slow: Schema.Int })
        .join(Join.allSettled({ within: five }), late)
    ]
  ] as const

const [InMemory, InJournal] = [declareAsk(false), declareAsk(true)]
const options = { timeout: span(60), compensationTimeout: five }

it.effect.each(handlersOf(InMemory))("%s lasts as long as the duration in memory", ([, Wait]) =>
  Effect.map(Testing.run(InMemory.implement({ Wait }), undefined, options), ({ duration }) =>
    expect(Duration.toMinutes(duration)).toBe(5)
  )
)

it.effect.each(handlersOf(InJournal))("%s lasts as long as the duration in a durable run", ([, Wait]) =>
  Effect.gen(function* () {
    const ask = InJournal.implement({ Wait })
    const live = Durable.layer(ask, { keep: { done: span(60) }, shutdownTimeout: span(0) })
    yield* Effect.gen(function* () {
      const id = yield* Durable.start(InJournal, undefined, options)
      yield* Effect.sleep("4 minutes")
      expect((yield* Durable.get(InJournal, id)).state).toBe("Wait")
      yield* Effect.sleep("2 minutes")
      expect((yield* Durable.get(InJournal, id)).state).toBe("Late")
    }).pipe(Effect.provide(Layer.provide(live, MemoryJournal.layer)), passing)
  })
)

it("months and negative durations are rejected, because Effect would read months as zero", () => {
  expect(() => InMemory.implement({ Wait: hanging(InMemory).timeout(span(5, 1)) })).toThrow(/is not a duration/)
  expect(() => InMemory.implement({ Wait: hanging(InMemory).timeout(span(-5)) })).toThrow(/less than zero/)
  expect(() => Guard.layer({ openDuration: span(5, 1) })).toThrow(/must be a finite duration/)
})

it.effect("a durable job's stored interval still yields its missed ticks after the interval changes", () => {
  const ticksAfterChange = (every: Duration.Input) =>
    Effect.gen(function* () {
      const times: Array<number> = []
      const began = DateTime.toEpochMillis(yield* DateTime.now)
      const Bill = Workflow.durable("Bill", { timeout: Infinity })
        .state("Send", Schema.Finite, ["Sent"])
        .exit("Sent")
        .start("Send")
      const bill = Bill.implement({
        Send: ({ payload, to }) =>
          Effect.as(
            Effect.sync(() => times.push(payload)),
            to.Sent()
          )
      })
      const live = (every: Duration.Input) => {
        const input = ({ time }: Scheduler.Tick) => (DateTime.toEpochMillis(time) - began) / 60_000
        const Jobs = Scheduler.define("Jobs", {
          bill: Scheduler.job(Bill, { every, input, missed: "all", overlap: "skip" })
        })
        return Layer.provide(Jobs.layer(), Durable.layer(bill))
      }
      yield* Effect.provide(Effect.sleep("1 minute"), live(every))
      yield* Effect.sleep("10 minutes")
      yield* Effect.provide(Effect.sleep("1 minute"), live("1 hour"))
      return times
    }).pipe(Effect.provide(MemoryJournal.layer), passing)
  return Effect.map(ticksAfterChange(five), (times) => expect(times).toEqual([5, 10]))
})
