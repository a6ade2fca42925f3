/** Tests `split` branches and `forEach` items that call a child workflow. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Diagram from "sluice/diagram"
import * as Testing from "sluice/testing"
import * as Timeline from "sluice/timeline"
import { causeOf, defectsOf, errorOf, settle, succeedAfter, valueOf } from "../../../support/runs.ts"

class Lost extends Schema.TaggedError<Lost>()("Lost", { question: Schema.String }) {}

/**
 * A child workflow whose states each take one millisecond per letter of the question. Compensating `Read` logs "puts
 * back".
 */
class Research extends Workflow.define("Research")
  .failure(Schema.Union([Lost, CompensationFailed]))
  .state("Read", Schema.String, ["Write", "Unknown"])
  .state("Write", Schema.String, ["Answered"])
  .exit("Answered", Schema.String)
  .exit("Unknown", Schema.Void)
  .start("Read") {}

const research = (log: Array<string>) =>
  Workflow.layer(
    Research.implement({
      Read: Research.task("Read", ({ payload, run, to }) => {
        log.push(`${run.id} reads`)
        if (payload === "lost") return Effect.fail(new Lost({ question: payload }))
        return succeedAfter(payload.length, payload === "?" ? to.Unknown() : to.Write(payload))
      }).undo(
        ({ result }) =>
          result?._tag === "Write" &&
          (result.payload === "stuck"
            ? Effect.fail("stuck")
            : Effect.sync(() => void log.push(`puts back ${result.payload}`))),
        { grace: 0, retry: { times: 0 } }
      ),
      Write: ({ payload, to }) => succeedAfter(payload.length, to.Answered(payload.toUpperCase()))
    })
  )

class Report extends Workflow.define("Report")
  .state("Ask", Schema.Array(Schema.String), ["Print"])
  .state("Print", Schema.Array(Schema.String), ["Done"])
  .exit("Done", Schema.Array(Schema.String))
  .start("Ask") {}

const Print = Report.task("Print", ({ payload, to }) =>
  payload.includes("JAM") ? Effect.fail("jam" as const) : Effect.succeed(to.Done(payload))
)

const wordsOf = (outcomes: ReadonlyArray<Workflow.Outcome<typeof Research>>): ReadonlyArray<string> =>
  outcomes.map((outcome) => (outcome._tag === "Answered" ? outcome.payload : "unknown"))

const asking = Report.forEach(
  "Ask",
  ({ payload }) => payload,
  Workflow.call(Research, ({ item }) => item),
  { concurrency: 2, name: ({ item }) => item }
)
const Ask = asking.join(Join.all, ({ results, to }) => to.Print(wordsOf(results)))
const report = Report.implement({ Ask, Print })

describe("child workflows in a `forEach`", () => {
  it.effect("each item starts its own child run, and the join receives the outcomes in item order", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const run = Effect.provide(report.run(["aaa", "?", "bb"], { id: "r" }), research(log))
      expect((yield* valueOf(run)).payload).toEqual(["AAA", "unknown", "BB"])
      expect(log).toEqual(["r/Ask/0 reads", "r/Ask/1 reads", "r/Ask/2 reads"])
    })
  )

  it.effect("the parent fails and rolls back its finished children if one child fails", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const run = Effect.provide(report.run(["a", "sleeps", "lost", "never"], { id: "r" }), research(log))
      expect(errorOf(yield* settle(run))).toEqual(new Lost({ question: "lost" }))
      expect(log).toEqual(["r/Ask/0 reads", "r/Ask/1 reads", "r/Ask/2 reads", "puts back a"])
    })
  )

  it.effect("completed children are rolled back if a later state of the parent fails", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const run = Effect.provide(report.run(["jam", "xx"]), research(log))
      expect(errorOf(yield* settle(run))).toBe("jam")
      expect(log.slice(2)).toEqual(["puts back jam", "puts back xx"])
    })
  )

  // The item is interrupted first by losing `Join.any`, and then by an interruption of the parent.
  it.effect("an unfinished child is rolled back when its item is interrupted", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const first = Report.implement({
        Ask: asking.join(Join.any, ({ results, to }) => to.Print(wordsOf([results.value]))),
        Print
      })
      const won = yield* valueOf(Effect.provide(first.run(["slowly", "fast"]), research(log)))
      expect(won.payload).toEqual(["FAST"])
      expect(log.splice(0).slice(2)).toEqual(["puts back slowly"])
      const fiber = yield* Effect.forkChild(Effect.provide(report.run(["slowly", "fast"]), research(log)))
      yield* TestClock.adjust(7)
      yield* Fiber.interrupt(fiber)
      expect(log.slice(2).toSorted()).toEqual(["puts back fast", "puts back slowly"])
    })
  )

  it.effect("the parent fails with `CompensationFailed` if a losing child in `Join.any` cannot roll back", () =>
    Effect.gen(function* () {
      const first = Report.implement({
        Ask: asking.join(Join.any, ({ results, to }) => to.Print(wordsOf([results.value]))),
        Print
      })
      const exit = yield* settle(Effect.provide(first.run(["stuck", "abc"], { id: "r" }), research([])))
      expect(errorOf(exit)).toMatchObject({
        _tag: "CompensationFailed",
        workflow: "Report",
        failures: [{ workflow: "Research", state: "Read", target: "Write", payload: "stuck" }]
      })
    })
  )

  it.effect("a join gets the failure or the timeout of each item's child", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const patient = Report.implement({
        Ask: asking
          .policy((item) => item.timeout(10))
          .join(Join.allSettled, ({ results, to }) =>
            to.Print([
              ...wordsOf(results.successes.map(({ value }) => value)),
              ...results.failures.map(({ error, name }) => `${name} ${error._tag}`)
            ])
          ),
        Print
      })
      const run = patient.run(["lost", "much too slow", "ok"], { id: "r" })
      expect((yield* valueOf(Effect.provide(run, research(log)))).payload).toEqual([
        "OK",
        "lost Lost",
        "much too slow BranchTimeout"
      ])
      expect(log.filter((line) => line.endsWith("reads")).length).toBe(3)
    })
  )

  it.effect("child runs appear in the parent's timeline and diagram, and can be stubbed in tests", () =>
    Effect.gen(function* () {
      const real = yield* Effect.provide(Testing.run(report, ["a", "bb"]), research([]))
      expect(real.calls.filter(({ _tag }) => _tag === "RunFinished").length).toBe(2)
      expect(Timeline.text([...real.events, ...real.calls])).toMatchInlineSnapshot(`
        "                         0 ms          1 ms          2 ms          3 ms
        Report test              █████████████████████████████████████████████████████████  4 ms  Done
          Ask                    █████████████████████████████████████████████████████████  4 ms  → Print
            a                    █████████████████████████████                              2 ms
            bb                   █████████████████████████████████████████████████████████  4 ms
            Research test/Ask/0  █████████████████████████████                              2 ms  Answered
              Read               ███████████████                                            1 ms  → Write
              Write                            ███████████████                              1 ms  → Answered
            Research test/Ask/1  █████████████████████████████████████████████████████████  4 ms  Answered
              Read               █████████████████████████████                              2 ms  → Write
              Write                                          █████████████████████████████  2 ms  → Answered
          Print                                                                          █  0 ms  → Done
        █ ran"
      `)
      const stubs = { Ask: Testing.items(Ask, ({ item }) => ({ _tag: "Answered" as const, payload: `${item}!` })) }
      const stubbed = yield* Effect.provide(Testing.run(report, ["a", "bb"], { stubs }), research([]))
      Testing.assertReport(stubbed, { outcome: { _tag: "Done", payload: ["a!", "bb!"] } })
      expect(stubbed.calls).toEqual([])
      expect(Diagram.mermaid(report, { callees: [Research] })).toMatchInlineSnapshot(`
        "---
        title: "Report"
        ---
        flowchart TB
          to_Ask((" ")):::start
          Ask("Ask<br/>forEach (2 at once)<br/>each item: call Research<br/>join all")
          Print("Print")
          Done(["Done"]):::exit
          subgraph group_Ask["Research"]
            Ask_Read("Read")
            Ask_Write("Write")
            Ask_Answered(["Answered"]):::exit
            Ask_Unknown(["Unknown"]):::exit
          end
          to_Ask --> Ask
          Ask --> Print
          Print --> Done
          Ask -. calls .-> Ask_Read
          Ask_Read --> Ask_Write
          Ask_Read --> Ask_Unknown
          Ask_Write --> Ask_Answered
          classDef start fill:#888,stroke:#888
          classDef exit stroke-width:4px
        "
      `)
    })
  )
})

class Trial extends Workflow.define("Trial")
  .state("Weigh", Schema.String, ["Over"])
  .exit("Over", Schema.String)
  .start("Weigh") {}

class Jury extends Workflow.define("Jury")
  .state("Vote", Schema.Int, ["Voted"])
  .exit("Voted", Schema.Boolean)
  .start("Vote") {}

describe("calling a child workflow in a `split` branch", () => {
  const Weigh = Trial.split("Weigh", {
    facts: Workflow.call(Research, ({ payload }) => payload),
    jury: Workflow.call(Jury, ({ payload }) => payload.length),
    mood: () => "good"
  })
  const trial = Trial.implement({
    Weigh: Weigh.join(Join.all, ({ results: { facts, jury, mood }, to }) =>
      to.Over([facts._tag, jury.payload, mood].join())
    )
  })
  const both = Layer.merge(
    research([]),
    Workflow.layer(Jury.implement({ Vote: ({ payload, to }) => to.Voted(payload > 1) }))
  )

  it.effect("a join receives the outcomes of child workflows alongside the values of ordinary branches", () =>
    Effect.gen(function* () {
      expect((yield* valueOf(Effect.provide(trial.run("abc"), both))).payload).toBe("Answered,true,good")
      expect(Diagram.mermaid(trial, { callees: [Research, Jury] })).toMatchInlineSnapshot(`
        "---
        title: "Trial"
        ---
        flowchart TB
          to_Weigh((" ")):::start
          Weigh("Weigh<br/>split: facts (call Research),<br/>jury (call Jury), mood<br/>join all")
          Over(["Over"]):::exit
          subgraph group_Weigh_Research["Research"]
            Weigh_Research_Read("Read")
            Weigh_Research_Write("Write")
            Weigh_Research_Answered(["Answered"]):::exit
            Weigh_Research_Unknown(["Unknown"]):::exit
          end
          subgraph group_Weigh_Jury["Jury"]
            Weigh_Jury_Vote("Vote")
            Weigh_Jury_Voted(["Voted"]):::exit
          end
          to_Weigh --> Weigh
          Weigh --> Over
          Weigh -. calls .-> Weigh_Research_Read
          Weigh -. calls .-> Weigh_Jury_Vote
          Weigh_Research_Read --> Weigh_Research_Write
          Weigh_Research_Read --> Weigh_Research_Unknown
          Weigh_Research_Write --> Weigh_Research_Answered
          Weigh_Jury_Vote --> Weigh_Jury_Voted
          classDef start fill:#888,stroke:#888
          classDef exit stroke-width:4px
        "
      `)
    })
  )

  it.effect("invoking the result of `Workflow.call` directly as a function causes a defect", () =>
    Effect.gen(function* () {
      const call = Workflow.call(Jury, (length: number) => length)
      const exit = yield* settle(Effect.provide(call(1), both))
      expect(defectsOf(exit)).toMatchObject([
        { message: expect.stringContaining("`Workflow.call` was called as a function") }
      ])
      expect(causeOf(exit).reasons.length).toBe(1)
    })
  )

  it("`implement` rejects a branch that calls something other than a workflow definition", () => {
    const none = Workflow.call({} as typeof Jury, () => 1)
    const split = Trial.split("Weigh", { none }).join(Join.all, ({ to }) => to.Over(""))
    expect(() => Trial.implement({ Weigh: split })).toThrow("the child workflow of branch 'none' is not a definition")
  })
})
