/** The test kit explains what would otherwise make a test pass or fail for no visible reason. */
import assert from "node:assert"
import { describe, expect, it } from "@effect/vitest"
import { Data, Effect, Exit, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Testing from "sluice/testing"
import { onTestFinished, vi } from "vitest"
import { withLog } from "./verdict.ts"

class Job extends Workflow.durable("Job", { timeout: "7 days" })
  .state("Ask", Schema.Void, ["Done"])
  .exit("Done")
  .start("Ask") {}

const Ask = Job.task("Ask", async ({ to }) => to.Done())
  .retry({ times: 2 })
  .catch(({ to }) => to.Done())
const job = Job.implement({ Ask })
const check = (): never => assert.fail("wrong address")
const warningFor = (subject: string) => [expect.stringMatching(`inside the stub of ${subject}.*wrong address`)]

describe("an assertion that fails inside a stub", () => {
  const stubs = { Ask: Testing.stub(Ask, async () => check()) }

  it.each<[string, unknown]>([
    ["an async function", async () => check()],
    ["a plain function", check],
    ["an Effect", Effect.sync(check)],
    ["the cause of an error", () => Effect.try(check)],
    [
      "a generator",
      function* () {
        yield* Effect.sleep(1)
        check()
      }
    ],
    ["Vitest", async () => expect("wrong address").toBe("")],
    ["Jest", () => Promise.reject(Object.assign(new Error("wrong address"), { matcherResult: {} }))]
  ])("one warning names the state (%s)", async (_, stub) => {
    // The forms have different types, but none of them succeeds.
    const [, lines] = await withLog(Testing.run(job, undefined, { stubs: { Ask: stub as Effect.Effect<never> } }))
    expect(lines).toEqual(warningFor("state 'Ask'"))
  })

  it("a crash test warns once, and the catch still runs", async () => {
    const [{ outcome }, lines] = await withLog(Testing.crashes(job, undefined, { stubs }))
    expect([outcome?._tag, lines]).toEqual(["Done", warningFor("state 'Ask'")])
  })

  it("the warning names a branch, the items or a stubbed workflow", async () => {
    const Split = Job.split("Ask", { mail: async () => 1 }).join(Join.allSettled({}), ({ to }) => to.Done())
    const Each = Job.forEach(
      "Ask",
      () => [1, 2],
      async () => 1
    ).join(Join.allSettled({}), ({ to }) => to.Done())
    const tests: Record<string, Effect.Effect<unknown>> = {
      "branch 'mail' of state 'Ask'": Testing.run(Job.implement({ Ask: Split }), undefined, {
        stubs: { Ask: Testing.branches(Split, { mail: async () => check() }) }
      }),
      "the items of state 'Ask'": Testing.run(Job.implement({ Ask: Each }), undefined, {
        stubs: { Ask: Testing.items(Each, async () => check()) }
      }),
      "workflow 'Job'": Effect.provide(Effect.exit(Job.run(undefined)), Testing.layer(Job, Effect.sync(check)))
    }
    for (const [subject, test] of Object.entries(tests))
      expect((await withLog(test))[1]).toEqual(expect.arrayContaining(warningFor(subject)))
  })

  it("a stub that simulates an outage gets no warning", async () => {
    const down = Testing.stub(Ask, () => Promise.reject(new Error("503")))
    expect((await withLog(Testing.run(job, undefined, { stubs: { Ask: down } })))[1]).toEqual([])
  })

  it.effect("the warning is printed although `it.effect` silences the console", () =>
    Effect.gen(function* () {
      const log = vi.spyOn(console, "log").mockImplementation(() => {})
      onTestFinished(() => log.mockRestore())
      yield* Testing.run(job, undefined, { stubs })
      expect(log.mock.calls.map(String)).toEqual(warningFor("state 'Ask'"))
    })
  )
})

class Chore extends Workflow.define("Chore").state("Ask", Schema.Void, ["Done"]).exit("Done").start("Ask") {}

describe("`patience`", () => {
  const ranOut = [expect.stringContaining("`patience` ran out in state 'Ask' after 5ms")]

  it("a warning explains the timeout of a run whose Promise is slow", async () => {
    const slow = Chore.implement({ Ask: ({ to }) => new Promise(() => {}).then(() => to.Done()) })
    const [{ error }, lines] = await withLog(Testing.run(slow, undefined, { patience: 5, timeout: "7 days" }))
    expect([error, lines]).toMatchObject([{ _tag: "RunTimeout" }, ranOut])
  })

  it("a warning explains why real work counts as stuck, but a stub may hang in silence", async () => {
    const slow = Chore.implement({
      Ask: ({ to }) =>
        Effect.as(
          Effect.callback<void>(() => {}),
          to.Done()
        )
    })
    const options = { patience: 5 }
    expect((await withLog(Testing.run(slow, undefined, options)))[1]).toEqual(ranOut)
    expect((await withLog(Testing.run(slow, undefined, { ...options, stubs: { Ask: Effect.never } })))[1]).toEqual([])
  })
})

it.effect("`assertReport` accepts a placeholder for a cause, which `report.error` still has", () =>
  Effect.gen(function* () {
    class BankError extends Data.TaggedError("BankError")<{ cause: unknown }> {}
    const declined = Effect.fail(new BankError({ cause: new Error("card declined") }))
    const report = yield* Testing.run(Chore.implement({ Ask: ({ to }) => Effect.as(declined, to.Done()) }), undefined)
    Testing.assertReport(report, { exit: Exit.fail(new BankError({ cause: "anything" })) })
    expect(report.error).toHaveProperty("cause.message", "card declined")
  })
)

it.effect("a handler in memory can start a durable run in a test, through a client", () =>
  Effect.gen(function* () {
    class Main extends Workflow.define("Main").state("Start", Schema.Void, ["Done"]).exit("Done").start("Start") {}
    const main = Main.implement({ Start: ({ to }) => Effect.as(Durable.start(Job, undefined, { id: "j" }), to.Done()) })
    const test = Testing.run(main, undefined)
    const client = Durable.client(Job).pipe(Layer.provide(MemoryJournal.layer))
    expect(yield* Effect.provide(Effect.all([test, Durable.list(Job)]), client)).toMatchObject([
      { outcome: { _tag: "Done" } },
      [{ id: "j" }]
    ])
  })
)
