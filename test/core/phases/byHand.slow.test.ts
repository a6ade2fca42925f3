/**
 * A phase's policy means what it would mean if it were chained onto each member by hand, even to the journal. These charts
 * have no delayed transitions, during which only a phase's deadline fires (see `deadlineDuringDelay.shared.test.ts`).
 */
import { Clock, Effect, Layer, Logger } from "effect"
import * as fc from "fast-check"
import * as Durable from "sluice/durable"
import { expect, it } from "vitest"
import { Recording } from "../../laws/trace/Recording.ts"
import { compare } from "../../operate/deploy/compare.ts"
import { boot } from "../../support/business.ts"
import { untyped } from "../../support/loose.ts"
import { passing } from "../../support/processes.ts"
import { anyChart, anySteps, buildDurable, type Chart, firstDeadlines } from "./charts.ts"

type Form = Parameters<typeof buildDurable>[1]

/** A deadline's identity includes its owner, which is a phase in one form and a state in the other. */
const withoutOwners = (text: string): string => text.replaceAll(/phase P\d+ last/g, "state last")

/** Restarts the worker at every fifth step, each time with the next of `forms`. Returns the keys and the journal's writes. */
const record = (chart: Chart, steps: ReadonlyArray<string | number>, forms: ReadonlyArray<Form>) => {
  const recording = new Recording()
  const ledger: Array<{ readonly kind: string; readonly piece: string; readonly key: string }> = []
  const builds = forms.map((form) =>
    buildDurable(chart, form, (kind, { run }) => ledger.push({ kind, piece: "", key: run.idempotencyKey }))
  )
  const { Chart } = builds[0]!
  const services = Layer.provideMerge(Durable.client(Chart), Layer.succeed(Durable.Journal, recording.journal()))
  return Effect.gen(function* () {
    yield* Durable.start(Chart, firstDeadlines(chart, yield* Clock.currentTimeMillis), { id: "c" })
    let shutDown: Effect.Effect<void> = Effect.void
    for (const [index, step] of steps.entries()) {
      if (index % 5 === 0) {
        yield* shutDown
        shutDown = yield* boot(Durable.layer(builds[(index / 5) % builds.length]!.workflow, { shutdownTimeout: 0 }))
      }
      yield* Effect.sleep(10)
      yield* typeof step === "number" ? Effect.sleep(step) : Effect.ignore(Chart.signal("c", untyped<"Next">(step)))
    }
    yield* Effect.ignore(Durable.cancel(Chart, "c"))
    yield* Effect.sleep("1 minute")
    const { status } = yield* Durable.get(Chart, "c")
    const { keys, writes } = recording.of(untyped({ ledger }))
    return { keys, writes: withoutOwners(writes), status }
  }).pipe(Effect.scoped, Effect.provide([services, Logger.layer([])]), passing, Effect.runPromise)
}

it("a workflow with phases has the same keys and writes as its copy by hand, even if deploys swap the two", () =>
  fc.assert(
    fc.property(anyChart, anySteps, async (chart, steps) => {
      const byHand = await record(chart, steps, ["by hand"])
      expect(byHand.status).toMatch(/cancelled|done/)
      expect(byHand.writes).toContain("commit")
      expect(await record(chart, steps, ["phases"])).toEqual(byHand)
      expect(await record(chart, steps, ["by hand", "phases"])).toEqual(byHand)
    }),
    { numRuns: 15 }
  ))

/** In these charts, every computed timer is the deadline of a phase, and follows the state's own timer. */
const onlyAddsDeadlines = (problem: string): boolean => {
  const [, before, now] = /timers change from \[(.*)\] to \[(.*)\]/.exec(problem) ?? []
  if (before === undefined || now === undefined) return false
  return now.startsWith(`${before}, `) || (before.startsWith("computed") && now.includes(`${before}, computed`))
}

it("the deploy check allows swapping phases and their copy by hand, and reports the same for both, except for added deadlines", () =>
  fc.assert(
    fc.property(anyChart, anyChart, (before, after) => {
      const workflowOf = (chart: Chart, form: Form) => buildDurable(chart, form, () => {}).workflow
      const [byHand, phases] = [workflowOf(before, "by hand"), workflowOf(before, "phases")]
      expect([compare(byHand, phases), compare(phases, byHand)]).toEqual([
        compare(byHand, byHand),
        compare(byHand, byHand)
      ])
      const report = compare(byHand, workflowOf(after, "by hand"))
      const unsafe = report.unsafe.filter(({ problem }) => !onlyAddsDeadlines(problem))
      expect(compare(phases, workflowOf(after, "phases"))).toEqual({ ...report, unsafe })
    }),
    { numRuns: 8 }
  ))
