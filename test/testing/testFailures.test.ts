/** The test kit explains what would otherwise make a test pass or fail for no visible reason. */
import assert from "node:assert"
import { describe, expect, it } from "@effect/vitest"
import { Data, Effect, Exit, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Testing from "sluice/testing"
import { withLog } from "./verdict.ts"

class Job extends Workflow.durable("Job", { timeout: "7 days" })
  .state("Ask", Schema.Void, ["Done"])
  .exit("Done")
  .start("Ask") {}

class Chore extends Workflow.define("Chore").state("Ask", Schema.Void, ["Done"]).exit("Done").start("Ask") {}

const Ask = Job.task("Ask", async ({ to }) => to.Done())
  .retry({ times: 2 })
  .catch(({ to }) => to.Done())
const job = Job.implement({ Ask })
const check = (): never => assert.fail("wrong address")
const expectFailure = (test: Effect.Effect<unknown>) => expect(Effect.runPromise(test)).rejects.toThrow("wrong address")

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
  ])("fails the test, although a catch handles it (%s)", (_, stub) =>
    // The forms have different types, but none of them succeeds.
    expectFailure(Testing.run(job, undefined, { stubs: { Ask: stub as Effect.Effect<never> } }))
  )

  it("fails a crash test", () => expectFailure(Testing.crashes(job, undefined, { stubs })))

  it("fails a test of a workflow in memory", () => {
    const Ask = Chore.task("Ask", async ({ to }) => to.Done()).catch(({ to }) => to.Done())
    return expectFailure(
      Testing.run(Chore.implement({ Ask }), undefined, { stubs: { Ask: Testing.stub(Ask, async () => check()) } })
    )
  })

  it("fails the test if it replaces a branch, the items or a workflow", async () => {
    const Parent = Workflow.durable("Parent", { timeout: "1 day" })
      .state("Call", Schema.Void, ["Done"])
      .exit("Done")
      .start("Call")
    const parent = Parent.implement({ Call: Workflow.call(Job, () => undefined, { Done: ({ to }) => to.Done() }) })
    const child = Testing.layer(Job, Effect.sync(check))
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
      "a workflow outside the kit's runs": Effect.provide(Effect.exit(Job.run(undefined)), child),
      "a child in `process`": Testing.runDurable(parent, undefined, { process: child }),
      "a child that the test provides": Effect.provide(Testing.run(parent, undefined), child),
      "a child in a search": Testing.explore(parent, undefined, {
        world: Testing.world({}),
        services: child,
        invariant: () => true
      })
    }
    for (const test of Object.values(tests)) await expectFailure(test)
  })

  it("a stub that simulates an outage does not fail the test", async () => {
    const down = Testing.stub(Ask, () => Promise.reject(new Error("503")))
    expect((await withLog(Testing.run(job, undefined, { stubs: { Ask: down } })))[1]).toEqual([])
  })
})

describe("`patience`", () => {
  const never = () => new Promise(() => {})
  const slowChore = Chore.implement({ Ask: ({ to }) => never().then(() => to.Done()) })
  const slowJob = Job.implement({
    Ask: Job.task("Ask", ({ to }) => never().then(() => to.Done()))
      .timeout("1 minute")
      .catch(({ to }) => to.Done())
  })

  it("is needed to go on without a pending Promise", async () => {
    const tests: ReadonlyArray<Effect.Effect<unknown>> = [
      Testing.run(slowChore, undefined, { timeout: "7 days" }),
      Testing.runDurable(slowJob, undefined),
      Testing.crashes(slowJob, undefined)
    ]
    await Promise.all(
      tests.map((test) => expect(Effect.runPromise(test)).rejects.toThrow("A Promise in state 'Ask' was still pending"))
    )
  })

  it("lets a Promise that hangs on purpose time out", async () => {
    const [{ error }, lines] = await withLog(Testing.run(slowChore, undefined, { patience: 5, timeout: "7 days" }))
    expect([error, lines]).toMatchObject([{ _tag: "RunTimeout" }, []])
    const [report] = await withLog(Testing.runDurable(slowJob, undefined, { patience: 5 }))
    Testing.assertReport(report, { outcome: "Done", duration: "1 minute" })
  })

  it("is named if a test does not expect its run to be stuck", async () => {
    const slow = Chore.implement({
      Ask: ({ to }) =>
        Effect.as(
          Effect.callback<void>(() => {}),
          to.Done()
        )
    })
    const [report] = await withLog(Testing.run(slow, undefined, { patience: 5 }))
    expect(() => Testing.assertReport(report, { outcome: "Done" })).toThrow("raise the test's `patience`")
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
