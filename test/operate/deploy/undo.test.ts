/** Deploys of workflows that use `.undo`: what the check says, and what then happens to a stored run. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { untyped } from "../../support/loose.ts"
import { compare } from "./compare.ts"

const nothing = () => Effect.void

describe.each(["undo", "undoBranches"])("removing a state with `.undo` (the migration needs `%s`)", (section) => {
  const Old = Workflow.define("Order")
    .state("Pay", Schema.Void, ["Paid"])
    .state("Transfer", Schema.Void, ["Paid"])
    .exit("Paid")
    .start("Pay", "Transfer")
  const New = Workflow.define("Order", { version: 2 })
    .state("Transfer", Schema.Void, ["Paid"])
    .exit("Paid")
    .start("Transfer")
  const task = Old.task("Pay", ({ to }) => to.Paid()).undo(nothing)
  const items = Old.forEach("Pay", () => [1], nothing)
    .journal(Schema.Void)
    .undo(nothing)
    .join(Join.all, ({ to }) => to.Paid())
  const before = Old.implement({
    Pay: section === "undo" ? task : untyped<typeof task>(items),
    Transfer: ({ to }) => to.Paid()
  })
  const check = (cases: object) => {
    const migration = Durable.migrate(Old, New, { states: { Pay: ({ to }) => to.Transfer() }, ...cases })
    return compare(before, New.implement({ Transfer: ({ to }) => to.Paid() }), [migration])
  }

  it("the check leaves unfinished work to `runs check` if the migration undoes the completed work", () => {
    const { problems, unchecked } = check({ [section]: { Pay: nothing } })
    expect(problems).toEqual([])
    expect(unchecked).toMatchObject([{ kind: "unfinished", problem: expect.stringContaining("`sluice runs check`") }])
  })

  it("the check fails otherwise", () => {
    expect(check({}).problems.map(({ lacksCompensation }) => lacksCompensation)).toEqual([true, true])
  })
})
