/** Tests the rules of `hold`. In a log, "+a" is acquired, "-a" is released with a success, and "!a" with a failure. */
import { describe, expect, it } from "@effect/vitest"
import { type Cause, Clock, Effect, Exit, Logger, Pool, Schema, type Scope, Stream } from "effect"
import { Join, Workflow } from "sluice"
import * as Testing from "sluice/testing"
import type { Handler } from "sluice/types"
import { passing } from "../../support/processes.ts"

let log: Array<string> = []
const say = (line: string) => Effect.sync(() => void log.push(line))
const open = (name: string, closing: Effect.Effect<void> = Effect.void) =>
  Effect.acquireRelease(say(`+${name}`), (_, exit) =>
    Effect.andThen(say(`${Exit.isSuccess(exit) ? "-" : "!"}${name}`), closing)
  )

const nameOf = (value: unknown): string => Object(value)._tag ?? String(value)
const describeReason = (reason: Cause.Reason<unknown>) =>
  reason._tag === "Interrupt" ? "interrupted" : nameOf(reason._tag === "Fail" ? reason.error : reason.defect)

const expectLog = Effect.fnUntraced(function* (
  program: Effect.Effect<unknown, unknown, Scope.Scope>,
  expected: string
) {
  log = []
  const exit = yield* Effect.provide(passing(Effect.exit(program)), Logger.layer([]))
  const end = Exit.isSuccess(exit) ? [nameOf(exit.value)] : exit.cause.reasons.map(describeReason)
  expect([...log, ...end].join(" ")).toBe(expected)
})

class Line extends Workflow.define("Line")
  .failure(Schema.String)
  .signal("Go")
  .signal("Ping")
  .state("A", Schema.Void, ["B"])
  .state("B", Schema.Void, ["C"])
  .state("C", Schema.Void, ["Done"])
  .exit("Done")
  .start("A") {}

const rest = Line.handlers({
  B: ({ to }) => Effect.as(say("B"), to.C()),
  C: ({ to }) => Effect.as(say("C"), to.Done())
})
const untilC = { hold: { A: { until: ["C"] } } } as const

/** Checks a run with and without telemetry. It gets `Ping` after 10 ms, and `Go` after 20 ms. */
const check = (name: string, workflow: Workflow.Workflow<typeof Line, unknown, never>, expected: string) =>
  it.live(name, () => {
    const send = Effect.forkScoped(
      Effect.forEach(["Ping", "Go"] as const, (signal) => Effect.delay(workflow.signal("r", signal), 10))
    )
    const forked = Effect.flatMap(workflow.fork(undefined, { id: "r" }), (run) => Effect.flatten(run.await))
    return Effect.forEach([workflow.run(undefined, { id: "r" }), forked], (run) =>
      expectLog(Effect.andThen(send, run), expected)
    )
  })

const acquiring = (first: Effect.Effect<void, string>, closing?: Effect.Effect<void>) =>
  Line.task("A", function* ({ attempt, to }) {
    yield* attempt === 1 ? Effect.andThen(open("a1", closing), first) : open(`a${attempt}`)
    return to.B()
  })
const [good, flaky, slow] = [acquiring(Effect.void), acquiring(Effect.fail("no")), acquiring(Effect.sleep(100))]
const holding = <E>(A: Handler<typeof Line, "A", "B", E, never>) => Line.implement({ ...rest, A }, untilC)
const hedge = <A, E, R>(work: Effect.Effect<A, E, R>) => Effect.race(work, Effect.delay(work, 5))
const undo = () => say("undo")
const branch = (name: string, millis: number) => () => Effect.andThen(open(name), Effect.sleep(millis))

describe("only work whose result is used is held", () => {
  const retried = "+a1 !a1 +a2 B -a2 C Done"
  const hedged = "+a1 +a2 !a1 B -a2 C Done"
  check("a task is held until the named state", holding(good), "+a1 B -a1 C Done")
  check("a failed attempt is released before its retry", holding(flaky.retry({ times: 1 })), retried)
  check("an attempt that timed out is released before its retry", holding(slow.timeout(5).retry({ times: 1 })), retried)
  check(
    "a failed attempt is released before a shared retry",
    Line.implement({ ...rest, A: flaky }, { ...untilC, policy: (step) => step.retry({ times: 1 }) }),
    retried
  )
  check(
    "a failed attempt is released before a guard's retry",
    holding(flaky.guard((work) => Effect.retry(work, { times: 1 }))),
    retried
  )
  check(
    "a catch is held in place of the failed attempt",
    holding(flaky.catch(({ to }) => Effect.as(open("a2"), to.B()))),
    retried
  )
  check("a losing hedge is released", holding(slow.guard(hedge)), hedged)
  check("a success that a guard drops is released", holding(good.guard((work) => Effect.andThen(work, work))), hedged)
  check(
    "an attempt that a guard leaves running is released",
    holding(slow.guard((work) => Effect.andThen(Effect.forkChild(work), Effect.delay(work, 5)))),
    hedged
  )
  check(
    "a guard's own resources are held",
    holding(good.guard((work) => Effect.andThen(open("g"), work))),
    "+g +a1 B -a1 -g C Done"
  )
  check(
    "a signal handler is held in place of the work, unless it stays",
    holding(
      slow.on({ Ping: ({ stay }) => Effect.as(open("p"), stay()), Go: ({ to }) => Effect.as(open("g"), to.B()) })
    ),
    "+a1 +p -p +g !a1 B -g C Done"
  )
  check(
    "work that succeeds during a timer's handler is released if the timer chooses the transition",
    holding(slow.after(5, ({ to }) => Effect.as(branch("t", 200)(), to.B()))),
    "+a1 +t !a1 B -t C Done"
  )
  check(
    "work is held if its timer stays",
    holding(slow.remind("nudge", 5, ({ stay }) => Effect.as(open("t"), stay()))),
    "+a1 +t -t B -a1 C Done"
  )
  check(
    "all of a wait's own handlers are held",
    holding(
      Line.wait("A", { Ping: ({ stay }) => Effect.as(open("p"), stay()), Go: ({ to }) => Effect.as(open("g"), to.B()) })
    ),
    "+p +g B -g -p C Done"
  )
  check(
    "only a poll's answering call is held",
    holding(
      Line.poll("A", ({ pending, to }) => Effect.map(open("p"), () => (log.length === 1 ? pending : to.B())), {
        schedule: 5
      })
    ),
    "+p -p +p B -p C Done"
  )

  const three = Line.split("A", { a: branch("a", 1), b: branch("b", 2), c: branch("c", 9) })
  check(
    "a race's winner and its join function are held",
    holding(three.join(Join.any, ({ to }) => Effect.as(open("j"), to.B()))),
    "+a +b +c !b !c +j B -j -a C Done"
  )
  check(
    "every branch of a quorum is held",
    holding(three.join(Join.atLeast(2), ({ to }) => to.B())),
    "+a +b +c !c B -b -a C Done"
  )
  check(
    "the successful branches of a failed join are released before its catch",
    holding(
      three
        .join(Join.all, ({ to }) => to.B())
        .timeout(5)
        .catch(({ to }) => Effect.as(say("catch"), to.B()))
    ),
    "+a +b +c !c !b !a catch B C Done"
  )
  check(
    "an item that succeeds after the winner is released",
    holding(
      Line.forEach(
        "A",
        () => Stream.make("a", "b"),
        ({ item }) => Effect.uninterruptible(branch(item, 1)())
      ).join(Join.any, ({ to }) => to.B())
    ),
    "+a +b !b B -a C Done"
  )
  check(
    "the attempts of a state that holds nothing still share a scope",
    Line.implement({ ...rest, A: flaky.retry({ times: 1 }) }, { hold: { B: { until: [] } } }),
    "+a1 +a2 -a2 -a1 B C Done"
  )
})

describe("the end of a hold", () => {
  const both = { hold: { A: { until: [] }, B: { until: [] } } }
  const steps = (last: Effect.Effect<void, string>, closing?: Effect.Effect<void>) => ({
    A: Line.task("A", ({ to }) => Effect.as(open("a"), to.B())).undo(() => say("undoA")),
    B: Line.task("B", ({ to }) => Effect.as(open("b", closing), to.C())).undo(() => say("undoB")),
    C: Line.task("C", ({ to }) => Effect.as(Effect.andThen(open("c"), last), to.Done()))
  })
  const [no, disk] = [Effect.fail("no"), Effect.die("disk")]
  check(
    "holds that end together are released newest first",
    Line.implement(steps(Effect.void), both),
    "+a +b +c -c -b -a Done"
  )
  check(
    "an older hold can end first",
    Line.implement(steps(Effect.void), { hold: { ...both.hold, ...untilC.hold } }),
    "+a +b -a +c -c -b Done"
  )
  check(
    "a rollback releases between the holder's undo and earlier undos",
    Line.implement(steps(no), both),
    "+a +b +c !c undoB !b undoA !a no"
  )

  check(
    "a finalizer that dies fails the run and older holds",
    Line.implement(steps(Effect.void, disk), both),
    "+a +b +c -c -b undoB undoA !a disk"
  )
  check(
    "a finalizer that dies does not stop a rollback",
    Line.implement(steps(no, disk), both),
    "+a +b +c !c undoB !b undoA !a no disk"
  )
  check(
    "a losing hedge's finalizer that dies fails the run",
    holding(acquiring(Effect.never, disk).guard(hedge)),
    "+a1 +a2 !a1 !a2 disk"
  )
  check("a holder that fails is undone before it is released", holding(flaky.undo(undo)), "+a1 undo !a1 no")
  check(
    "an undo after a retry finds the failed attempt released",
    holding(flaky.retry({ times: 0 }).undo(undo)),
    "+a1 !a1 undo no"
  )
  check(
    "pre-empted work is undone before it is released",
    holding(
      slow
        .guard((work) => work)
        .retry({ times: 1 })
        .undo(undo, { grace: 0 })
        .on({ Go: ({ to }) => to.B() })
    ),
    "+a1 undo !a1 B C Done"
  )

  const time = Effect.flatMap(Clock.currentTimeMillis, (now) => say(now % 1000 < 100 ? "early" : "late"))
  check(
    "release precedes a transition's delay",
    Line.implement({ ...rest, A: acquiring(Effect.void, time), B: ({ to }) => to.C.after(500) }, untilC),
    "+a1 -a1 early C Done"
  )
  const renew = Effect.forkScoped(Effect.ensuring(Effect.forever(Effect.delay(say("renew"), 10)), say("stop")))
  check(
    "a `forkScoped` fiber runs until the hold ends",
    Line.implement({ ...rest, A: ({ to }) => Effect.as(renew, to.B.after(25)) }, untilC),
    "renew renew B stop C Done"
  )

  it.live("entering the holder again releases first", () => {
    class Loop extends Workflow.define("Loop").state("Lock", Schema.Int, ["Lock", "Done"]).exit("Done").start("Lock") {}
    const loop = Loop.implement(
      { Lock: ({ payload, to }) => Effect.as(open(`l${payload}`), payload === 0 ? to.Lock(1) : to.Done()) },
      { hold: { Lock: { until: [] } } }
    )
    return expectLog(loop.run(0), "+l0 -l0 +l1 -l1 Done")
  })
})

describe("a held transaction", () => {
  class Transfer extends Workflow.define("Transfer")
    .state("Debit", Schema.String, ["Credit", "Refused"])
    .state("Credit", Schema.Void, ["Done", "Refused", "GivenUp"])
    .exit("Done")
    .exit("GivenUp")
    .exit("Refused", Schema.Void, { rollback: true })
    .start("Debit") {}

  const begin = Effect.addFinalizer((exit) =>
    say(Exit.isSuccess(exit) ? "commit" : `abort(${exit.cause.reasons.map(describeReason)})`)
  )
  const transfer = Transfer.implement(
    {
      Debit: ({ input, to }) => Effect.as(begin, input === "overdrawn" ? to.Refused() : to.Credit()),
      Credit: Transfer.task("Credit", ({ input, to }) =>
        Effect.as(input === "hangs" ? Effect.never : Effect.fail(input), to.Done())
      ).catch(({ error, to }) =>
        error === "closed" ? Effect.fail(error) : Effect.succeed(error === "refused" ? to.Refused() : to.GivenUp())
      )
    },
    { hold: { Debit: { until: [] } } }
  )
  it.live("learns the cause of a failure", () => expectLog(transfer.run("closed"), "abort(closed) closed"))
  it.live("learns of the run's timeout", () =>
    expectLog(transfer.run("hangs", { timeout: 5 }), "abort(RunTimeout) RunTimeout")
  )
  it.live("learns of an interruption", () =>
    expectLog(Effect.timeout(transfer.run("hangs"), 5), "abort(interrupted) TimeoutError")
  )
  it.live("does not commit at a rollback exit", () => expectLog(transfer.run("refused"), "abort(interrupted) Refused"))
  it.live("commits if a catch goes to an exit without `rollback: true`", () =>
    expectLog(transfer.run("other"), "commit GivenUp")
  )
  it.live("commits when `step` returns", () => expectLog(transfer.step("Debit", ""), "commit Credit"))
  it.live("does not commit when `step` returns a rollback exit", () =>
    expectLog(transfer.step("Debit", "overdrawn"), "abort(interrupted) Refused")
  )
})

describe("three items of a holding state that borrow from a pool of two", () => {
  const borrowing = Effect.fnUntraced(function* (isScoped: boolean) {
    const borrow = Effect.andThen(Pool.get(yield* Pool.make({ acquire: Effect.void, size: 2 })), say("query"))
    const A = Line.forEach(
      "A",
      () => [1, 2, 3],
      () => (isScoped ? Effect.scoped(borrow) : borrow)
    ).join(Join.all, ({ to }) => to.B())
    return yield* holding(A).run(undefined, { timeout: "1 hour" })
  })
  it.live("empty it", () => expectLog(borrowing(false), "query query RunTimeout"))
  it.live("finish with `Effect.scoped`", () => expectLog(borrowing(true), "query query query B C Done"))
})

describe("where a workflow may hold", () => {
  it.live("a stub of the holder is held", () =>
    expectLog(
      Effect.as(
        Testing.run(holding(good), undefined, { stubs: { A: ({ to }) => Effect.as(open("stub"), to.B()) } }),
        "end"
      ),
      "+stub B -stub C end"
    )
  )

  it("`Workflow.durable` rejects it", () => {
    class Stored extends Workflow.durable("Stored", { timeout: "1 day" })
      .state("A", Schema.Void, ["Done"])
      .exit("Done")
      .start("A") {}
    const handlers = Stored.handlers({ A: ({ to }) => to.Done() })
    // @ts-expect-error
    expect(() => Stored.implement(handlers, { hold: { A: { until: [] } } })).toThrow("remove `hold`")
  })

  it.each<[unknown, string]>([
    [{ X: { until: [] } }, "names 'X', which is not a state"],
    [{ A: { until: ["X"] } }, "names 'X', which is not a state"],
    [{ A: { until: ["Done"] } }, "every exit ends a hold"],
    [{ A: ["B"] }, "write { until: [...] }"],
    [{ A: { until: "C" } }, "write { until: [...] }"],
    [{ A: null }, "write { until: [...] }"],
    [["A"], "must be an object"],
    [null, "must be an object"]
  ])("an untyped caller is told what is wrong with %j", (hold, message) => {
    // @ts-expect-error
    expect(() => Line.implement({ ...rest, A: good }, { hold })).toThrow(message)
  })
})
