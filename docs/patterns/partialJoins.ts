/** Continuing before every branch has ended. */
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { toPromise } from "sluice/promise"
import * as Testing from "sluice/testing"
import { beforeEach, expect, it } from "vitest"
import { assertSurvives, effects, effectsInOrder, reset, trace, undoWork, work } from "./work.ts"

beforeEach(reset)

class Ask extends Workflow.durable("Ask", { timeout: "1 day" })
  .state("Call", Schema.Int, ["Answered"])
  .exit("Answered")
  .start("Call") {}
const ask = Ask.implement({
  Call: ({ payload, run, to }) => Effect.as(work(`ask${payload}`, payload, run), to.Answered())
})

class Poll extends Workflow.durable("Poll", { timeout: "1 day" })
  .state("Ask", Schema.Int, ["Next"])
  .state("Next", Schema.Void, ["Done"])
  .exit("Done")
  .start("Ask") {}
const Next = Poll.task("Next", ({ run, to }) => Effect.as(work("next", 1, run), to.Done.after("20 seconds")))

it("cancelling discriminator and partial joins (29, 32, 35): the losers are interrupted and undone", async () => {
  const branches = Poll.split("Ask", { a: () => work("a", 1), b: () => work("b", 3), c: () => work("c", 9) })
  await toPromise(Testing.runDurable(Poll.implement({ Next, Ask: branches.join(Join.any, ({ to }) => to.Next()) }), 0))
  expect(trace.splice(0).sort()).toEqual(["a 0-1", "b stopped at 1", "c stopped at 1", "next 1-2"])
  await toPromise(
    Testing.runDurable(Poll.implement({ Next, Ask: branches.join(Join.atLeast(2), ({ to }) => to.Next()) }), 0)
  )
  expect(trace.splice(0)).toEqual(["a 0-1", "b 0-3", "c stopped at 3", "next 3-4"])

  const poll = Poll.implement({
    Next,
    Ask: Poll.forEach(
      "Ask",
      () => [1, 3, 9],
      ({ item, run }) => work(`ask${item}`, item, run)
    )
      .undo(({ run }) => undoWork(run))
      .journal(Schema.String)
      .join(
        Join.atLeast(({ payload }) => payload),
        ({ to }) => to.Next()
      )
  })
  const report = await toPromise(Testing.crashes(poll, 2, { reset, effects }))
  expect(report.effects).toEqual(["ask1", "ask3", "next"])
  assertSurvives(report)
})

it("structured discriminator and partial joins (9, 30, 34): losers that are independent runs finish", async () => {
  const poll = Poll.implement({
    Next,
    // Interrupting `Ask.run` ends only the wait for the durable run.
    Ask: Poll.forEach(
      "Ask",
      () => [1, 3, 9],
      ({ item, run }) => Ask.run(item, { id: run.idempotencyKey })
    ).join(
      Join.atLeast(({ payload }) => payload),
      ({ to }) => to.Next()
    )
  })
  for (const [wanted, order] of [
    [1, ["ask1", "next", "ask3", "ask9"]],
    [2, ["ask1", "ask3", "next", "ask9"]]
  ] as const) {
    const report = await toPromise(
      Testing.crashes(poll, wanted, { reset, effects: effectsInOrder, process: Durable.layer(ask) })
    )
    expect(report.effects).toEqual(order)
    assertSurvives(report)
  }
})

it("blocking discriminator and partial join (28, 31): the next round waits for the losers of the last", async () => {
  class Gate extends Workflow.durable("Gate", { timeout: "1 day" })
    .signal("Round", Schema.String)
    .state("Idle", Schema.Int, ["Ask", "Done"])
    .state("Ask", Schema.String, ["Next"])
    .state("Next", Schema.String, ["Drain"])
    .state("Drain", Schema.String, ["Idle"])
    .exit("Done")
    .start("Idle") {}
  const seconds = () => [1, 3, 9]
  const askOnce = ({ item, payload, run }: { item: number; payload: string; run: { id: string } }) =>
    Ask.run(item, { id: `${run.id}/${payload}/${item}` })
  const gate = Gate.implement({
    Idle: Gate.wait("Idle", { Round: ({ signal, to }) => to.Ask(signal) }).after("5 seconds", ({ to }) => to.Done()),
    Ask: Gate.forEach("Ask", seconds, askOnce).join(
      Join.atLeast(({ input }) => input),
      ({ payload, to }) => to.Next(payload)
    ),
    Next: ({ payload, run, to }) => Effect.as(work("next", 1, run), to.Drain(payload)),
    Drain: Gate.forEach("Drain", seconds, askOnce).join(Join.all, ({ input, to }) => to.Idle(input))
  })
  const signals = [
    { at: "1 second", signal: "Round", payload: "one" },
    { at: "2 seconds", signal: "Round", payload: "two" }
  ] as const
  for (const [wanted, order] of [
    [1, ["ask1", "next", "ask3", "ask9"]],
    [2, ["ask1", "ask3", "next", "ask9"]]
  ] as const) {
    const report = await toPromise(
      Testing.crashes(gate, wanted, { signals, reset, effects: effectsInOrder, process: Durable.layer(ask) })
    )
    expect(report.effects).toEqual([...order, ...order])
    assertSurvives(report)
  }
})
