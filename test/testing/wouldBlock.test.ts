/** `Testing.run` warns once for each state where production would block a run, and nowhere else. */
import assert from "node:assert"
import { Duration, Effect, Layer, Schema } from "effect"
import { Join, RunCancelled, RunTimeout, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Testing from "sluice/testing"
import { describe, expect, it } from "vitest"
import { withLog } from "./verdict.ts"

const down = Effect.fail("503")
type Work = Effect.Effect<unknown, string>

interface Script {
  readonly send?: Work
  readonly print?: Work
  readonly ship?: Work
  readonly refund?: Work
  readonly isCaught?: true
  readonly input?: number
  readonly fee?: number
  readonly approval?: number
  readonly cancelAt?: number
}

/** Each call makes new definitions, because a state warns only once in a process. */
const makeShop = (script: Script) => {
  const { fee = 1, print = Effect.void, refund = Effect.void, send = Effect.void } = script
  const child = <const Name extends string>(name: Name) =>
    Workflow.durable(name, { timeout: "1 day" }).state("Send", Schema.Int, ["Sent"]).exit("Sent").start("Send")
  class Mail extends child("Mail") {}
  class Print extends child("Print") {}
  class Order extends Workflow.durable("Order", { timeout: "7 days" })
    .signal("Approval", Schema.Int)
    .state("Charge", Schema.Int, ["Notify"])
    .state("Notify", Schema.Int, ["Copy", "Failed"])
    .state("Copy", Schema.Void, ["Approve"])
    .state("Approve", Schema.Void, ["Ship"])
    .state("Ship", Schema.Void, ["Shipped"])
    .exit("Shipped")
    .exit("Failed", Schema.Void, { rollback: true })
    .start("Charge") {}
  const mail = Mail.implement({
    Send: Mail.task("Send", ({ to }) => Effect.as(send, to.Sent())).undo(() => Effect.void)
  })
  const printer = Print.implement({ Send: ({ to }) => Effect.as(print, to.Sent()) })
  const Notify = Order.task(
    "Notify",
    Workflow.call(Mail, () => 1, { Sent: ({ to }) => to.Copy() })
  )
  const order = Order.implement({
    Charge: Order.task("Charge", ({ to }) => to.Notify(fee)).undo(() => refund, { retry: { times: 0 } }),
    Notify: script.isCaught ? Notify.catch(({ to }) => to.Failed()) : Notify,
    Copy: Order.split("Copy", { mail: Workflow.call(Mail, () => 1), print: Workflow.call(Print, () => 1) }).join(
      Join.allSettled,
      ({ to }) => to.Approve()
    ),
    Approve: Order.wait("Approve", { Approval: ({ to }) => to.Ship() }),
    Ship: Order.task("Ship", ({ to }) => Effect.as(script.ship ?? Effect.void, to.Shipped())).timeout("1 minute")
  })
  const signals = [{ at: "1 hour", signal: "Approval", payload: script.approval ?? 1 }] as const
  const children = Layer.merge(Testing.inMemory(mail), Testing.inMemory(printer))
  const inMemory = Testing.run(order, script.input ?? 1, { signals, interruptAt: script.cancelAt })
  const process = [Durable.layer(mail), Durable.layer(printer)] as const
  return {
    Mail,
    children,
    order,
    printer,
    inMemory: Effect.provide(inMemory, children),
    durable: Testing.runDurable(order, 1, { signals, process, cancelAt: script.cancelAt, onBlocked: () => undefined })
  }
}

const warnedStates = async (test: Effect.Effect<unknown>) =>
  (await withLog(test))[1].flatMap((line) => {
    const [, state, workflow] = line.match(/^State '(\w+)' of workflow '(\w+).*would be blocked.*runDurable/) ?? []
    return state === undefined ? [] : [`${workflow}.${state}`]
  })

/** Succeeds in the first call only. */
const failsLater = () => {
  let calls = 0
  return Effect.suspend(() => (calls++ === 0 ? Effect.void : Effect.delay(down, 5)))
}

describe("the warning names the states in which a journal first blocks a run", () => {
  it.each<[string, () => Script, ReadonlyArray<string>]>([
    ["a failure", () => ({ ship: down }), ["Order.Ship"]],
    ["a defect", () => ({ ship: Effect.die("bug") }), ["Order.Ship"]],
    ["a step's timeout", () => ({ ship: Effect.never }), ["Order.Ship"]],
    ["a failure whose rollback fails too", () => ({ ship: down, refund: down }), ["Order.Ship"]],
    ["an invalid payload of a transition", () => ({ fee: 0.5 }), ["Order.Charge"]],
    ["a child's failure", () => ({ send: down }), ["Mail.Send"]],
    ["a child's failure that the parent catches", () => ({ send: down, isCaught: true }), ["Mail.Send"]],
    ["a child's timeout", () => ({ send: Effect.never }), ["Order.Notify"]],
    [
      "two children side by side",
      () => ({ send: failsLater(), print: Effect.delay(down, 9) }),
      ["Mail.Send", "Print.Send"]
    ],
    ["no failure", () => ({}), []],
    ["a cancellation", () => ({ cancelAt: 1000 }), []],
    ["a cancellation whose rollback fails", () => ({ cancelAt: 1000, refund: down }), []],
    [
      "a step that dies when it is cancelled",
      () => ({ cancelAt: 3_601_000, ship: Effect.ensuring(Effect.never, Effect.die("bug")) }),
      []
    ],
    ["a child's timeout that the parent catches", () => ({ send: Effect.never, isCaught: true }), []],
    ["a failed rollback at an exit", () => ({ send: Effect.never, isCaught: true, refund: down }), []],
    ["an invalid signal, after which the run times out", () => ({ approval: 0.5 }), []]
  ])("%s", async (_, script, expected) => {
    expect(await warnedStates(makeShop(script()).inMemory)).toEqual(expected)
    const [{ blocked }, log] = await withLog(makeShop(script()).durable)
    const states = blocked.map(({ state, workflow }) => `${workflow}.${state}`)
    expect(expected.length === 0 ? states : states.slice(0, expected.length)).toEqual(expected)
    expect(log.join()).not.toContain("would be blocked")
  })
})

it("a state warns once, however many tests fail there", async () => {
  const { inMemory } = makeShop({ ship: down })
  expect(await warnedStates(Effect.andThen(inMemory, inMemory))).toEqual(["Order.Ship"])
})

it("a failure that production never reaches, because a child is blocked first, gets no warning", async () =>
  expect(await warnedStates(makeShop({ print: down, ship: down }).inMemory)).toEqual(["Print.Send"]))

it("an invalid input gets no warning, because production refuses it", async () =>
  expect(await warnedStates(makeShop({ input: 0.5 }).inMemory)).toEqual([]))

it("a workflow that may run in memory gets no warning", async () => {
  class Job extends Workflow.define("Job").state("Work", Schema.Void, ["Done"]).exit("Done").start("Work") {}
  expect(
    await warnedStates(Testing.run(Job.implement({ Work: ({ to }) => Effect.as(down, to.Done()) }), undefined))
  ).toEqual([])
})

it("a handler that fails only for lack of a journal gets no warning", async () => {
  const { children, Mail, order } = makeShop({})
  const stubs = { Charge: Effect.andThen(Effect.orDie(Durable.start(Mail, 1)), Effect.never) }
  expect(await warnedStates(Effect.provide(Testing.run(order, 1, { stubs }), children))).toEqual([])
})

it("an assertion in a stub gets only its own warning, and a later failure of that state still warns", async () => {
  const { children, order } = makeShop({})
  const test = (Charge: Effect.Effect<never>) => Effect.provide(Testing.run(order, 1, { stubs: { Charge } }), children)
  expect((await withLog(test(Effect.sync(() => assert.fail("wrong")))))[1]).toEqual([
    expect.stringContaining("An assertion failed")
  ])
  expect(await warnedStates(test(Effect.die("503")))).toEqual(["Order.Charge"])
})

it.each([
  ["a defect", Effect.die("503"), ["Mail.Send"]],
  ["a timeout", Effect.fail(new RunTimeout({ workflow: "Mail", duration: Duration.days(1) })), []],
  ["a cancellation", Effect.fail(new RunCancelled({ workflow: "Mail", runId: "m" })), []]
])(
  "`Testing.runDurable` warns of a child's stub only if the real child would be blocked: %s",
  async (_, stub, expected) => {
    const { Mail, order, printer } = makeShop({ isCaught: true })
    const process = [Testing.layer(Mail, stub as Effect.Effect<never>), Durable.layer(printer)] as const
    expect(await warnedStates(Testing.runDurable(order, 1, { process }))).toEqual(expected)
  }
)

it.each([
  ["a failure that a tag's `concurrency` prevents", { concurrency: 1 }, 1, []],
  ["a failure that a tag's `rate` prevents", { rate: { limit: 1, window: "1 minute" } }, 1, []],
  ["a failure within the limit", { concurrency: 2 }, 0, ["Job.Work"]]
] as const)(
  "a limited child warns only if production would have started it too: %s",
  async (_, limit, capacity, expected) => {
    class Job extends Workflow.durable("Job", { timeout: "1 day" })
      .tag("pool", Schema.String, limit)
      .state("Work", Schema.Void, ["Done"])
      .exit("Done")
      .start("Work") {}
    class Batch extends Workflow.durable("Batch", { timeout: "1 day" })
      .state("Each", Schema.Void, ["Done"])
      .exit("Done")
      .start("Each") {}
    let calls = 0
    const serve = Effect.acquireUseRelease(
      Effect.sync(() => ++calls),
      (count) => Effect.delay(count > capacity ? down : Effect.void, "1 second"),
      () => Effect.sync(() => calls--)
    )
    const job = Job.implement({ Work: ({ to }) => Effect.as(serve, to.Done()) })
    const jobs = Batch.forEach(
      "Each",
      () => [1, 2, 3],
      Workflow.call(Job, () => undefined)
    )
    const batch = Batch.implement({ Each: jobs.join(Join.all, ({ to }) => to.Done()) })
    expect(await warnedStates(Effect.provide(Testing.run(batch, undefined), Testing.inMemory(job)))).toEqual(expected)
    const process = Durable.layer(job, { tags: () => ({ pool: "main" }) })
    const [{ blocked }] = await withLog(Testing.runDurable(batch, undefined, { process }))
    expect(blocked.length > 0).toBe(expected.length > 0)
  }
)
