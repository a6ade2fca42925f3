/**
 * Two patterns are discouraged but keep working. A state logs one warning when it uses such a pattern, and
 * `sluice check` reports the cases that it can detect without running the workflow.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Function, Layer, Logger, Option, Schema } from "effect"
import { CompensationFailed, Rejected, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import type { Graph } from "../../../src/core/graph/Graph.ts"
import { findDiscouragedPatterns } from "../../../src/operate/cli/discouragedPatterns.ts"
import { getWorkflowParts } from "../../../src/operate/cli/shadowedHandlers.ts"
import { passing } from "../../support/processes.ts"

class Line extends Schema.Class<Line>("Line")({ id: Schema.String }) {}

const Batch = Schema.Struct({
  ids: Schema.Array(Schema.String),
  amounts: Schema.Array(Schema.Int),
  rows: Schema.Array(Schema.Struct({ id: Schema.String, bank: Schema.String })),
  order: Schema.Struct({ lines: Schema.Array(Line) })
})

const batch: typeof Batch.Type = {
  ids: ["a", "a"],
  amounts: [1, 2],
  rows: [
    { id: "a~2", bank: "north" },
    { id: "b", bank: "north" }
  ],
  order: { lines: [new Line({ id: "a" })] }
}

class Pay extends Workflow.define("Pay")
  .state("Work", Batch, ["Done"])
  .exit("Done", Schema.Void, { final: true })
  .failure(Schema.Union([Rejected, CompensationFailed]))
  .start("Work") {}

class Child extends Workflow.define("Child")
  .state("Act", Schema.Void, ["Done"])
  .exit("Done")
  .failure(Schema.Union([Rejected, CompensationFailed]))
  .start("Act") {}

type AnyPay = Workflow.Workflow<typeof Pay, Rejected | CompensationFailed, Child>
type AnyChild = Workflow.Workflow<typeof Child, Rejected | CompensationFailed, never>

const reading = Child.implement({ Act: ({ to }) => to.Done() })

/** Executes two runs, each in a worker of its own, and returns the warnings. */
const warningsOf = (pay: AnyPay, child: AnyChild = reading, durable: ReadonlyArray<string> = ["Pay"]) =>
  Effect.gen(function* () {
    const warnings: Array<string> = []
    const logger = Logger.make(({ logLevel, message }) => logLevel === "Warn" && warnings.push(String(message)))
    const layer = (durable.includes("Pay") ? Durable.layer(pay) : Workflow.layer(pay)).pipe(
      Layer.provide(durable.includes("Child") ? Durable.layer(child) : Workflow.layer(child)),
      Layer.provide(MemoryJournal.layer),
      Layer.provideMerge(Logger.layer([logger]))
    )
    const run = passing(Effect.provide(Pay.run(batch), Layer.fresh(layer)))
    expect(yield* Effect.all([run, run])).toMatchObject([{ _tag: "Done" }, { _tag: "Done" }])
    return warnings
  })

const remarksOn = (workflow: { readonly graph: Graph }, ...others: ReadonlyArray<{ readonly graph: Graph }>) => {
  const parts = Option.getOrUndefined(getWorkflowParts(workflow))
  const { graph } = workflow
  return findDiscouragedPatterns(
    { graph, specs: parts?.specs, shared: parts?.shared.policies },
    others.map(({ graph }) => graph)
  )
}

const calling = () =>
  Pay.task(
    "Work",
    Workflow.call(Child, () => undefined, { Done: ({ to }) => to.Done() })
  )

const compensated = Child.implement({
  Act: Child.task("Act", ({ to }) => to.Done()).compensate({ Done: Function.constVoid })
})

describe("warnings about non-durable child workflows", () => {
  // The warning is logged once, although two runs call the child.
  it.effect.each([
    ["has steps to undo", compensated],
    [
      "uses an idempotency key",
      Child.implement({ Act: ({ run, to }) => Effect.as(Effect.succeed(run.idempotencyKey), to.Done()) })
    ],
    [
      "uses an idempotency key",
      Child.implement({
        Act: ({ run, to }) =>
          Promise.resolve()
            .then(() => run.idempotencyKey)
            .then(() => to.Done())
      })
    ]
  ] as const)(
    "a warning is logged when a durable parent calls a non-durable child with side effects (reason in the warning: %s)",
    ([effect, child]) =>
      Effect.gen(function* () {
        const pay = Pay.implement({ Work: calling() })
        for (const durable of [[], ["Pay", "Child"]]) expect(yield* warningsOf(pay, child, durable)).toEqual([])
        expect(yield* warningsOf(pay, child)).toEqual([
          expect.stringContaining(`'Pay' calls 'Child', which lives in memory and ${effect}, in state 'Work'`)
        ])
        expect(remarksOn(pay, child)).toEqual([])
      })
  )

  it.effect("no warning is given for a child that uses neither compensations nor idempotency keys", () =>
    Effect.map(warningsOf(Pay.implement({ Work: calling() })), (warnings) => expect(warnings).toEqual([]))
  )

  // The advice is given because the child's payload type has no schema.
  it("`sluice check` recommends that a child be durable if it has compensations", () => {
    const Local = Workflow.define("Local").state("Act", Workflow.type<number>(), ["Done"]).exit("Done").start("Act")
    const local = Local.implement({
      Act: Local.task("Act", ({ to }) => to.Done()).compensate({ Done: Function.constVoid })
    })
    const pay = Pay.implement({ Work: Workflow.call(Local, () => 1, { Done: ({ to }) => to.Done() }) })
    expect(remarksOn(pay, local)).toEqual([expect.stringMatching(/state 'Work' calls 'Local'.* make it durable/)])
  })
})
