/** Whatever happens to an activity's request, its run ends, and its write is either kept on purpose or removed. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import type { ActivityContext, Branch, RunStatus } from "sluice/types"
import { passing } from "../../support/processes.ts"
import { inTurn } from "../../support/runs.ts"
import { Ledger } from "./Ledger.ts"

class Save extends Workflow.durable("Save", { timeout: "1 day" })
  .state("Write", Schema.Void, ["Done"])
  .exit("Done")
  .exit("Refused", Schema.Void, { rollback: true })
  .fallback(["Refused"])
  .start("Write") {}

type Answer = Effect.Effect<void, unknown>
type Work = Branch<ActivityContext, void, unknown, never>

interface Scenario {
  /** What each request does after it has written its row. The last answer repeats. */
  readonly answers: readonly [Answer, ...Array<Answer>]
  readonly policy?: (work: Work) => Work
  /** A second branch. */
  readonly other?: Answer
  readonly isRace?: true
  readonly blocks?: true
  /** What an operator does after three seconds. */
  readonly action?: "cancel" | "retry" | "shut down"
}

const timed = (work: Work) => work.timeout("5 seconds").retry({ times: 2 })
const hourly = (work: Work) => work.retry({ times: 100, delay: "1 hour" })
const [hang, lost, slow] = [Effect.never, Effect.fail("504"), Effect.sleep("6 seconds")]
const besideFailure = { other: Effect.delay(lost, "1 second") }
const losesRace = { other: Effect.sleep("1 second"), isRace: true } as const

const scenarios: ReadonlyArray<[name: string, status: RunStatus | "shut down", rows: number, Scenario]> = [
  ["hangs once, until its timeout", "done", 1, { answers: [hang, Effect.void], policy: timed }],
  ["always answers after its timeout", "undone", 0, { answers: [slow], policy: timed }],
  ["is slow while another branch fails", "undone", 0, { answers: [slow], ...besideFailure }],
  ["is slow and is cancelled", "cancelled", 0, { answers: [slow], action: "cancel" }],
  ["is slow and loses a race", "done", 0, { answers: [slow], ...losesRace }],
  ["loses one answer and retries", "done", 1, { answers: [lost, Effect.void], policy: timed }],
  ["is retried by an operator", "done", 1, { answers: [lost, Effect.void], blocks: true, action: "retry" }],
  ["hangs and is cancelled", "cancelled", 0, { answers: [hang], action: "cancel" }],
  ["hangs and loses a race", "done", 0, { answers: [hang], ...losesRace }],
  ["hangs at a shutdown", "shut down", 1, { answers: [hang], action: "shut down" }],
  ["awaits a retry at a shutdown", "shut down", 1, { answers: [lost], policy: hourly, action: "shut down" }],
  ["loses every answer", "undone", 0, { answers: [lost], policy: timed }],
  ["catches a lost answer", "done", 0, { answers: [lost], policy: (work) => work.catch(() => {}) }],
  ["awaits a retry and is cancelled", "cancelled", 0, { answers: [lost], policy: hourly, action: "cancel" }],
  ["awaits a retry while another branch fails", "undone", 0, { answers: [lost], policy: hourly, ...besideFailure }],
  ["awaits a retry and loses a race", "done", 0, { answers: [lost], policy: hourly, ...losesRace }],
  ["blocks its run and is cancelled", "cancelled", 0, { answers: [lost], blocks: true, action: "cancel" }]
]

const makeSave = (
  ledger: Ledger,
  { answers, blocks, isRace, other = Effect.void, policy = (work) => work }: Scenario
) => {
  const answer = inTurn(...answers)
  const write = Workflow.activity((value: string, { run }) => {
    ledger.insert(value, run.idempotencyKey)
    return answer
  }, Schema.Void)
    .policy(policy)
    .undo(({ run }) => ledger.removeByKey(run.workKey))
  const Write = Workflow.perform(Save, "Write", { row: write.with(() => "lamp"), other: () => other }).join(
    isRace ? Join.any : Join.all,
    ({ to }) => to.Done()
  )
  return Save.implement(
    { Write },
    { policy: (step) => step.catch(({ error, to }) => (blocks ? Effect.fail(error) : to.Refused())) }
  )
}

it.each(scenarios)("if an activity %s, its run is %s with %i rows", async (_, status, rows, scenario) => {
  const ledger = new Ledger()
  const ending = await Effect.gen(function* () {
    yield* Durable.start(Save, undefined, { id: "r" })
    yield* Effect.sleep("3 seconds")
    if (scenario.action === "shut down") return scenario.action
    if (scenario.action === "cancel") yield* Durable.cancel(Save, "r")
    if (scenario.action === "retry") yield* Durable.retry(Save, "r")
    yield* Effect.sleep("5 minutes")
    return (yield* Durable.get(Save, "r")).status
  }).pipe(
    Effect.provide(Layer.provide(Durable.layer(makeSave(ledger, scenario)), MemoryJournal.layer)),
    passing,
    Effect.runPromise
  )
  expect([ending, ledger.values.length]).toEqual([status, rows])
})
