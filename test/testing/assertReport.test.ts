/** Tests which reports `Testing.assertReport` accepts, and how it describes a mismatch. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Data, Effect, Exit, Schema } from "effect"
import { Workflow } from "sluice"
import * as Testing from "sluice/testing"
import type * as Types from "sluice/types"

class Busy extends Data.TaggedError("Busy")<{ readonly line: string }> {}
class Fault extends Error {
  override readonly name = "Fault"
}

class Errand extends Workflow.define("Errand")
  .state("Book", Schema.String, ["Ride", "Walk"])
  .state("Ride", Schema.Struct({ seat: Schema.Int, stops: Schema.Array(Schema.String) }), ["Walk", "There"])
  .state("Walk", Schema.Void, ["There"])
  .exit("There", Schema.Struct({ minutes: Schema.Int, by: Schema.String }))
  .start("Book") {}

const seat = { seat: 7, stops: ["Mitte", "Altona"] }
const errand = Errand.implement({
  Book: Errand.task("Book", ({ payload, to }) => {
    if (payload === "busy") return Effect.fail(new Busy({ line: "1" }))
    return Effect.succeed(payload === "walk" ? to.Walk() : to.Ride(seat))
  })
    .undo(({ result }) =>
      result?._tag === "Ride" && result.payload.seat !== 7 ? Effect.die("no such seat") : Effect.void
    )
    .retry({ times: 1 }),
  Ride: Errand.task("Ride", ({ input, to }) => {
    if (input === "faulty") throw new Fault("a flat tyre")
    if (input === "endless") return Effect.never
    return input === "late" ? to.Walk() : to.There({ minutes: 10, by: "bus" })
  }),
  Walk: ({ to }) => Effect.delay(Effect.succeed(to.There({ minutes: 50, by: "foot" })), "50 minutes")
})

const report = (input: string) => Testing.run(errand, input, { patience: "10 millis" })

type Expected = Types.Expected<typeof Errand, Busy>

/** Returns the error that `assertReport` throws for a run that does not match `expected`. */
const mismatch = (input: string, expected: Expected) =>
  Effect.map(report(input), (report) => {
    try {
      Testing.assertReport(report, expected)
    } catch (error) {
      return error as Testing.AssertionError
    }
    throw new Error("it passed")
  })

const messageOf = (input: string, expected: Expected) =>
  Effect.map(mismatch(input, expected), ({ message }) => message.split("\n").slice(1))

describe("`Testing.assertReport` with a matching report", () => {
  it.effect.each<[string, string, Expected]>([
    ["an empty object", "ride", {}],
    ["`path` lists the states that the run went through", "late", { path: ["Book", "Ride", "Walk", "There"] }],
    [
      "`outcome` has the run's exit and payload",
      "ride",
      { outcome: { _tag: "There", payload: { minutes: 10, by: "bus" } } }
    ],
    ["`outcome` is just the name of the run's exit", "ride", { outcome: "There" }],
    ["`exit` has the run's failure, wherever it occurred", "busy", { exit: Exit.fail(new Busy({ line: "1" })) }],
    ["`exit` has the run's defect", "faulty", { exit: Exit.die(new Fault("a flat tyre")) }],
    [
      "`exit` has the run's successful outcome",
      "ride",
      { exit: Exit.succeed({ _tag: "There", payload: { minutes: 10, by: "bus" } }) }
    ],
    ["`stuck` names the state in which the run hangs", "endless", { stuck: "Ride", path: ["Book", "Ride"] }],
    ["`duration` equals the run's virtual duration", "walk", { duration: "50 minutes" }],
    ["`compensations` is empty and nothing was compensated", "ride", { compensations: [] }],
    ["`compensations` names the compensated states", "faulty", { compensations: ["Book"] }],
    [
      "`compensations` has the details of each compensation",
      "faulty",
      { compensations: [{ state: "Book", target: "Ride", payload: seat, exit: Exit.void }] }
    ],
    [
      "`events` occur in order, with other events between them",
      "busy",
      {
        events: [
          { _tag: "AttemptFailed", state: "Book", cause: Cause.fail(new Busy({ line: "1" })) },
          { _tag: "Retried", attempt: 2 },
          { _tag: "AttemptFailed" },
          { _tag: "RunFinished" }
        ]
      }
    ]
  ])("the assertion accepts an expectation that matches the report (expectation: %s)", ([, input, expected]) =>
    Effect.map(report(input), (report) => Testing.assertReport(report, expected))
  )

  it.effect("an interrupted run matches an expected `exit` of `Exit.interrupt()`", () =>
    Effect.map(Testing.run(errand, "walk", { interruptAt: "1 minute" }), (report) =>
      Testing.assertReport(report, { exit: Exit.interrupt(), duration: "1 minute" })
    )
  )
})

describe("`Testing.assertReport` with a mismatch", () => {
  it.effect("the `AssertionError` names the workflow and explains the + and - markers", () =>
    Effect.gen(function* () {
      const { message, name } = yield* mismatch("ride", { outcome: "There", path: [] })
      expect(name).toBe("AssertionError")
      expect(message.split("\n")[0]).toBe("The run of Errand is not as expected (- expected, + reported):")
    })
  )

  it.effect("an unexpected sequence of states is shown as a diff, followed by how the run ended", () =>
    Effect.gen(function* () {
      expect(yield* messageOf("late", { path: ["Book", "Ride", "There"] })).toEqual([
        "  path:",
        "      Book",
        "      Ride",
        "    + Walk",
        "      There",
        "  It ended at There."
      ])
      expect((yield* messageOf("busy", { path: ["Book", "Walk", "There"] })).at(-1)).toBe(
        `  It fails with Busy {"line":"1"}.`
      )
    })
  )

  it.effect("an outcome mismatch is shown as a line-by-line diff of the values", () =>
    Effect.gen(function* () {
      expect(yield* messageOf("ride", { outcome: { _tag: "There", payload: { minutes: 9, by: "bus" } } })).toEqual([
        "  outcome:",
        "      {",
        `        "_tag": "There",`,
        `        "payload": {`,
        `    -     "minutes": 9,`,
        `    +     "minutes": 10,`,
        `          "by": "bus"`,
        "        }",
        "      }"
      ])
    })
  )

  it.effect.each<[string, Expected, ReadonlyArray<string>]>([
    ["busy", { outcome: "There" }, ["- There", `+ fails with Busy {"line":"1"}`]],
    ["faulty", { outcome: "There" }, ["- There", "+ dies with Fault: a flat tyre"]],
    [
      "endless",
      { outcome: "There" },
      [
        "- There",
        "+ has not ended (hangs): in state 'Ride', its work has not ended. If a step is only slow, raise the test's `patience`"
      ]
    ],
    [
      "busy",
      { exit: Exit.fail(new Busy({ line: "2" })) },
      [`- fails with Busy {"line":"2"}`, `+ fails with Busy {"line":"1"}`]
    ],
    [
      "faulty",
      { exit: Exit.die(new Fault("no wind")) },
      ["- dies with Fault: no wind", "+ dies with Fault: a flat tyre"]
    ],
    [
      "busy",
      { exit: Exit.failCause(Cause.combine(Cause.fail(new Busy({ line: "1" })), Cause.die("too"))) },
      [`- fails with Busy {"line":"1"}, and dies with "too"`, `+ fails with Busy {"line":"1"}`]
    ],
    ["faulty", { exit: Exit.interrupt() }, ["- is interrupted", "+ dies with Fault: a flat tyre"]],
    ["ride", { stuck: "Ride" }, ["- Ride", "+ ended at There"]]
  ])(
    "the error shows how the run actually ended (mismatch: input '%s' against the expectation %j)",
    ([input, expected, lines]) =>
      Effect.gen(function* () {
        const [part, ...rest] = yield* messageOf(input, expected)
        expect(part).toBe(`  ${Object.keys(expected)[0]}:`)
        expect(rest.map((line) => line.slice(4))).toEqual(lines)
      })
  )

  it.effect("a mismatch in `compensations` shows only the fields that the expectation mentions", () =>
    Effect.gen(function* () {
      expect(yield* messageOf("faulty", { compensations: ["Ride", "Book"] })).toEqual([
        "  compensations:",
        "    - Ride",
        "      Book",
        "  It dies with Fault: a flat tyre."
      ])
      const { actual, expected } = yield* mismatch("faulty", { compensations: [{ state: "Ride", target: "Walk" }] })
      expect(actual).toEqual({ compensations: [{ state: "Book", target: "Ride" }] })
      expect(expected).toEqual({ compensations: [{ state: "Ride", target: "Walk" }] })
    })
  )

  it.effect("an event mismatch shows the last matching event, the missing event and the events that followed", () =>
    Effect.gen(function* () {
      const events = [
        { _tag: "StateEntered", state: "Ride" } as const,
        { _tag: "StateEntered", state: "Book" } as const
      ]
      expect(yield* messageOf("ride", { events })).toEqual([
        "  events:",
        `      0 ms StateEntered Ride payload: {"seat":7,"stops":["Mitte","Altona"]}`,
        "    - StateEntered Book",
        "    + 0 ms AttemptStarted Ride attempt: 1",
        `    + 0 ms TransitionTaken Ride target: "There" payload: {"minutes":10,"by":"bus"} duration: 0 attempt: 1`,
        `    + 0 ms RunFinished There exit: {"_tag":"There","payload":{"minutes":10,"by":"bus"}} duration: 0`,
        "  It ended at There."
      ])
      expect(yield* messageOf("busy", { events: [{ _tag: "RunStarted", input: "ride" }] })).toContain(
        `    - RunStarted input: "ride"`
      )
    })
  )

  it.effect("the error's `actual` and `expected` contain every checked field, not just those that differ", () =>
    Effect.gen(function* () {
      const error = yield* mismatch("ride", {
        path: ["Book"],
        outcome: "There",
        duration: "1 second",
        compensations: []
      })
      expect(error.actual).toEqual({
        path: ["Book", "Ride", "There"],
        outcome: "There",
        duration: "0 ms",
        compensations: []
      })
      expect(error.expected).toEqual({ path: ["Book"], outcome: "There", duration: "1000 ms", compensations: [] })
      expect(error.message).not.toContain("outcome")
    })
  )
})
