/** A reminder's uncaught failure blocks the run, but the state's deadline still wakes it. Times are in seconds. */
import { describe, expect, it } from "@effect/vitest"
import { Clock, Effect, Layer, Logger, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, boot, playWith } from "../../../support/business.ts"
import { type LooseDefinition, type LooseHandler, phase, untyped } from "../../../support/loose.ts"

const places = Workflow.durable("Approval", { timeout: "1 hour" })
  .store({ count: Schema.Int }, { count: 0 })
  .signal("Approve")
  .signal("Note")
  .state("Ask", Schema.Void, ["Ask", "Approved", "Expired"])
  .exit("Approved")
  .exit("Expired")

class Approval extends places.start("Ask") {}
class InPhase extends places.phase("Open", ["Ask"], ["Expired"]).start("Ask") {}
class WithFallback extends places.fallback(["Expired"]).start("Ask") {}

class Request extends Workflow.durable("Request", { timeout: "90 minutes" })
  .state("Call", Schema.Void, ["Answered", "GivenUp"])
  .exit("Answered", Schema.String)
  .exit("GivenUp")
  .start("Call") {}

type Context = Workflow.Context<typeof Approval, "Ask"> & {
  readonly stay: (() => unknown) & { after(limit: unknown): unknown }
}

const playApproval = playWith(Layer.merge(Durable.client(Approval), Durable.client(Request)))
const dateAt = (seconds: number) => () => new Date(seconds * 1000)
const until = (seconds: number) => Effect.flatMap(Clock.currentTimeMillis, (now) => Effect.sleep(seconds * 1000 - now))
const runAt = (seconds: number) => Effect.andThen(until(seconds), Durable.get(Approval, "a"))
const sendAt = (seconds: number, signal: "Approve" | "Note") =>
  Effect.andThen(until(seconds), Approval.signal("a", signal))
const start = Durable.start(Approval, undefined, { id: "a" })
const approvalOf = (Ask: LooseHandler) => Approval.implement({ Ask: untyped<never>(Ask) })
const workerOf = (Ask: LooseHandler) => boot(Durable.layer(approvalOf(Ask), abruptly))
const down = Effect.fail("the mail is down")

/** Makes handlers that record the second of each call. */
class Desk {
  readonly log: Array<string> = []
  readonly reminderKeys = new Set<string>()
  isMailDown = true

  record(what: string) {
    return Effect.map(Clock.currentTimeMillis, (now) => void this.log.push(`${what} ${Math.round(now / 1000)}`))
  }

  readonly expire = ({ to }: Context) => Effect.as(this.record("expire"), to.Expired())
  readonly note = ({ stay }: Context) => Effect.as(this.record("note"), stay())
  readonly nudge = ({ run, stay, store }: Context) =>
    Effect.gen({ self: this }, function* () {
      this.reminderKeys.add(run.idempotencyKey)
      yield* Effect.andThen(this.record("nudge"), store.set("count", 1))
      return this.isMailDown ? yield* down : stay()
    })

  waitIn(definition: unknown) {
    const Approve = ({ to }: Context) => Effect.as(this.record("approve"), to.Approved())
    return untyped<LooseDefinition>(definition).wait("Ask", { Approve })
  }

  taskIn(definition: unknown) {
    return untyped<LooseDefinition>(definition).task("Ask", () => Effect.andThen(this.record("work"), Effect.never))
  }

  readonly wait = this.waitIn(Approval)
  readonly task = this.taskIn(Approval)

  reminding(handler: LooseHandler) {
    return handler.remind("nudge", "30 seconds", this.nudge)
  }

  readonly ask = this.reminding(this.wait.after("100 seconds", this.expire)).on({ Note: this.note })
}

type Implemented = ReturnType<typeof approvalOf>

const inPhase = (Ask: LooseHandler, { expire }: Desk) => {
  const definition = untyped<LooseDefinition>(InPhase)
  const handlers = phase(definition, "Open", { Ask }, (step) => step.after(dateAt(100), expire))
  return untyped<Implemented>(definition.implement(handlers))
}

const withSharedDeadline = (Ask: LooseHandler, { expire }: Desk) => {
  const policy = (step: LooseHandler) => step.after("100 seconds", expire)
  return untyped<Implemented>(untyped<LooseDefinition>(WithFallback).implement({ Ask }, { policy }))
}

describe.each(["wait", "task"] as const)("a %s whose reminder has failed", (kind) => {
  const workflows = {
    "its own deadline": (desk: Desk) => approvalOf(desk.reminding(desk[kind].after("100 seconds", desk.expire))),
    "its earliest deadline": (desk: Desk) =>
      approvalOf(desk.reminding(desk[kind].after(500_000, desk.expire).after(100_000, desk.expire, { name: "soon" }))),
    "its phase's deadline": (desk: Desk) => inPhase(desk.reminding(desk[`${kind}In`](InPhase)), desk),
    "the shared policy's deadline": (desk: Desk) =>
      withSharedDeadline(desk.reminding(desk[`${kind}In`](WithFallback)), desk)
  }

  it.live.each(Object.entries(workflows))("is blocked until %s, and does no more work", ([, workflowOf]) =>
    playApproval(function* () {
      const desk = new Desk()
      yield* Effect.andThen(boot(Durable.layer(workflowOf(desk))), start)
      const { status, wakeAt } = yield* runAt(99)
      expect([status, Math.round(wakeAt!.epochMilliseconds / 1000)]).toEqual(["blocked", 100])
      expect(yield* runAt(110)).toMatchObject({ status: "done", state: "Expired", store: { count: 0 } })
      expect(desk.log).toEqual([...(kind === "task" ? ["work 0"] : []), "nudge 30", "expire 100"])
    })
  )

  it.live("expires although the reminder came before its work", () =>
    playApproval(function* () {
      const desk = new Desk()
      yield* workerOf(desk[kind].after("100 seconds", desk.expire).remind("nudge", dateAt(-5), desk.nudge))
      yield* Effect.andThen(start, until(110))
      expect(desk.log).toEqual(["nudge 0", "expire 100"])
    })
  )
})

describe("a run that a reminder has blocked", () => {
  it.live.each([
    ["a restart before the reminder", 10, 20, ["nudge 30", "expire 100"]],
    ["a restart during the block", 50, 60, ["nudge 30", "expire 100"]],
    ["a worker that is late for the deadline", 50, 200, ["nudge 30", "expire 200"]],
    ["a worker that is late for both timers", 10, 200, ["nudge 200", "expire 200"]]
  ] as const)("expires after %s", ([, stopsAt, startsAt, log]) =>
    playApproval(function* () {
      const desk = new Desk()
      const stop = yield* workerOf(desk.ask)
      yield* Effect.all([start, until(stopsAt), stop, until(startsAt), workerOf(desk.ask)])
      expect(yield* runAt(300)).toMatchObject({ status: "done", state: "Expired" })
      expect(desk.log).toEqual(log)
    })
  )

  it.live("handles the signals that were sent in time before its deadline, in their order", () =>
    playApproval(function* () {
      const desk = new Desk()
      yield* Effect.all([workerOf(desk.ask), start, sendAt(40, "Note"), sendAt(50, "Approve")])
      expect(yield* runAt(110)).toMatchObject({ status: "done", state: "Approved" })
      expect(desk.log).toEqual(["nudge 30", "note 100", "approve 100"])
    })
  )

  it.live("does not let a signal overtake its deadline when the worker is late", () =>
    playApproval(function* () {
      const desk = new Desk()
      const stop = yield* workerOf(desk.ask)
      yield* Effect.all([start, sendAt(40, "Note"), stop, sendAt(150, "Approve"), workerOf(desk.ask)])
      expect(yield* runAt(160)).toMatchObject({ state: "Expired", leftOver: [{ signal: "Approve" }] })
      expect(desk.log).toEqual(["nudge 30", "note 150", "expire 150"])
    })
  )

  it.live("repeats the reminder with its key after a retry, and keeps its deadline", () =>
    playApproval(function* () {
      const desk = new Desk()
      yield* Effect.all([workerOf(desk.ask), start, until(50), Durable.retry(Approval, "a"), until(80)])
      desk.isMailDown = false
      yield* Durable.retry(Approval, "a")
      expect(yield* runAt(90)).toMatchObject({ status: "waiting", store: { count: 1 } })
      yield* until(300)
      expect([desk.log, desk.reminderKeys.size]).toEqual([["nudge 30", "nudge 50", "nudge 80", "expire 100"], 1])
    })
  )

  it.live.each([50, 150])("is cancelled at second %s, if no worker has handled its deadline", (at) =>
    playApproval(function* () {
      const desk = new Desk()
      const stop = yield* workerOf(desk.ask)
      yield* Effect.all([start, until(40), stop, until(at), Durable.cancel(Approval, "a"), workerOf(desk.ask)])
      expect(yield* runAt(300)).toMatchObject({ status: "cancelled" })
      expect(desk.log).toEqual(["nudge 30"])
    })
  )

  it.live("pauses at its deadline if an operator has asked, and expires when it is resumed", () =>
    playApproval(function* () {
      const desk = new Desk()
      yield* Effect.all([workerOf(desk.ask), start, until(50), Durable.pause(Approval, "a")])
      expect(yield* runAt(150)).toMatchObject({ status: "paused" })
      yield* Effect.andThen(Durable.resume(Approval, "a"), until(300))
      expect(desk.log).toEqual(["nudge 30", "expire 150"])
    })
  )

  it.live("stays blocked until it times out, if its state has no deadline", () =>
    playApproval(function* () {
      const desk = new Desk()
      yield* workerOf(desk.reminding(desk.wait).remind("other", "60 seconds", desk.note))
      yield* Effect.andThen(start, sendAt(50, "Approve"))
      expect(yield* runAt(3590)).toMatchObject({ status: "blocked" })
      expect(yield* runAt(3610)).toMatchObject({ status: "failed" })
      expect(desk.log).toEqual(["nudge 30"])
    })
  )

  it.live("expires although a second reminder fails too", () =>
    playApproval(function* () {
      const desk = new Desk()
      yield* Effect.all([workerOf(desk.ask.remind("again", "60 seconds", desk.nudge)), start, until(300)])
      expect(desk.log).toEqual(["nudge 30", "nudge 100", "expire 100"])
    })
  )

  it.live.each([
    ["runs out of attempts", (ask) => ask.remind("nudge", 30_000, () => down).retry({ times: 2 })],
    ["times out", (ask) => ask.remind("nudge", 30_000, () => Effect.never).timeout("40 seconds")],
    ["has a catch that fails", (ask) => ask.remind("nudge", 30_000, () => down).catch(() => down)],
    ["asks for an invalid time", (ask) => ask.remind("nudge", 30_000, ({ stay }: Context) => stay.after("soon"))]
  ] satisfies Array<[string, (ask: LooseHandler) => LooseHandler]>)("expires if the reminder %s", ([, reminding]) =>
    playApproval(function* () {
      const desk = new Desk()
      yield* Effect.andThen(workerOf(reminding(desk.wait.after("100 seconds", desk.expire))), start)
      expect(yield* runAt(99)).toMatchObject({ status: "blocked" })
      yield* until(300)
      expect(desk.log).toEqual(["expire 100"])
    })
  )

  it.live("undoes its interrupted work only when the deadline leaves the state", () =>
    playApproval(function* () {
      const desk = new Desk()
      const Ask = desk.reminding(desk.task.undo(() => desk.record("undo"), { grace: 0 }).after(100_000, desk.expire))
      yield* Effect.all([workerOf(Ask), start, until(300)])
      expect(desk.log).toEqual(["work 0", "nudge 30", "expire 100", "undo 100"])
    })
  )

  it.live("does not restart the unfinished branch of a join", () =>
    playApproval(function* () {
      const desk = new Desk()
      const split = Approval.split("Ask", {
        quick: () => desk.record("quick"),
        slow: () => Effect.andThen(desk.record("slow"), Effect.never)
      }).join(Join.all, ({ to }) => to.Approved())
      const Ask = desk.reminding(untyped<LooseHandler>(split).after(100_000, desk.expire))
      yield* Effect.all([workerOf(Ask), start, until(300)])
      expect(desk.log).toEqual(["quick 0", "slow 0", "nudge 30", "expire 100"])
    })
  )

  it.live("names an undo that has failed meanwhile, and then waits for an operator", () =>
    playApproval(function* () {
      const desk = new Desk()
      const split = Approval.split("Ask", { winner: () => Effect.delay(Effect.void, 1000), loser: () => Effect.never })
        .journal({ winner: Schema.Void, loser: Schema.Void })
        .undo({ loser: () => Effect.delay(Effect.fail("no refund"), "40 seconds") }, { grace: 0, retry: { times: 0 } })
        .join(Join.any, ({ to }) => to.Approved())
      yield* Effect.all([workerOf(desk.reminding(untyped<LooseHandler>(split).after(100_000, desk.expire))), start])
      const reason = expect.stringMatching(/the mail is down.*CompensationFailed.*no refund/)
      expect(yield* runAt(300)).toMatchObject({ status: "blocked", reason })
    })
  )

  it.live("takes a signal that a branch waits for, if it was sent in time", () =>
    playApproval(function* () {
      const desk = new Desk()
      const split = Approval.split("Ask", { approval: Workflow.signal("Approve") }).join(Join.all, ({ to }) =>
        to.Approved()
      )
      yield* workerOf(desk.reminding(untyped<LooseHandler>(split).after(100_000, desk.expire)))
      yield* Effect.andThen(start, sendAt(50, "Approve"))
      expect(yield* runAt(110)).toMatchObject({ status: "done", state: "Approved" })
    })
  )

  it.live("waits for an operator once the deadline's handler has failed, and does not call the reminder again", () =>
    playApproval(function* () {
      const desk = new Desk()
      const expire = (context: Context) => Effect.tap(desk.expire(context), desk.isMailDown ? down : Effect.void)
      yield* Effect.andThen(workerOf(desk.reminding(desk.wait.after("100 seconds", expire))), start)
      expect(yield* runAt(200)).toMatchObject({ status: "blocked" })
      desk.isMailDown = false
      yield* Durable.retry(Approval, "a")
      expect(yield* runAt(210)).toMatchObject({ status: "done" })
      expect(desk.log).toEqual(["nudge 30", "expire 100", "expire 200"])
    })
  )

  it.live("says in its log that the deadline will end the block", () => {
    const desk = new Desk()
    return playApproval(function* () {
      const errors: Array<string> = []
      const logger = Logger.layer([Logger.make(({ message }) => void errors.push(String(message)))])
      yield* Effect.all([Effect.provide(workerOf(desk.ask), logger), start, until(50)])
      expect(errors).toContainEqual(expect.stringContaining("drops the reminder and continues at the state's deadline"))
    })
  })

  it.live("is not reported by `unlessBlocked` once its deadline has passed", () =>
    playApproval(function* () {
      const desk = new Desk()
      const stop = yield* workerOf(desk.ask)
      const wait = Durable.wait(Approval, "a", { unlessBlocked: true })
      yield* Effect.all([start, until(50), stop])
      expect(yield* Effect.flip(wait)).toMatchObject({ _tag: "RunNotReady" })
      yield* until(150)
      const [exit] = yield* Effect.all([wait, Effect.delay(workerOf(desk.ask), 5000)], { concurrency: 2 })
      expect(exit).toMatchObject({ _tag: "Expired" })
    })
  )
})

it.live("a run that a signal's handler has blocked does not wake at its deadline", () =>
  playApproval(function* () {
    const desk = new Desk()
    desk.isMailDown = false
    yield* workerOf(desk.reminding(desk.wait.after("100 seconds", desk.expire)).on({ Note: () => down }))
    yield* Effect.andThen(start, sendAt(40, "Note"))
    expect(yield* runAt(300)).toMatchObject({ status: "blocked" })
    expect(desk.log).toEqual(["nudge 30"])
  })
)

describe("after a deploy during the block", () => {
  const expired = { status: "done", log: ["work 0", "nudge 30", "expire 100"] }
  const blocked = { status: "blocked", log: ["work 0", "nudge 30"] }

  it.live.each([
    ["expires if the reminder is gone", (desk) => desk.task.after(100_000, desk.expire), expired],
    [
      "expires on time if the deadline is longer",
      (desk) => desk.reminding(desk.task.after(200_000, desk.expire)),
      expired
    ],
    ["stays blocked if the deadline is gone", (desk) => desk.reminding(desk.task), blocked],
    [
      "expires without calling the reminder under a new name",
      (desk) => desk.task.after(100_000, desk.expire).remind("renamed", 30_000, desk.nudge),
      expired
    ],
    [
      "expires at an earlier deadline that has replaced its own",
      (desk) => desk.reminding(desk.task.after(70_000, desk.expire, { name: "new" })),
      { ...expired, log: ["work 0", "nudge 30", "expire 70"] }
    ],
    [
      "expires at a later deadline that has replaced its own",
      (desk) => desk.reminding(desk.task.after(200_000, desk.expire, { name: "new" })),
      { ...expired, log: ["work 0", "nudge 30", "expire 200"] }
    ]
  ] satisfies Array<[string, (desk: Desk) => LooseHandler, object]>)("a run %s", ([, deployed, expected]) =>
    playApproval(function* () {
      const desk = new Desk()
      const stop = yield* workerOf(desk.reminding(desk.task.after(100_000, desk.expire)))
      yield* Effect.all([start, until(50), stop, workerOf(deployed(desk))])
      expect({ status: (yield* runAt(300)).status, log: desk.log }).toEqual(expected)
    })
  )
})

const inSeconds = (seconds: number) => (context: never) => new Date(Workflow.now(context).getTime() + seconds * 1000)

describe.each([
  ["wait", "a duration", 100_000],
  ["wait", "a date from now", inSeconds(100)],
  ["task", "a duration", 100_000],
  ["task", "a date from now", inSeconds(100)]
] as const)("a blocked %s whose deadline, %s, has not started", (kind, _, limit) => {
  const work = kind === "task" ? ["work 0"] : []

  it.live.each([50, 150])("expires if a deploy adds it at second %s", (at) =>
    playApproval(function* () {
      const desk = new Desk()
      const stop = yield* workerOf(desk.reminding(desk[kind]))
      yield* Effect.all([start, until(at), stop, workerOf(desk.reminding(desk[kind].after(limit, desk.expire)))])
      expect(yield* runAt(300)).toMatchObject({ status: "done" })
      expect(desk.log).toEqual([...work, "nudge 30", `expire ${Math.max(100, at)}`])
    })
  )

  it.live("expires after the delay in which the reminder has failed, and does no more work", () =>
    playApproval(function* () {
      const desk = new Desk()
      const looping = desk[kind].after(limit, desk.expire).on({ Note: ({ to }: Context) => to.Ask.after(60_000) })
      yield* Effect.andThen(workerOf(looping.remind("nudge", 30_000, desk.nudge, { since: "first" })), start)
      yield* sendAt(10, "Note")
      expect(yield* runAt(169)).toMatchObject({ status: "blocked" })
      expect(yield* runAt(300)).toMatchObject({ status: "done" })
      expect(desk.log).toEqual([...work, "nudge 30", "expire 170"])
    })
  )
})

describe.each([60, 500])("a reminder that fails during a delay of %s seconds", (delay) => {
  const first = { since: "first" }
  const looping = (desk: Desk, definition: unknown) =>
    desk
      .waitIn(definition)
      .on({ Note: ({ to }: Context) => to.Ask.after(delay * 1000) })
      .remind("nudge", "30 seconds", desk.nudge, first)

  it.live.each([
    ["a phase's deadline", (desk) => inPhase(looping(desk, InPhase), desk)],
    [
      "a deadline that an earlier visit has started",
      (desk) => approvalOf(looping(desk, Approval).after(100_000, desk.expire, first))
    ]
  ] satisfies Array<[string, (desk: Desk) => Implemented]>)("does not stop %s", ([, workflowOf]) =>
    playApproval(function* () {
      const desk = new Desk()
      yield* Effect.all([boot(Durable.layer(workflowOf(desk))), start, sendAt(10, "Note")])
      expect(yield* runAt(99)).toMatchObject({ status: "blocked" })
      yield* until(600)
      expect(desk.log).toEqual(["nudge 30", "expire 100"])
    })
  )
})

describe("with a child", () => {
  const call = Request.task(
    "Call",
    Workflow.call(Approval, () => undefined, {
      Approved: ({ to }) => to.Answered("approved"),
      Expired: ({ to }) => to.Answered("expired")
    })
  )
  const requestAt = (seconds: number) => Effect.andThen(until(seconds), Durable.get(Request, "r"))
  const startWith = (Call: LooseHandler, Ask: LooseHandler) => {
    const parent = Durable.layer(Request.implement({ Call: untyped<never>(Call) }), abruptly)
    const workers = boot(Layer.provideMerge(parent, Durable.layer(approvalOf(Ask), abruptly)))
    const starting = Effect.tap(workers, Durable.start(Request, undefined, { id: "r" }))
    return Effect.map(starting, (stop) => ({ stop, workers }))
  }
  const remindingParent = (desk: Desk) =>
    untyped<LooseHandler>(call)
      .after("100 seconds", ({ to }: Workflow.Context<typeof Request, "Call">) =>
        Effect.as(desk.record("give up"), to.GivenUp())
      )
      .remind("nudge", "30 seconds", () => down)

  it.live("a child's deadline ends its block, and its parent gets the exit", () =>
    playApproval(function* () {
      yield* startWith(untyped(call), new Desk().ask)
      expect(yield* requestAt(110)).toMatchObject({ status: "done", payload: "expired" })
    })
  )

  it.live("a blocked parent takes the exit of a child that ended in time", () =>
    playApproval(function* () {
      const desk = new Desk()
      yield* startWith(remindingParent(desk), desk.wait.after("60 seconds", desk.expire))
      expect(yield* requestAt(99)).toMatchObject({ status: "blocked" })
      expect(yield* requestAt(110)).toMatchObject({ status: "done", payload: "expired" })
      expect(desk.log).toEqual(["expire 60"])
    })
  )

  it.live.each([50, 200])("a blocked parent gives its child up at the deadline, with a worker from second %s", (at) =>
    playApproval(function* () {
      const desk = new Desk()
      const { stop, workers } = yield* startWith(remindingParent(desk), desk.wait.after("150 seconds", desk.expire))
      yield* Effect.all([until(40), stop, until(at), workers])
      expect(yield* requestAt(300)).toMatchObject({ status: "done", state: "GivenUp" })
      expect(yield* Durable.list(Approval, {})).toMatchObject([{ status: "cancelled" }])
      expect(desk.log).toEqual([`give up ${Math.max(at, 100)}`])
    })
  )
})
