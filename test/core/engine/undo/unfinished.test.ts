/**
 * `.undo` also undoes a step or branch that started but ended without a result, whatever stopped it.
 */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Effect, Fiber, Schema } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Diagram from "sluice/diagram"
import * as Testing from "sluice/testing"
import * as Timeline from "sluice/timeline"
import type { BranchUndoContext, Handler, TaskUndoContext } from "sluice/types"
import { done, Job, runLogged } from "../../../support/job.ts"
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
    Begin: Agent.task("Begin", ({ payload, to }) => to.Act(payload)).undo(() => void log.push("undo Begin")),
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
  ({ cause, payload, run }: TaskUndoContext<typeof Agent, "Act">) =>
    void log.push(`undo ${payload} of ${short(run.workKey)}: ${reasonOf(cause)}`)

const reasonOf = (cause: Cause.Cause<unknown>): string => {
  const reason = cause.reasons[0]
  if (reason?._tag === "Fail") return (reason.error as { readonly _tag: string })._tag
  return reason?._tag ?? "none"
}

describe("undoing a step that has no result", () => {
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
          .undo(undoing(log), { grace: 0 })
          .timeout("1 second")
        yield* settle(agent(log, task).run("mail", options))
        expect(log).toEqual(["act 1 as r/1", `undo mail of r/1: ${reason}`, "undo Begin"])
      })
  )

  it.effect("a running step is undone when the run is interrupted or times out", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const workflow = agent(log, acting(log, () => Effect.never).undo(undoing(log), { grace: 0 }))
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

  it.effect(
    "each failed attempt is compensated separately with `.undo(…).retry(…)`, but not with `.retry(…).undo(…)`",
    () =>
      Effect.gen(function* () {
        const ends = (attempt: number) => (attempt < 3 ? failing : Effect.void)
        const each: Array<string> = []
        const whole: Array<string> = []
        const all: Array<string> = []

        yield* valueOf(agent(each, acting(each, ends).undo(undoing(each)).retry({ times: 2 })).run("mail", options))
        yield* valueOf(agent(whole, acting(whole, ends).retry({ times: 2 }).undo(undoing(whole))).run("mail", options))
        yield* valueOf(
          agent(
            all,
            acting(all, ends)
              .retry({ times: 1 })
              .undo(undoing(all))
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
        .undo(() => Effect.fail("closed"))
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
        .undo(undoing(log), { grace: 0 })
        .catch(({ to }) => to.GivenUp("tired"))
      const workflow = agent(log, task)
      const { compensations, events } = yield* Testing.run(workflow, "mail")
      expect(compensations).toMatchObject([{ state: "Act", unfinished: true, payload: "mail" }])
      expect(Timeline.text(events)).toMatch(/↺ Act .*unfinished/)
      expect(Diagram.mermaid(workflow)).toContain("Act ↺<br/>undo")
    })
  )
})

describe("undoing branches that have no result", () => {
  const racing = (log: Array<string>) => {
    const undo = ({ cause, payload, result }: BranchUndoContext<typeof Agent, "Act", string>) =>
      void log.push(result === undefined ? `undo ${payload}: ${reasonOf(cause)}` : `undo ${result}`)
    return Agent.split("Act", {
      quick: () => succeedAfter(10, "quick"),
      slow: () => succeedAfter(100, "slow"),
      closed: () => failAfter(5, "closed"),
      other: () => succeedAfter(100, "other")
    }).undo({ quick: undo, slow: undo, closed: undo }, { grace: 0 })
  }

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
        .undo(({ index, item }) => void log.push(`undo ${item}, ${index}`), { grace: 0 })
        .join(Join.atLeast(1), ({ payload, to }) => (payload === "" ? to.GivenUp("") : to.Done(payload)))
      yield* valueOf(agent(log, task).run("mail"))
      expect(log).toEqual(["undo c, 2", "undo a, 0"])
    })
  )

  it.effect("a branch is compensated if it ends with a defect", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const task = Agent.split("Act", { one: () => Effect.die("no") })
        .undo({ one: ({ cause }) => void log.push(reasonOf(cause)) })
        .join(Join.all, ({ payload, to }) => (payload === "" ? to.GivenUp("") : to.Done(payload)))
      expect(Cause.hasDies(causeOf(yield* settle(agent(log, task).run("mail"))))).toBe(true)
      expect(log).toEqual(["Die", "undo Begin"])
    })
  )
})

// The Effect's `Cause` holds both a failure and an interruption, and the state's `catch` recovers from it.
it("a step is compensated when it fails and is interrupted at the same time", async () => {
  const lost: Effect.Effect<number, string> = Effect.race(Effect.fail("no"), Effect.interrupt)
  const undone: Array<string> = []
  const undo =
    (what: string) =>
    ({ result }: { readonly result: unknown }) =>
      void undone.push(result ? what : `unfinished ${what}`)
  const branches = Job.split("Work", { paid: () => 1, lost: () => lost })
    .undo({ paid: undo("branch") })
    .join(Join.all, done)
  const task = Job.task("Work", ({ to }) => Effect.map(lost, to.Done)).undo(undo("task"))
  const guarded = Job.task("Work", ({ to }) => to.Done(1))
    .undo(undo("guarded"))
    .guard((work) => Effect.tap(work, lost))
  await runLogged(Job.implement({ Work: branches.catch(({ to }) => to.Done(0)) }).run(0))
  await runLogged(Job.implement({ Work: task.catch(({ to }) => to.Done(0)) }).run(0))
  await runLogged(Job.implement({ Work: guarded.catch(({ to }) => to.Done(0)) }).run(0))
  expect(undone).toEqual(["branch", "unfinished task", "guarded"])
})
