/** Rejects a job or a call whose workflow argument is not a definition. */
import { Workflow } from "sluice"
import * as Scheduler from "sluice/scheduler"
import { purchase } from "../right/buying.ts"
import { Purchase } from "../right/purchase.ts"
import { Charge } from "../right/rollback.ts"

export const workflow = Scheduler.job(purchase, { input: { id: "a", total: 1 } }) // expect: 'this is a workflow: pass its definition'
export const handler = Scheduler.job(Charge, {}) // expect: 'AnyDefinition'
export const called = Purchase.task(
  "Pay",
  // expect: 'this is a workflow: pass its definition'
  Workflow.call(purchase, () => ({ id: "a", total: 1 }), {})
)
