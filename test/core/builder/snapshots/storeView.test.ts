/** What watching a run's store may cost, and how long it may keep a consumer waiting. */
import { expect, it } from "@effect/vitest"
import { Effect, type Scheduler } from "effect"
import { Workflow } from "sluice"
import { StoreView } from "../../../../src/core/builder/snapshots/StoreView.ts"

const watch = (value: unknown) => {
  const values = new Map([["value", value]])
  const view = new StoreView({ value: Workflow.type<unknown>(), count: Workflow.type<number>() }, values, () => {})
  expect(view.current.value === value).toBe(true)
  return { values, view }
}

it("a stored object is never inspected, even if it looks like a list", () => {
  let reads = 0
  watch(Object.defineProperty({}, "length", { get: () => reads++ }))
  expect(reads).toBe(0)
})

it.each([
  { length: 100, writes: 50, turns: 0 },
  { length: 101, writes: 50, turns: 1 },
  { length: 1000, writes: 50, turns: 9 },
  { length: 1000, writes: 3, turns: 4 },
  { length: 1000, writes: 0, turns: 1 }
])(
  "beside a list of $length items, a run that writes in $writes turns keeps a consumer waiting for $turns",
  ({ length, turns, writes }) => {
    const { values, view } = watch(Array(length).fill(0))
    const tasks: Array<() => void> = []
    const dispatcher = { scheduleTask: (task: () => void) => void tasks.push(task), flush: () => {} }
    const scheduler: Scheduler.Scheduler = {
      executionMode: "async",
      shouldYield: () => false,
      makeDispatcher: () => dispatcher
    }
    Effect.runFork(view.waitOutBurst(), { scheduler })
    for (const [turn, task] of tasks.entries()) {
      if (turn < writes) values.set("count", turn)
      task()
    }
    expect(tasks).toHaveLength(turns)
  }
)
