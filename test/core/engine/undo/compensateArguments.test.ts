import { Schema } from "effect"
import { Workflow } from "sluice"
import { expect, it } from "vitest"

class Sale extends Workflow.define("Sale").state("Pay", Schema.Int, ["Paid"]).exit("Paid").start("Pay") {}

const refund = async (): Promise<void> => {}

// A task needs an object with one function per target, and a split needs one function per branch.
it("`.compensate` on a task or split rejects a bare function", () => {
  // @ts-expect-error Only a forEach takes a function.
  expect(() => Sale.task("Pay", ({ to }) => to.Paid()).compensate(refund)).toThrow("by target")
  // @ts-expect-error Only a forEach takes a function.
  expect(() => Sale.split("Pay", { card: () => 1 }).compensate(refund)).toThrow("by branch")
})
