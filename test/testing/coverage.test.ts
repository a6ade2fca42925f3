/**
 * Tests `Testing.coverage`: what reports, Layers and saved data count as covered, and what `assertCovered` lists as
 * missing.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema, Stream } from "effect"
import { Join, Workflow, WorkflowDefinitionError } from "sluice"
import * as Testing from "sluice/testing"
import type { Coverage } from "sluice/types"
import {
  Check,
  type Checkout,
  checkout,
  Delivery,
  OutOfStock,
  openShop,
  order,
  Price,
  Unavailable
} from "./checkout.ts"

const approval = [{ at: "1 hour", signal: "Approval", payload: { by: "Ada" } }] as const
const sending = Testing.run(checkout, order, { signals: approval })

/** Returns the covered entries that match `kind`. */
const exercised = (coverage: Coverage<typeof Checkout>, kind: RegExp) =>
  coverage.toJSON().exercised.filter((part) => kind.test(part))

const edges = / > /
const branches = / (succeeded|failed|interrupted)$/

describe("recording coverage from a run's report", () => {
  it.effect(
    "adding a report from `Testing.run` marks the run's visited states, transitions, successful branches and final exit as covered",
    () =>
      Effect.gen(function* () {
        const coverage = Testing.coverage(checkout)
        coverage.add(yield* sending)
        expect(coverage.toJSON()).toEqual({
          workflow: "Checkout",
          exercised: [
            "Check",
            "Price",
            "Limit",
            "Charge",
            "Approve",
            "Deliver",
            "Sent",
            "Check > Price",
            "Price > Limit",
            "Limit > Charge",
            "Charge > Approve",
            "Approve > Deliver",
            "Deliver > Sent",
            "Check.score succeeded",
            "Check.shelf succeeded",
            "Price succeeded"
          ]
        })
        expect(coverage.figures()).toMatchObject({
          states: { total: 6, exercised: 6, missing: [] },
          exits: { total: 3, exercised: 1, missing: ["Declined", "GivenUp"] },
          edges: { total: 13, exercised: 6 },
          branches: { total: 9, exercised: 3 }
        })
      }).pipe(Effect.provide(openShop().layer))
  )

  it.effect("coverage records whether each branch or item succeeded, failed or was interrupted", () =>
    Effect.gen(function* () {
      const coverage = Testing.coverage(checkout)
      const shelf = Effect.fail(new OutOfStock({ line: "" }))
      coverage.add(
        yield* Testing.run(checkout, order, {
          stubs: { Check: Testing.branches(Check, { score: Effect.never, shelf }) }
        })
      )
      coverage.add(
        yield* Testing.run(checkout, order, {
          stubs: {
            Price: Testing.items(Price, ({ index }) =>
              index === 0 ? Effect.fail(new Unavailable({ service: "" })) : Effect.never
            )
          }
        })
      )
      expect(exercised(coverage, branches)).toEqual([
        "Check.score succeeded",
        "Check.score interrupted",
        "Check.shelf succeeded",
        "Check.shelf failed",
        "Price failed",
        "Price interrupted"
      ])
    }).pipe(Effect.provide(openShop().layer))
  )

  it.effect("a parent's report adds to the coverage of its child workflow, unless the child was stubbed", () =>
    Effect.gen(function* () {
      const coverage = Testing.coverage(Delivery)
      const stub = Testing.layer(Delivery, ({ to }) => to.NoBox())
      coverage.add(yield* sending.pipe(Effect.provide(stub)))
      expect(coverage.toJSON().exercised).toEqual([])
      coverage.add(yield* sending)
      expect(coverage.toJSON().exercised).toEqual(["Pack", "Hand", "Handed", "Pack > Hand", "Hand > Handed"])
    }).pipe(Effect.provide(openShop().layer))
  )

  it.effect("an interrupted run covers only the part of the workflow that it reached", () =>
    Effect.gen(function* () {
      const coverage = Testing.coverage(checkout)
      coverage.add(yield* Testing.run(checkout, order, { interruptAt: 1 }))
      expect(coverage.figures().exits.exercised).toBe(0)
      expect(exercised(coverage, edges)).not.toContain("Approve > Declined")
    }).pipe(Effect.provide(openShop().layer))
  )
})

describe("collecting coverage with a Layer", () => {
  it.effect("`coverage.layer` counts only the runs that execute with that Layer, including child runs", () =>
    Effect.gen(function* () {
      const coverages = [Testing.coverage(checkout), Testing.coverage(Delivery)] as const
      const outside = Testing.coverage(checkout)
      const events = yield* Effect.gen(function* () {
        const handle = yield* checkout.fork({ ...order, id: "huge" }, { events: true })
        yield* handle.signal("Approval", { by: "Ada" })
        return yield* Stream.runCollect(handle.events)
      }).pipe(Effect.provide(Layer.merge(coverages[0].layer, coverages[1].layer)))
      expect(coverages[0].figures().states.missing).toEqual([])
      expect(coverages[1].toJSON().exercised).toEqual(["Pack", "NoBox", "Pack > NoBox"])
      expect(outside.toJSON().exercised).toEqual([])
      outside.add({ events })
      expect(outside.toJSON()).toEqual(coverages[0].toJSON())
    }).pipe(Effect.provide(openShop().layer))
  )
})

// A fallback transition leads from any state to a target. Coverage writes it as `* > Target`.
describe("coverage of workflow-wide (`fallback`) transitions", () => {
  it.effect(
    "a state's own transition to an exit is counted separately from the workflow-wide transition to that exit",
    () =>
      Effect.gen(function* () {
        const coverage = Testing.coverage(checkout)
        const approved = {
          Approve: ({ payload, to }: Workflow.Context<typeof Checkout, "Approve">) => to.Deliver(payload)
        }
        coverage.add(yield* Testing.run(checkout, { ...order, id: "huge" }, { stubs: approved }))
        expect(exercised(coverage, /GivenUp$/)).toEqual(["GivenUp", "Deliver > GivenUp"])
        const reserve = () => Effect.fail(new Unavailable({ service: "stock" }))
        coverage.add(yield* Testing.run(checkout, order).pipe(Effect.provide(openShop({ reserve }).layer)))
        expect(exercised(coverage, /GivenUp$/)).toEqual(["GivenUp", "Deliver > GivenUp", "* > GivenUp"])
      }).pipe(Effect.provide(openShop().layer))
  )

  it.effect(
    "a transition counts as covered, but the final state it leads to does not, if that state's rollback fails",
    () =>
      Effect.gen(function* () {
        const coverage = Testing.coverage(checkout)
        const report = yield* Testing.run(checkout, { ...order, id: "huge" }, { signals: approval })
        expect(report.path).toContain("Deliver")
        coverage.add(report)
        expect(exercised(coverage, /GivenUp$/)).toEqual(["Deliver > GivenUp"])
      }).pipe(Effect.provide(openShop({ refund: () => Effect.die("no bank") }).layer))
  )

  class Either extends Workflow.define("Either")
    .fallback(["Broken"])
    .state("Try", Schema.Boolean, ["Done", "Broken"])
    .exit("Done", Schema.Void)
    .exit("Broken", Schema.Void)
    .start("Try") {}
  const either = Either.implement(
    {
      Try: ({ payload, to }) => {
        if (payload) return Effect.fail("no")
        return Effect.succeed(Math.random() > 2 ? to.Done() : to.Broken())
      }
    },
    { policy: (step) => step.catch(({ to }) => to.Broken()) }
  )

  it.effect(
    "a failure caught by the workflow-wide `catch` counts as covering the workflow-wide transition, not the state's own transition",
    () =>
      Effect.gen(function* () {
        const coverage = Testing.coverage(either)
        coverage.add(yield* Testing.run(either, false))
        expect(coverage.figures().edges.missing).toEqual(["Try > Done", "* > Broken"])
        coverage.add(yield* Testing.run(either, true))
        expect(coverage.figures().edges.missing).toEqual(["Try > Done"])
      })
  )

  it.effect(
    "a failed attempt does not count as covering the fallback transition if the step then succeeds on a retry",
    () =>
      Effect.gen(function* () {
        const retrying = Either.implement(
          {
            Try: Either.task("Try", ({ attempt, to }) => {
              if (attempt === 1) return Effect.fail("no")
              return Effect.succeed(Math.random() > 2 ? to.Done() : to.Broken())
            }).retry({ times: 1 })
          },
          { policy: (step) => step.catch(({ to }) => to.Broken()) }
        )
        const coverage = Testing.coverage(retrying)
        coverage.add(yield* Testing.run(retrying, true))
        expect(coverage.figures().edges.missing).toEqual(["Try > Done", "* > Broken"])
      })
  )
})

describe("saving and merging coverage", () => {
  it.effect("coverage survives a JSON round trip, and several coverages can be merged", () =>
    Effect.gen(function* () {
      const [one, two, both] = [Testing.coverage(checkout), Testing.coverage(checkout), Testing.coverage(checkout)]
      one.add(yield* sending)
      two.add(yield* Testing.run(checkout, { ...order, id: "huge" }, { signals: approval }))
      for (const file of [one, two]) both.add(JSON.parse(JSON.stringify(file)))
      expect(both.figures().exits).toEqual({ total: 3, exercised: 2, missing: ["Declined"] })
    }).pipe(Effect.provide(openShop().layer))
  )

  it("adding the coverage of a different workflow throws", () => {
    const add = () => Testing.coverage(checkout).add(Testing.coverage(Delivery).toJSON())
    expect(add).toThrow(
      new WorkflowDefinitionError({
        workflow: "Checkout",
        problems: ["this coverage is of workflow 'Delivery': add it to a coverage of 'Delivery'"]
      })
    )
  })

  it("saved coverage of states and edges that no longer exist is ignored", () => {
    const coverage = Testing.coverage(Delivery)
    coverage.add({ workflow: "Delivery", exercised: ["Pack", "Wrap", "Wrap > Hand"] })
    expect(coverage.toJSON().exercised).toEqual(["Pack"])
  })
})

describe("`Testing.assertCovered`", () => {
  class Fork extends Workflow.define("Fork")
    .state("Split", Schema.String, ["Each", "Left"])
    .state("Each", Schema.String, ["Right"])
    .exit("Left", Schema.Void)
    .exit("Right", Schema.Void)
    .start("Split") {}
  const Split = Fork.split("Split", {
    one: ({ payload }) => (payload === "" ? Effect.fail("no") : Effect.succeed(1)),
    two: () => 2
  })
    .join(Join.all, ({ payload, to }) => to.Each(payload))
    .catch(({ to }) => to.Left())
  const Each = Fork.forEach(
    "Each",
    ({ payload }) => [...payload],
    ({ item }) => item
  ).join(Join.all, ({ to }) => to.Right())
  const fork = Fork.implement({ Split, Each })

  const failure = (
    coverage: Coverage<typeof Fork>,
    options?: Parameters<typeof Testing.assertCovered<typeof Fork>>[1]
  ) => {
    try {
      Testing.assertCovered(coverage, options)
      return undefined
    } catch (error) {
      return error as Testing.AssertionError
    }
  }

  it.effect(
    "a `split` branch is recorded as having both failed and succeeded if its `catch` handler recovers from a failure",
    () =>
      Effect.gen(function* () {
        const recovering = Fork.split("Split", { one: () => Effect.fail("no") })
          .policy({ one: (branch) => branch.catch(() => 1) })
          .join(Join.all, ({ payload, to }) => (payload === "" ? to.Left() : to.Each(payload)))
        const coverage = Testing.coverage(Fork.implement({ Split: recovering, Each }))
        coverage.add(yield* Testing.run(Fork.implement({ Split: recovering, Each }), "a"))
        expect(coverage.toJSON().exercised).toEqual(
          expect.arrayContaining(["Split.one succeeded", "Split.one failed", "Each succeeded"])
        )
      })
  )

  it.effect("the error lists the missing states, exits, edges and branches", () =>
    Effect.gen(function* () {
      const coverage = Testing.coverage(fork)
      coverage.add(yield* Testing.run(fork, ""))
      const error = failure(coverage)
      expect(error?.message.split("\n")).toEqual([
        "The tests do not cover these parts of workflow 'Fork':",
        "  states: 1 of 2 covered, missing:",
        "    Each",
        "  exits: 1 of 2 covered, missing:",
        "    Right",
        "  edges: 1 of 3 covered, missing:",
        "    Split > Each",
        "    Each > Right",
        "  branches: 1 of 9 covered, missing:",
        "    Split.one succeeded",
        "    Split.two succeeded",
        "    Each succeeded"
      ])
      expect(error?.expected).toEqual([])
      expect(error?.actual).toEqual([
        "Each",
        "Right",
        "Split > Each",
        "Each > Right",
        "Split.one succeeded",
        "Split.two succeeded",
        "Each succeeded"
      ])
    })
  )

  it.effect("the assertion passes if everything is covered or listed in `except`", () =>
    Effect.gen(function* () {
      const coverage = Testing.coverage(fork)
      coverage.add(yield* Testing.run(fork, "ab"))
      expect(failure(coverage)?.actual).toEqual(["Left", "Split > Left"])
      expect(failure(coverage, { except: ["Left", "Split > Left"] })).toBeUndefined()
      coverage.add(yield* Testing.run(fork, ""))
      expect(failure(coverage)).toBeUndefined()
    })
  )

  it.effect("the `branches` option selects which branch outcomes must be covered", () =>
    Effect.gen(function* () {
      const coverage = Testing.coverage(fork)
      coverage.add(yield* Testing.run(fork, "ab"))
      coverage.add(yield* Testing.run(fork, ""))
      expect(failure(coverage, { branches: ["failed"] })?.actual).toEqual(["Split.two failed", "Each failed"])
      expect(failure(coverage, { branches: ["failed"], except: ["Split.two failed", "Each failed"] })).toBeUndefined()
      expect(failure(coverage, { branches: [] })).toBeUndefined()
    })
  )

  // Coverage is measured against the workflow's definition, which knows nothing of `split` branches or items.
  it.effect(
    "the assertion does not require branches or `forEach` items to be covered when coverage is given no handler implementations",
    () =>
      Effect.gen(function* () {
        const coverage = Testing.coverage(Fork)
        coverage.add(yield* Testing.run(fork, "ab"))
        coverage.add(yield* Testing.run(fork, ""))
        expect(failure(coverage, { branches: ["succeeded", "failed", "interrupted"] })).toBeUndefined()
      })
  )
})
