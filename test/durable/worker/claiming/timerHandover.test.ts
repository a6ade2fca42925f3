/** A worker that cannot claim a run at its timer asks the other processes to, because nothing else would tell them. */
import { Effect } from "effect"
import { expect, it } from "vitest"
import { TimerHandover } from "../../../../src/durable/worker/claiming/TimerHandover.ts"
import { untyped } from "../../../support/loose.ts"

/** Only PostgreSQL's journal can ask, so this stands in for a worker. A request is under way until `answer` is called. */
const makeWorker = () => {
  const requests: Array<ReadonlyArray<string>> = []
  const tasks: Array<Effect.Effect<unknown>> = []
  const askOthersToPoll = (workflows: ReadonlyArray<string>) => Effect.succeed(requests.push(workflows))
  const worker = {
    unusedSlots: 1,
    shutdown: { hasBegun: false },
    code: { graph: { name: "Job" } },
    journal: { shortcuts: { askOthersToPoll } },
    now: () => 0,
    forkTask: (_: string, task: Effect.Effect<unknown>) => tasks.push(task)
  }
  const answer = () => Effect.runSync(tasks.shift()!)
  return { answer, handover: new TimerHandover(untyped<never>(worker)), requests, worker }
}

it.each([
  ["asks nobody while it has room", 20_000, {}, []],
  ["asks when it becomes full", 20_000, { unusedSlots: 0 }, [["Job"]]],
  ["asks when it begins to shut down", 20_000, { shutdown: { hasBegun: true } }, [["Job"]]],
  ["leaves a timer in a minute to the periodic polls", 60_000, { unusedSlots: 0 }, []]
])("a worker that has set a timer %s", (_, dueAt, change, expected) => {
  const { handover, requests, worker } = makeWorker()
  handover.recordTimer(dueAt)
  Object.assign(worker, change)
  handover.askIfUnavailable()
  expect(requests).toEqual(expected)
})

it("the timers that a full worker sets during a request share one more request", () => {
  const { answer, handover, requests, worker } = makeWorker()
  worker.unusedSlots = 0
  for (const dueAt of [1000, 2000, 3000]) handover.recordTimer(dueAt)
  expect(requests).toHaveLength(1)
  answer()
  expect(requests).toHaveLength(2)
  answer()
  expect(requests).toHaveLength(2)
})
