/** A deadline leaves its state, a reminder may stay, and each has an identity. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import type { Workflow } from "sluice"
import * as Testing from "sluice/testing"
import { declare } from "../../../support/bothWays.ts"
import { type LooseHandler, phase, refused, untyped } from "../../../support/loose.ts"

const declareOrder = (isDurable: boolean) =>
  declare("Order", isDurable)
    .signal("Go")
    .failure(Schema.Unknown)
    .state("Ask", Schema.Void, ["Done"])
    .exit("Done")
    .phase("Open", ["Ask"])
    .start("Ask")

const Order = declareOrder(false)
const done = ({ to }: Pick<Workflow.Context<typeof Order, "Ask">, "to">) => to.Done()
const stay = (context: { readonly stay: () => unknown }) => context.stay()
const ask = untyped<LooseHandler>(Order.wait("Ask", { Go: done }))
const date = () => new Date(5000)

type Chain = (step: LooseHandler) => LooseHandler
const plain: Chain = (step) => step

const implement = (own: Chain, shared = plain, ofPhase?: Chain) => {
  const handlers = { Ask: own(ask) }
  return Order.implement(untyped<never>(ofPhase ? phase(untyped(Order), "Open", handlers, ofPhase) : handlers), {
    policy: untyped<never>(shared)
  })
}

describe("`implement`", () => {
  const deadline: Chain = (step) => step.after(date, done)
  const twoDeadlines: Chain = (step) => deadline(deadline(step))
  const nudge: Chain = (step) => step.remind("nudge", 5, stay)

  it.each<readonly [string, () => unknown]>([
    ["state 'Ask': a second `.after` needs a name", () => implement(twoDeadlines)],
    ["the shared `policy`: a second `.after` needs a name", () => implement(plain, twoDeadlines)],
    ["the phase 'Open': a second `.after` needs a name", () => implement(plain, plain, twoDeadlines)],
    ["state 'Ask': two calls of `.remind` have the name 'nudge'", () => implement((step) => nudge(nudge(step)))],
    ["state 'Ask': two calls of `.remind` have the name 'nudge'", () => implement(nudge, nudge)],
    ["it may only have `.on`, `.after` and catches", () => implement(plain, plain, nudge)],
    ["the first argument of `.remind` must be a name", () => ask.remind("1 day", stay, undefined)],
    ["the first argument of `.remind` must be a name", () => ask.remind("", 5, stay)],
    ["the `name` of `.after` must be a name", () => ask.after(5, done, { name: 2 })]
  ])("rejects: %s", (problem, call) => expect(refused(call).problems).toEqual([expect.stringContaining(problem)]))

  it("accepts deadlines that differ in their owner, their `since` or their name", () => {
    const three: Chain = (step) => deadline(step).after(5, done, { since: "first" }).after(5, done, { name: "due" })
    const two: Chain = (step) => deadline(step).after(date, done, { name: "due" })
    expect(() => implement(three, three, two)).not.toThrow()
  })
})

it.effect.each<readonly [string, Chain]>([
  ["a wait's own", (step) => step.after(5, stay)],
  ["any other", (step) => step.on({}).after(5, stay)]
])("in JavaScript, %s deadline is a defect that names `.remind` if it stays", ([, chain]) =>
  Effect.map(Testing.run(implement(chain), undefined), ({ exit }) =>
    expect(String(exit)).toContain("state 'Ask': .after must leave the state: to stay, write .remind(")
  )
)

it.effect.each([false, true])("failed attempts do not postpone a wait's deadline (durable: %s)", (isDurable) => {
  const Order = declareOrder(isDurable)
  const Ask = Order.wait("Ask", { Go: done })
    .after("100 seconds", done)
    .timeout("30 seconds")
    .retry({ times: 9, delay: 0 })
  return Effect.map(Testing.run(Order.implement({ Ask }), undefined), (report) =>
    Testing.assertReport(report, { path: ["Ask", "Done"], duration: "100 seconds" })
  )
})
