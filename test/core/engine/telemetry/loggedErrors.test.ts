/** A log leaves a run's data out of Sluice's errors, but not out of an application's errors that have the same tags. */
import { Cause, Data } from "effect"
import { describe, expect, it } from "vitest"
import * as Errors from "../../../../src/core/base/Errors.ts"
import { errorFromJson, errorToJson } from "../../../../src/core/base/errorJson.ts"
import { toLoggableCause } from "../../../../src/core/base/formatError.ts"

const logged = (error: unknown) => Cause.pretty(toLoggableCause(Cause.fail(error), false))

const where = { workflow: "Order", state: "Pay" }
const failures = [{ index: 0, item: "DE89", error: "down" }]
const ours = [
  new Errors.InvalidTransition({ ...where, targets: ["Paid"], received: "DE89" }),
  new Errors.InvalidResult({ ...where, giver: "`items`", received: "DE89" }),
  new Errors.InvalidYield({ received: "DE89" }),
  new Errors.AllBranchesFailed({ ...where, failures }),
  new Errors.QuorumNotReached({ ...where, required: 2, successes: [{ value: "DE89" }], failures }),
  new Errors.ToleranceExceeded({ ...where, tolerated: 0, failures }),
  new Errors.CompensationFailed({
    workflow: "Order",
    runId: "o",
    cause: Cause.empty,
    failures: [],
    untried: [{ ...where, payload: "DE89" }]
  })
]

const inJoin = (error: unknown) => new Errors.AllBranchesFailed({ state: "Split", failures: [{ branch: "a", error }] })

describe.each(ours.map((error) => [error._tag, error] as const))("the tag %s", (tag, error) => {
  it("Sluice's error loses the run's data, also inside a join's error or after a journal", () => {
    expect(JSON.stringify(errorToJson(error))).toContain("DE89")
    for (const form of [error, inJoin(error), errorFromJson(errorToJson(error))])
      expect(logged(form)).not.toContain("DE89")
  })

  it("an application's error keeps its message and its fields, also inside a join's error", () => {
    const message = "The ledger returned 409 for this order"
    class Own extends Data.TaggedError(tag)<Record<string, unknown>> {}
    const own = new Own({ ...where, message, received: "shipped", failures: [{ item: "lamp" }] })
    for (const text of [logged(own), logged(inJoin(own))])
      for (const part of [message, "shipped", "lamp"]) expect(text).toContain(part)
    expect(logged(inJoin(own))).toContain(`branch 'a': ${tag}: ${message}`)
  })
})
