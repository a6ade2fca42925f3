/**
 * The `unfinished` compensation undoes a step or branch that started but ended without a result, whatever stopped it.
 */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Effect, Fiber, Schema } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Diagram from "sluice/diagram"
import * as Testing from "sluice/testing"
import * as Timeline from "sluice/timeline"
import type { Handler, UnfinishedContext } from "sluice/types"
import { short } from "../../../support/keys.ts"
import { causeOf, errorOf, failAfter, settle, succeedAfter, valueOf } from "../../../support/runs.ts"

/** A workflow with an earlier step that has a compensation, followed by the step under test, which has two exits. */
class Agent extends Workflow.define("Agent")
  .state("Begin", Schema.String, ["Act"])
  .state("Act", Schema.String, ["Done", "GivenUp"])
  .exit("Done", Schema.String)
  .exit("GivenUp", Schema.String)
  .start("Begin") {}

const agent = <E, R>(log: Array<string>, Act: Handler<typeof Agent, "Act", "Done" | "GivenUp", E, R>) =>
  Agent.implement({
    Begin: Agent.task("Begin", ({ payload, to }) => to.Act(payload)).compensate({
      Act: () => void log.push("undo Begin")
    }),
    Act
  })

/** A task that logs each attempt with its idempotency key, and then executes `end`. */
const acting = <E>(log: Array<string>, end: (attempt: number) => Effect.Effect<unknown, E>) =>
  Agent.task("Act", ({ attempt, payload, run, to }) => {
    log.push(`act ${attempt} as ${short(run.idempotencyKey)}`)
    return Effect.map(end(attempt), () => (payload === "" ? to.GivenUp("") : to.Done(payload)))
  })

const undoing =
  (log: Array<string>) =>
  ({ cause, payload, workKey }: UnfinishedContext<typeof Agent, "Act">) =>
    void log.push(`undo ${payload} of ${short(workKey)}: ${reasonOf(cause)}`)

const reasonOf = (cause: Cause.Cause<unknown>): string => {
  const reason = cause.reasons[0]
  if (reason?._tag === "Fail") return (reason.error as { readonly _tag: string })._tag
  return reason?._tag ?? "none"
}

describe("the `unfinished` option of `.compensate`", () => {
  const options = { id: "r" }
  const failing = failAfter(10, "no")

  it.effect.each([
    ["Boom", failing],
    ["Die", Effect.delay(Effect.die("no"), 10)],
    ["StateTimeout", Effect.never]
  ] as const)(
    "a rollback compensates the failed step first, and then the completed steps (kind of failure: %s)",
    ([reason, end]) =>
      Effect.gen(function* () {
        const log: Array<string> = []
        const task = acting(log, () => end)
          .compensate({}, { unfinished: undoing(log) })
          .timeout("1 second")
        yield* settle(agent(log, task).run("mail", options))
        expect(log).toEqual(["act 1 as r/1", `undo mail of r/1: ${reason}`, "undo Begin"])
      })
  )

  it.effect("a running step is undone when the run is interrupted or times out", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const workflow = agent(log, acting(log, () => Effect.never).compensate({}, { unfinished: undoing(log) }))
      const fiber = yield* Effect.forkChild(workflow.run("mail", options))
      yield* TestClock.adjust("1 second")
      yield* Fiber.interrupt(fiber)
      yield* settle(workflow.run("post", { ...options, timeout: "1 second" }))
      expect(log).toEqual([
        "act 1 as r/1",
        "undo mail of r/1: Interrupt",
        "undo Begin",
        "act 1 as r/1",
        "undo post of r/1: RunTimeout",
        "undo Begin"
      ])
    })
  )

  it.effect("no compensation is called when a step and its run both succeed", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const task = acting(log, () => Effect.sleep(10)).compensate(
        { Done: () => void log.push("undo Done") },
        { unfinished: undoing(log) }
      )
      yield* valueOf(agent(log, task).run("mail", options))
      expect(log).toEqual(["act 1 as r/1"])
    })
  )

  it.effect(
    "each failed attempt is compensated separately with `.compensate(…).retry(…)`, but not with `.retry(…).compensate(…)`",
    () =>
      Effect.gen(function* () {
        const ends = (attempt: number) => (attempt < 3 ? failing : Effect.void)
        const each: Array<string> = []
        const whole: Array<string> = []
        const all: Array<string> = []
        const unfinished = (log: Array<string>) => ({ unfinished: undoing(log) })
        yield* valueOf(
          agent(each, acting(each, ends).compensate({}, unfinished(each)).retry({ times: 2 })).run("mail", options)
        )
        yield* valueOf(
          agent(whole, acting(whole, ends).retry({ times: 2 }).compensate({}, unfinished(whole))).run("mail", options)
        )
        yield* valueOf(
          agent(
            all,
            acting(all, ends)
              .retry({ times: 1 })
              .compensate({}, unfinished(all))
              .catch(({ to }) => {
                all.push("give up")
                return to.GivenUp("")
              })
          ).run("mail", options)
        )
        const acts = ["act 1 as r/1", "act 2 as r/1", "act 3 as r/1"]
        // A retry of an attempt that was undone gets a new idempotency key.
        expect(each).toEqual([
          acts[0],
          "undo mail of r/1: Boom",
          "act 2 as r/1.2",
          "undo mail of r/1.2: Boom",
          "act 3 as r/1.3"
        ])
        expect(whole).toEqual(acts)
        expect(all).toEqual([acts[0], acts[1], "undo mail of r/1: Boom", "give up"])
      })
  )

  it.effect("a run fails with `CompensationFailed` if the compensation for an unfinished step fails", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const task = acting(log, () => failing)
        .compensate({}, { unfinished: () => Effect.fail("closed") })
        .catch(({ to }) => to.GivenUp(""))
      const error = errorOf(yield* settle(agent(log, task).run("mail", options)))
      expect(error).toBeInstanceOf(CompensationFailed)
      expect((error as CompensationFailed).failures).toMatchObject([
        { state: "Act", unfinished: true, payload: "mail" }
      ])
      expect(log).toEqual(["act 1 as r/1", "undo Begin"])
    })
  )

  it.effect("the compensation appears in test reports, timelines and diagrams", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const task = acting(log, () => failing)
        .compensate({}, { unfinished: undoing(log) })
        .catch(({ to }) => to.GivenUp("tired"))
      const workflow = agent(log, task)
      const { compensations, events } = yield* Testing.run(workflow, "mail")
      expect(compensations).toMatchObject([{ state: "Act", unfinished: true, payload: "mail" }])
      expect(Timeline.text(events)).toMatch(/↺ Act .*unfinished/)
      expect(Diagram.mermaid(workflow)).toContain("undo unfinished")
    })
  )
})

describe("compensating incomplete branches (`unfinished` option)", () => {
  const racing = (log: Array<string>) =>
    Agent.split("Act", {
      quick: () => succeedAfter(10, "quick"),
      slow: () => succeedAfter(100, "slow"),
      closed: () => failAfter(5, "closed"),
      other: () => succeedAfter(100, "other")
    }).compensate(
      {
        quick: ({ value }) => void log.push(`undo ${value}`),
        slow: ({ value }) => void log.push(`undo ${value}`),
        closed: () => {}
      },
      { unfinished: ({ cause, payload }) => void log.push(`undo ${payload}: ${reasonOf(cause)}`) }
    )

  it.effect("the losers of a `Join.any` race are compensated before the join handler is called", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const task = racing(log).join(Join.any, ({ results, to }) => {
        log.push("join")
        return results.value === "" ? to.GivenUp("") : to.Done(results.value)
      })
      expect(yield* valueOf(agent(log, task).run("mail"))).toEqual({ _tag: "Done", payload: "quick" })
      expect(log).toEqual(["undo mail: Boom", "undo mail: Interrupt", "join"])
    })
  )

  it.effect("failed and interrupted branches are compensated when the join fails or times out", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const task = racing(log)
        .join(Join.atLeast(4), ({ to }) => to.Done(""))
        .catch(({ to }) => to.GivenUp(""))
      yield* valueOf(agent(log, task).run("mail"))
      expect(log).toEqual(["undo mail: Boom", "undo mail: Interrupt", "undo mail: Interrupt"])
      const late: Array<string> = []
      yield* settle(
        agent(
          late,
          racing(late)
            .join(Join.allSettled, ({ to }) => to.Done(""))
            .timeout("50 millis")
            .catch(({ to }) => to.GivenUp(""))
        ).run("mail")
      )
      expect(late).toEqual(["undo quick", "undo mail: JoinTimeout", "undo mail: JoinTimeout"])
    })
  )

  it.effect("the compensation for an interrupted `forEach` item receives the item and its index", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const task = Agent.forEach(
        "Act",
        () => ["a", "b", "c"],
        ({ item }) => (item === "b" ? succeedAfter(10, item) : Effect.never)
      )
        .compensate(() => {}, {
          unfinished: ({ index, item }) => void log.push(`undo ${item}, ${index}`)
        })
        .join(Join.atLeast(1), ({ payload, to }) => (payload === "" ? to.GivenUp("") : to.Done(payload)))
      yield* valueOf(agent(log, task).run("mail"))
      expect(log).toEqual(["undo c, 2", "undo a, 0"])
    })
  )

  it.effect("a timed-out branch is compensated before it is retried or its catch handler is called", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const task = Agent.split("Act", { tool: (): Effect.Effect<string> => Effect.never })
        .compensate({ tool: () => {} }, { unfinished: ({ cause }) => void log.push(`undo: ${reasonOf(cause)}`) })
        .policy({
          tool: (branch) =>
            branch
              .timeout("50 millis")
              .retry({ times: 1 })
              .catch(({ error }) => {
                log.push("catch")
                return error._tag
              })
        })
        .join(Join.all, ({ results, to }) => (results.tool === "" ? to.GivenUp("") : to.Done(results.tool)))
      expect(yield* valueOf(agent(log, task).run("mail"))).toEqual({ _tag: "Done", payload: "BranchTimeout" })
      expect(log).toEqual(["undo: BranchTimeout", "undo: BranchTimeout", "catch"])
    })
  )

  it.effect("a branch is compensated if it ends with a defect", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const task = Agent.split("Act", { one: () => Effect.die("no") })
        .compensate({ one: () => {} }, { unfinished: ({ cause }) => void log.push(reasonOf(cause)) })
        .join(Join.all, ({ payload, to }) => (payload === "" ? to.GivenUp("") : to.Done(payload)))
      expect(Cause.hasDies(causeOf(yield* settle(agent(log, task).run("mail"))))).toBe(true)
      expect(log).toEqual(["Die", "undo Begin"])
    })
  )
})
