/** Tests phases in memory, and with `hold`, stubs, coverage and paths. */
import { describe, expect, it } from "@effect/vitest"
import { Data, Effect, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Join, Workflow } from "sluice"
import * as Testing from "sluice/testing"
import { Booking, makeBooking } from "./booking.ts"

const minute = 60_000
const { booking, holding } = makeBooking()
const submit = { at: "1 minute", signal: "Submit" } as const
const pay = { at: "2 minutes", signal: "Pay" } as const
const hold = { until: 10 * minute }

class Child extends Workflow.define("Child")
  .state("Read", Schema.Void, ["Read through"])
  .exit("Read through")
  .start("Read") {}

describe("a phase's deadline", () => {
  class Tour extends Workflow.define("Tour")
    .state("Pause", Schema.Date, ["Task"])
    .state("Task", Schema.Date, ["Split"])
    .state("Split", Schema.Date, ["Poll"])
    .state("Poll", Schema.Date, ["Call"])
    .state("Call", Schema.Date, ["Done"])
    .exit("Done")
    .exit("Late", Schema.String)
    .phase("All", ["Pause", "Task", "Split", "Poll", "Call"], ["Late"])
    .start("Pause") {}

  // Each state takes ten minutes.
  const work = Effect.sleep("10 minutes")
  const child = Child.implement({ Read: ({ to }) => Effect.as(work, to["Read through"]()) })
  const tour = Tour.implement(
    Workflow.phase(
      Tour,
      "All",
      {
        Pause: Tour.wait("Pause", {}).after("10 minutes", ({ payload, to }) => to.Task(payload)),
        Task: ({ payload, to }) => Effect.as(work, to.Split(payload)),
        Split: Tour.split("Split", { work: () => work }).join(Join.all, ({ payload, to }) => to.Poll(payload)),
        Poll: Tour.poll(
          "Poll",
          (context) => (+Workflow.now(context) < 40 * minute ? context.pending : context.to.Call(context.payload)),
          { schedule: "10 minutes" }
        ),
        Call: Workflow.call(Child, () => undefined, { "Read through": ({ to }) => to.Done() })
      },
      (step) =>
        step.after(
          ({ payload }) => payload,
          (context) => context.to.Late(`${context.state} ${+Workflow.now(context) / minute}`)
        )
    )
  )

  it.effect.each(["Pause 5", "Task 15", "Split 25", "Poll 35", "Call 45"])(
    "ends any kind of member on time (%s)",
    (end) =>
      Effect.gen(function* () {
        const { outcome } = yield* Testing.run(tour, new Date(Number(end.split(" ")[1]) * minute))
        expect(outcome).toEqual({ _tag: "Late", payload: end })
      }).pipe(Effect.provide(Workflow.layer(child)))
  )

  it.effect("moves if a later payload has another date", () =>
    Effect.gen(function* () {
      const extend = { at: "5 minutes", signal: "Extend", payload: 30 * minute } as const
      const endOf = (at: "25 minutes" | "35 minutes") =>
        Effect.map(Testing.run(booking, hold, { signals: [submit, extend, { at, signal: "Pay" }] }), (it) => it.outcome)
      expect(yield* endOf("25 minutes")).toEqual({ _tag: "Booked", payload: undefined })
      expect(yield* endOf("35 minutes")).toEqual({ _tag: "Released", payload: "expired in Review" })
    })
  )
})

class Down extends Data.TaggedError("Down") {}

describe("overlapping phases", () => {
  class Lamp extends Workflow.define("Lamp")
    .signals({ Next: {}, Who: { reply: Schema.String } })
    .state("A", Schema.Void, ["B"])
    .state("B", Schema.Void, ["C"])
    .state("C", Schema.Void, [])
    .phase("First", ["A", "B"])
    .phase("Last", ["B", "C"], ["A"])
    .phase("Tag", ["A", "C"])
    .start("A") {}

  const first = Workflow.phase(
    Lamp,
    "First",
    { A: Lamp.wait("A", { Next: ({ to }) => to.B() }), B: Lamp.wait("B", { Next: ({ to }) => to.C() }) },
    (step) => step.on({ Who: ({ stay }) => stay("First") })
  )
  // `C` waits only for the signals of its phase.
  const last = Workflow.phase(Lamp, "Last", { B: first.B, C: Lamp.wait("C", {}) }, (step) =>
    step.on({ Who: ({ stay }) => stay("Last"), Next: ({ to }) => to.A() })
  )
  const { isIn, outside } = Workflow.outline(Lamp)

  it.effect("handle a signal in the order in which they wrap a state, and a phase without a policy is a tag", () =>
    Effect.gen(function* () {
      const run = yield* Lamp.implement({ ...first, ...last }).fork()
      const seen: Array<string> = []
      for (let step = 0; step < 4; step++) {
        yield* TestClock.adjust(1)
        const snapshot = yield* run.snapshot
        seen.push(`${snapshot.state} ${yield* run.signal("Who")} ${isIn(snapshot, "Tag")}`)
        yield* run.signal("Next")
      }
      expect(seen).toEqual(["A First true", "B First false", "C Last true", "A First true"])
    })
  )

  it("`outside` lists the other states", () => {
    expect([outside("First"), outside("Tag")]).toEqual([["C"], ["B"]])
  })
})

it.effect("with `outside`, a resource is held until the run leaves the phase", () =>
  Effect.gen(function* () {
    class Link extends Workflow.define("Link")
      .state("Dial", Schema.Void, ["Talk"])
      .state("Talk", Schema.Void, [])
      .state("Rest", Schema.Void, ["Closed"])
      .exit("Closed")
      .phase("Online", ["Dial", "Talk"], ["Rest"])
      .start("Dial") {}
    const log: Array<string> = []
    const say = (text: string) => Effect.sync(() => log.push(text))
    const online = Workflow.phase(
      Link,
      "Online",
      {
        Dial: ({ to }) =>
          Effect.as(
            Effect.acquireRelease(say("open"), () => say("close")),
            to.Talk()
          ),
        Talk: () => Effect.andThen(say("talk"), Effect.fail(new Down()))
      },
      (step) => step.catchTag("Down", ({ to }) => to.Rest())
    )
    yield* Link.implement(
      { ...online, Rest: ({ to }) => Effect.as(say("rest"), to.Closed()) },
      { hold: { Dial: { until: Workflow.outline(Link).outside("Online") } } }
    ).run()
    expect(log).toEqual(["open", "talk", "close", "rest"])
  })
)

describe("the test kit", () => {
  it.effect("a stub replaces a member's work, and the phase's policy still applies", () =>
    Effect.gen(function* () {
      const slow = Testing.stub(holding.Charge, ({ to }) => Effect.delay(Effect.succeed(to.Booked()), "1 hour"))
      const { outcome } = yield* Testing.run(booking, hold, { signals: [submit, pay], stubs: { Charge: slow } })
      expect(outcome).toEqual({ _tag: "Released", payload: "expired in Charge" })
    })
  )

  it.effect("coverage counts a phase's target as a transition of each member", () =>
    Effect.gen(function* () {
      const coverage = Testing.coverage(booking)
      coverage.add(yield* Testing.run(booking, hold))
      coverage.add(yield* Testing.run(booking, hold, { signals: [submit, pay] }))
      expect(coverage.toJSON().exercised).toContain("Details > Released")
      expect(coverage.figures().edges).toMatchObject({ total: 7, exercised: 4 })
    })
  )

  it("`Testing.paths` follows a phase's targets", () => {
    expect(JSON.stringify([...Testing.paths(Booking)])).toContain('"Details","Review","Released"')
  })
})
