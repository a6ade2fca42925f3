/** Activities in memory. `test/durable/activities` covers crashes and deploys. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Context, Effect, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Testing from "sluice/testing"
import type { CompleteActivity } from "sluice/types"
import { causeOf, failureOf, inTurn, settle, valueOf } from "../../support/runs.ts"

class Mailboxes extends Context.Service<Mailboxes, Map<string, string>>()("Mailboxes") {}

const mailbox = Workflow.activity(function* (name: string, { run }) {
  const mailboxes = yield* Mailboxes
  mailboxes.set(run.idempotencyKey, name)
  return `${name}@example.com`
}, Schema.String).undo(({ run }) => Mailboxes.useSync((mailboxes) => mailboxes.delete(run.workKey)))

class Guest extends Workflow.define("Guest")
  .state("Open", Schema.String, ["In", "Out"])
  .exit("In", Schema.String)
  .exit("Out", Schema.Void, { rollback: true })
  .start("Open") {}

const openWith = <E, R>(activity: CompleteActivity<string, string, E, R>) =>
  Workflow.perform(Guest, "Open", { box: activity.with(({ payload }) => payload) }).join(
    Join.all,
    ({ payload, results, to }) => (payload === "refused" ? to.Out() : to.In(results.box))
  )

const echo = Workflow.activity((name: string) => name, Schema.String)

it.effect("each use of an activity, in any workflow, has its own input, key and undo", () =>
  Effect.gen(function* () {
    class Hire extends Workflow.durable("Hire", { timeout: "1 day" })
      .state("Open", Schema.String, ["Hired"])
      .exit("Hired")
      .start("Open") {}
    const Open = Workflow.perform(Hire, "Open", {
      own: mailbox.with(({ input }) => input),
      alias: mailbox.with(({ run }) => run.id)
    }).join(Join.all, ({ to }) => to.Hired())
    yield* Testing.run(Hire.implement({ Open }), "ann", { id: "h-1" })
    const guest = Guest.implement({ Open: openWith(mailbox) })
    expect(yield* guest.run("bob")).toEqual({ _tag: "In", payload: "bob@example.com" })
    yield* guest.run("refused")
    expect([...(yield* Mailboxes).values()]).toEqual(["ann", "h-1", "bob"])
  }).pipe(Effect.provideService(Mailboxes, new Map()))
)

it.effect("a stub replaces an activity's work, and keeps its undo", () =>
  Effect.gen(function* () {
    const calls: Array<string> = []
    const Open = openWith(
      Workflow.activity((_: string) => Effect.die("not stubbed"), Schema.String).undo(({ input }) => calls.push(input))
    )
    const { path } = yield* Testing.run(Guest.implement({ Open }), "refused", {
      stubs: { Open: Testing.branches(Open, { box: () => "stub" }) }
    })
    expect([path, calls]).toEqual([["Open", "Out"], ["refused"]])
  })
)

it.effect("the work and the undo can read the run's clock and an abort signal", () =>
  Effect.gen(function* () {
    const seen: Array<unknown> = []
    const record = (context: { store: object; abortSignal: AbortSignal }) =>
      String(seen.push([Workflow.now(context).getTime(), context.abortSignal.aborted]))
    const stamp = Workflow.activity(async (_: string, context) => record(context), Schema.String).undo(record)
    yield* Guest.implement({ Open: openWith(stamp) }).run("refused")
    expect(seen).toEqual([
      [0, false],
      [0, false]
    ])
  })
)

it.effect("a defect's stack names the activity's function", () =>
  Effect.gen(function* () {
    const broken = Workflow.activity(function openMailbox(_: string) {
      throw new Error("a bug")
    }, Schema.String)
    expect(Cause.pretty(causeOf(yield* settle(Guest.implement({ Open: openWith(broken) }).run("ann"))))).toContain(
      "openMailbox"
    )
  })
)

it.effect("an undo that keeps failing uses its own retry option, and then fails the run", () =>
  Effect.gen(function* () {
    let calls = 0
    const Open = openWith(echo.undo(() => Effect.fail(++calls), { retry: { times: 2 } }))
    expect(yield* failureOf(Guest.implement({ Open }).run("refused"))).toBeInstanceOf(CompensationFailed)
    expect(calls).toBe(3)
  })
)

it.effect("a retry of the whole state undoes a lost answer's write before it writes again", () =>
  Effect.gen(function* () {
    const keys = new Set<string>()
    const answer = inTurn(Effect.fail("504"), Effect.succeed("box"))
    const write = Workflow.activity((_: string, { run }) => keys.add(run.idempotencyKey) && answer, Schema.String).undo(
      ({ run }) => keys.delete(run.workKey)
    )
    yield* valueOf(Guest.implement({ Open: openWith(write).retry({ times: 1 }) }).run("ann"))
    expect(keys.size).toBe(1)
  })
)

it.effect("a policy on the split wraps the activity's policies, so their retries multiply", () =>
  Effect.gen(function* () {
    let calls = 0
    const down = Workflow.activity(() => Effect.fail(++calls), Schema.String).policy((work) => work.retry({ times: 2 }))
    const Open = Workflow.perform(Guest, "Open", { box: down.with(() => {}) })
      .policy({ box: (branch) => branch.retry({ times: 1 }) })
      .join(Join.all, ({ results, to }) => (results.box ? to.In(results.box) : to.Out()))
    expect(yield* failureOf(Guest.implement({ Open }).run("ann"))).toBe(6)
  })
)

// The casts stand for code without types.
describe("mistakes in untyped code", () => {
  const ann = echo.with(() => "ann")
  const child = Workflow.call(Guest, () => "ann") as never

  it.each<[string, () => unknown]>([
    ["needs the schema", () => Workflow.activity(() => 1, undefined as never)],
    ["The work of an activity must be a function", () => Workflow.activity(Effect.void as never, Schema.Unknown)],
    ["cannot be `Durable.once`", () => Workflow.activity(Durable.once(() => Effect.void) as never, Schema.Unknown)],
    ["The work of an activity cannot be `Workflow.call`", () => Workflow.activity(child, Schema.Unknown)],
    ["The undo of an activity cannot be `Workflow.call`", () => echo.undo(child)],
    ["already has `.undo`", () => (mailbox as unknown as typeof echo).undo(() => {})],
    ["`.with` of an activity must be a function", () => echo.with("ann" as never)],
    ["branch 'box' has no input", () => Workflow.perform(Guest, "Open", { box: echo as never })],
    ["a branch needs a name", () => Workflow.perform(Guest, "Open", ann as never)],
    ["needs a name", () => Workflow.perform(Guest, "Open", echo as never)]
  ])("a wrong declaration throws immediately (message: %s)", (message, declare) => {
    expect(declare).toThrow(message)
  })

  it("awaiting an activity rejects", async () => {
    await expect(Promise.resolve(ann)).rejects.toThrow("does not run it")
  })

  it.effect.each([
    [
      "an activity in a plain split",
      Guest.split("Open", { box: ann as (context: object) => unknown }),
      "does not run it"
    ],
    ["a branch that returns an activity", Guest.split("Open", { box: (): unknown => ann }), "does not run it"],
    [
      "an async `.with`",
      Workflow.perform(Guest, "Open", { box: echo.with((async () => "ann") as never) as (context: object) => unknown }),
      "returned a Promise"
    ]
  ] as const)("a run dies with advice (case %#)", ([, split, message]) =>
    Effect.gen(function* () {
      const Open = split.join(Join.all, ({ payload, to }) => (payload ? to.In(payload) : to.Out()))
      expect(Cause.pretty(causeOf(yield* Effect.exit(Guest.implement({ Open }).run("ann"))))).toContain(message)
    })
  )
})
