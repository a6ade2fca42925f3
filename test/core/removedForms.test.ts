/** JavaScript may still use a form that has been removed. Ignoring it would silently change what a run does. */
import { inspect } from "node:util"
import { describe, expect, it } from "@effect/vitest"
import { Cause, Effect, Equal, Formatter, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Testing from "sluice/testing"
import type { RunInfo } from "sluice/types"
import { declare } from "../support/bothWays.ts"
import { begin, DurableOrder, done, durably, dying, Order, throwing } from "./optionCases.ts"

// Every cast in this file stands for JavaScript.
const split = Order.split("Pay", { card: () => 1 })
const task = Order.task("Pay", done)
const each = Order.forEach(
  "Pay",
  () => [1],
  () => 1
)
const activity = Workflow.activity(() => 1, Schema.Int)
const calling =
  (target: object, method: string, ...args: ReadonlyArray<unknown>) =>
  () =>
    Reflect.apply(Reflect.get(target, method), target, args)
const undo = () => {}
const joining = (rule: unknown) => () => Order.implement({ Pay: split.join(rule as typeof Join.all, done) })

it.for<readonly [string, () => unknown, string | RegExp]>([
  ["`oneAtATime`", () => throwing["Builder.tag"]!({ oneAtATime: true }), /'oneAtATime'.*`concurrency`/],
  ["`stopWithin`", () => throwing["Scheduler.layer"]!({ stopWithin: 5 }), /'stopWithin'.*`shutdownTimeout`/],
  ["`readBack`", () => throwing["durable.layer"]!({ readBack: false }), "unknown option 'readBack'"],
  [
    "`onFailure`",
    () => Order.implement({ Pay: done }, { onFailure: "block" as never }),
    /'onFailure'.*Workflow\.durable/
  ],
  [
    "`rollback`",
    () => Order.implement({ Pay: done }, { rollback: (() => false) as never }),
    /'rollback'.*go to an exit/
  ],
  ["`early` on a wait", () => Reflect.apply(Order.wait, Order, ["Pay", {}, { early: "drop" }]), "`.signal`"],
  ["`X.call`", () => Reflect.apply(Order.call, Order, ["Pay", Order, () => {}, {}]), "Workflow.call(Child"],
  ["`.compensate` on a task", calling(task, "compensate", {}), "state 'Pay': .compensate was removed: use .undo("],
  ["`.compensate` on a split", calling(split, "compensate", { card: undo }), ".compensate was removed: use .undo("],
  ["`.compensate` on a forEach", calling(each, "compensate", undo), ".compensate was removed: use .undo("],
  ["`.compensate` on an activity", calling(activity, "compensate", undo), ".compensate was removed: use .undo("],
  ["`unfinished` on a task", calling(task, "undo", undo, { unfinished: undo }), "'unfinished' was removed: .undo also"],
  ["`unfinished` on a split", calling(split, "undo", { card: undo }, { unfinished: true }), "'unfinished' was removed"],
  ["`uninterruptible`", calling(each, "undo", undo, { uninterruptible: true }), "use { grace: Infinity }"],
  ["an undo of a join", calling(split.join(Join.all, done), "undo", undo), "put it before `.join`"],
  ["an undo of a catch", calling(task.catch(done), "undo", undo), "put it before the catch"],
  ["a second undo", calling(task.undo(undo), "undo", undo), "two compensations for its work"],
  ["`Join.settled`", joining(Reflect.get(Join, "settled")), "is not a join rule"],
  ["an old join rule", joining({ _tag: "quorum", count: 1 }), "is not a join rule"],
  ["an old join rule with a function", joining({ _tag: "quorum", count: () => 1 }), "is not a join rule"],
  [
    "a cell",
    () => begin().store({ total: { _tag: "Cell", schema: Schema.Int, initial: 0 } as never }),
    "`.store(schemas, initialValues)`"
  ]
])("%s throws", ([, use, message]) => expect(use).toThrow(message))

it.for<readonly [string, ReturnType<(typeof dying)[string]>, RegExp]>([
  ["`stop({ within })`", dying["Scheduler.stop"]!({ within: 5 }), /'within'.*`shutdownTimeout`/],
  [
    "`retry({ state })`",
    durably(Durable.retry(DurableOrder, "o", { state: "Pay", payload: 1 } as never)),
    /'payload'.*`from`/
  ]
])("%s dies", ([, use, message]) => expect(Effect.runPromise(Effect.scoped(use))).rejects.toThrow(message))

it.effect.each([
  ["value", "use `result`"],
  ["workKey", "use `run.workKey`"]
] as const)("an undo that reads the old field `%s` fails", ([field, advice]) => {
  class Pay extends Workflow.define("Pay")
    .state("Charge", Schema.Void, ["Refused"])
    .exit("Refused", Schema.Void, { rollback: true })
    .start("Charge") {}
  const Charge = Pay.task("Charge", ({ to }) => to.Refused()).undo((context) => void Reflect.get(context, field))
  return Effect.map(Effect.flip(Pay.implement({ Charge }).run(undefined)), ({ failures }) =>
    expect(Cause.pretty(failures[0]!.cause)).toContain(advice)
  )
})

it("`.undo` with a function for each target says what to write", () => {
  const Pay = Reflect.apply(task.undo, task, [{ Done: undo }])
  expect(() => Order.implement({ Pay })).toThrow("`.undo` takes one function for all targets")
})

it.effect("no `.catch` hides that an async handler has read `run.key`", () => {
  class Pay extends Workflow.define("Pay")
    .state("Charge", Schema.Void, ["Paid", "Declined"])
    .exit("Paid")
    .exit("Declined")
    .start("Charge") {}
  const Charge = Pay.task("Charge", async ({ run, to }) => (Reflect.get(run, "key") ? to.Paid() : to.Declined())).catch(
    ({ to }) => to.Declined()
  )
  return Effect.map(Effect.exit(Pay.implement({ Charge }).run(undefined)), (exit) =>
    expect(exit._tag === "Failure" && Cause.pretty(exit.cause)).toContain("write `run.idempotencyKey`")
  )
})

describe("options in the wrong place", () => {
  const options = { final: true }

  it.for<readonly [method: keyof ReturnType<typeof begin>, ...args: Array<unknown>]>([
    ["exit", "Other", { rollback: true }],
    ["signal", "Other", { early: "drop" }],
    ["signal", "Other", undefined, { reply: { early: "drop" } }],
    ["event", "Other", { keep: true }],
    ["state", "Other", options, ["Done"]],
    ["state", "Other", ["Done"], options],
    ["tag", "customer", { concurrency: 1 }],
    ["store", { total: { initial: 0 } }],
    ["store", { total: 0 }],
    ["failure", options],
    ["places", { Other: { payload: options } }],
    ["signals", { Other: { payload: { early: "drop" } } }],
    ["signals", { Other: { reply: true } }],
    ["events", { Other: { payload: { keep: true } } }]
  ])("`.%s` rejects them in place of a schema (%j, %j)", ([method, ...args]) => {
    expect(() => Reflect.apply(begin()[method] as () => void, undefined, args)).toThrow("must be a schema")
  })

  it("`.state` and `.phase` reject them in place of their targets", () => {
    expect(() => Reflect.apply(begin().state, undefined, ["Other", Schema.Void, options])).toThrow("must be an array")
    expect(() => Reflect.apply(begin().phase, undefined, ["Other", ["Pay"], options])).toThrow("must be an array")
  })

  it("`.journal` rejects them in place of a schema", () => {
    const [split, forEach] = [
      Order.split("Pay", { air: () => 1 }),
      Order.forEach(
        "Pay",
        () => [1],
        () => 1
      )
    ]
    expect(() => split.journal({ air: options } as never)).toThrow("must be a schema")
    expect(() => forEach.journal(options as never)).toThrow("must be a schema")
  })

  it("a split rejects the `.policy` of a forEach", () => {
    const split = Order.split("Pay", { air: () => 1 })
    expect(() => split.policy((() => {}) as never)).toThrow("a function for each branch")
  })

  it.for(["Nope", async () => true])("`wait` rejects an `until` that no run can reach (%s)", async (until) => {
    const waiting = durably(Durable.wait(DurableOrder, "o", { until } as never))
    await expect(Effect.runPromise(Effect.scoped(waiting))).rejects.toThrow("must be the name of a state")
  })
})

describe.for([
  ["in memory", Testing.run],
  ["with a journal", Testing.runDurable]
] as const)("`run` %s", ([, test]) => {
  class Trip extends declare("Trip", test === Testing.runDurable)
    .signal("Go")
    .state("Book", Schema.Void, ["Pack"])
    .state("Pack", Schema.Void, ["Wait"])
    .state("Wait", Schema.Void, ["Sleep"])
    .state("Sleep", Schema.Void, ["Rest"])
    .state("Rest", Schema.Void, [])
    .exit("Off", Schema.Void, { rollback: true })
    .phase("Resting", ["Rest"], ["Off"])
    .start("Book") {}

  const collectRuns = Effect.suspend(() => {
    const runs: Array<readonly [string, RunInfo]> = []
    const see =
      (where: string) =>
      ({ run }: { readonly run: RunInfo }) =>
        void runs.push([where, run])
    const seeing = <C extends { readonly run: RunInfo }, A>(where: string, context: C, result: A) => {
      see(where)(context)
      return result
    }
    const trip = Trip.implement({
      Book: Trip.task("Book", async (context) => seeing("an async handler", context, context.to.Pack())).undo(
        see("an undo")
      ),
      Pack: Trip.split("Pack", { bag: see("a branch") })
        .journal({ bag: Schema.Void })
        .undo({ bag: see("a branch's undo") })
        .join(Join.all, (context) => seeing("a join", context, context.to.Wait())),
      Wait: Trip.wait("Wait", { Go: (context) => seeing("a signal handler", context, context.to.Sleep()) }),
      Sleep: Trip.task("Sleep", (context) => seeing("a handler", context, context.to.Rest.after("1 hour"))),
      ...Workflow.phase(Trip, "Resting", { Rest: Trip.wait("Rest", {}) }, (step) =>
        step.after(
          (context) => seeing("a timer's limit", context, new Date(7_200_000)),
          (context) => seeing("a timer", context, context.to.Off())
        )
      )
    })
    return Effect.as((test as typeof Testing.run)(trip, undefined, { signals: [{ at: 1, signal: "Go" }] }), runs)
  })

  it.effect("throws if `key` is read, in every context", () =>
    Effect.map(collectRuns, (runs) => {
      expect(new Set(runs.map(([where]) => where)).size).toBe(9)
      for (const [where, run] of runs) expect(() => Reflect.get(run, "key"), where).toThrow("`run.idempotencyKey`")
    })
  )

  it.effect("can be copied, printed and compared like a plain object", () =>
    Effect.map(collectRuns, (runs) => {
      for (const [, run] of runs) {
        const plain = { ...run }
        expect(plain).toMatchObject({ id: expect.any(String), idempotencyKey: expect.any(String) })
        expect(run).toStrictEqual(plain)
        expect(structuredClone(run)).toEqual(plain)
        expect(JSON.stringify(run)).toBe(JSON.stringify(plain))
        expect(Formatter.format(run)).toBe(Formatter.format(plain))
        expect(inspect(run)).toMatch(/^{\s+id: /)
        expect(Equal.equals(run, plain)).toBe(true)
      }
    })
  )
})

it.effect("a durable run can store its `run` as part of a payload", () => {
  class Audit extends Workflow.durable("Audit", { timeout: "1 day" })
    .state("Write", Schema.Void, ["Done"])
    .exit("Done", Schema.Struct({ run: Schema.Struct({ id: Schema.String }), all: Schema.Unknown }))
    .start("Write") {}
  const audit = Audit.implement({ Write: ({ run, to }) => to.Done({ run, all: run }) })
  return Effect.map(Testing.runDurable(audit, undefined, { id: "a" }), ({ exit, outcome, stuck }) =>
    expect(outcome?.payload, stuck?.detail ?? (exit?._tag === "Failure" ? Cause.pretty(exit.cause) : "")).toMatchObject(
      { run: { id: "a" }, all: { id: "a" } }
    )
  )
})
