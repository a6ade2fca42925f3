/** Calling `work` is rejected inside a durable run, but allowed concurrently with one. */
import { Effect, Latch, Schema } from "effect"
import { CompensationFailed, Rejected, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { open, work } from "sluice/promise"
import { describe, expect, it } from "vitest"

class Other extends Workflow.durable("Other", { timeout: Infinity })
  .state("Do", Schema.Void, ["Done"])
  .exit("Done")
  .start("Do") {}

const other = Other.implement({ Do: ({ to }) => to.Done() })

class Task extends Workflow.durable("Task", { timeout: Infinity })
  .state("Do", Schema.Void, ["Undone"])
  .exit("Undone", Schema.Void, { rollback: true })
  .failure(Rejected)
  .failure(CompensationFailed)
  .start("Do") {}

const taskOf = (step: () => Promise<unknown>, undo: () => Promise<unknown> = async () => {}) =>
  Task.implement({
    Do: Task.task("Do", async ({ to }) => {
      await step()
      return to.Undone()
    }).undo(undo)
  })

const journal = MemoryJournal.layer
const working = () => work(other, { journal }).then(() => "worked", String)
const nextTurn = () => new Promise((resolve) => setImmediate(resolve))

describe("processing pending runs with `work()`", () => {
  it("`work()` rejects inside an async handler or compensation, even after an `await`", async () => {
    const results: Array<string> = []
    const calling = async () => {
      results.push(await working())
      await nextTurn()
      results.push(await working())
      const effect = Effect.provide(Durable.work(Durable.layer(other)), journal)
      results.push(await Effect.runPromise(effect).then(() => "worked", String))
    }
    await using tasks = await open(taskOf(calling, calling), { journal })
    await tasks.wait(await tasks.start(undefined))
    expect(results).toEqual(Array(6).fill(expect.stringContaining("within a run of workflow 'Task'")))
  })

  // `work()` is forbidden inside a step. Being resumed by a step must not count as being inside it.
  it("`work()` is not mistaken for a forbidden call inside a step when a step merely wakes the caller", async () => {
    const [begun, mayEnd] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
    let resume = () => {}
    const resumed = Effect.callback<void>((done) => {
      resume = () => done(Effect.void)
    })
    const inFiber = Effect.runPromise(Effect.andThen(resumed, Effect.promise(working)))
    const task = taskOf(() => {
      resume()
      begun.openUnsafe()
      return Effect.runPromise(mayEnd.await)
    })
    await using tasks = await open.client(Task, { journal })
    await tasks.start(undefined)
    const first = work(task, { journal })
    await Effect.runPromise(begun.await)
    const results = await Promise.all([inFiber, working(), working()])
    mayEnd.openUnsafe()
    await first
    expect([...results, await working()]).toEqual(Array(4).fill("worked"))
  })

  // `work()` is forbidden inside a step. The callback inherits the step's async context, but is no longer inside it.
  it("a step's leftover callback may call `work()` once the step's run has ended", async () => {
    const ended = Latch.makeUnsafe()
    let later: Promise<string> | undefined
    const task = taskOf(async () => {
      later = Effect.runPromise(ended.await).then(nextTurn).then(working)
    })
    await using tasks = await open(task, { journal })
    await tasks.wait(await tasks.start(undefined))
    ended.openUnsafe()
    expect(await later).toBe("worked")
  })
})
