/** Rejects `.undo` in a wrong position, or with a wrong function or options. */
import { Effect } from "effect"
import { Join, Workflow } from "sluice"
import { z } from "zod"

class Order extends Workflow.durable("Order", { timeout: "7 days" })
  .signal("Stop", z.void())
  .state("Charge", z.int(), ["Paid", "Unpaid"])
  .exit("Paid")
  .exit("Unpaid")
  .start("Charge") {}

class Draft extends Workflow.define("Draft").state("Charge", z.int(), ["Paid"]).exit("Paid").start("Charge") {}

class Sale extends Workflow.durable("Sale", { timeout: "7 days" })
  .state("Charge", z.int(), ["Paid", "Free"])
  .exit("Paid", z.object({ receipt: z.string() }))
  .exit("Free", z.string())
  .start("Charge") {}

declare const refund: (...data: ReadonlyArray<string | number>) => Promise<void>

const task = Order.task("Charge", async ({ to }) => to.Paid())
const caught = task.catchTag("Rejected", ({ to }) => to.Unpaid())
const split = Order.split("Charge", { card: async () => 1, mail: async () => 2 })
const items = Order.forEach(
  "Charge",
  () => ["a"],
  async ({ item }) => item
)
const receipts = Sale.task("Charge", async ({ payload, to }) =>
  payload > 0 ? to.Paid({ receipt: "r" }) : to.Free("gift")
)
const draft = Draft.task("Charge", ({ to }) => to.Paid())

// Rejects `.undo` after a catch, however many policies lie between them.
export const beforeCatch = task
  .timeout("1 minute")
  .retry({ times: 2 })
  .undo(() => refund())
  .catch(({ to }) => to.Unpaid())
export const afterOrDie = task.orDie().undo(() => refund())
export const afterSignal = task.on({ Stop: ({ to }) => to.Unpaid() }).undo(() => refund())
export const afterCatch = task.catch(({ to }) => to.Unpaid()).undo(() => refund()) // expect: ".undo after a catch would miss the failed work of state 'Charge': put it before the catch"
export const inMemory = draft.catch(({ to }) => to.Paid()).undo(() => refund()) // expect: "put it before the catch"
export const afterTag = caught.undo(() => refund()) // expect: "put it before the catch"
export const afterTags = task.catchTags({ Rejected: ({ to }) => to.Unpaid() }).undo(() => refund()) // expect: "put it before the catch"
export const afterRetry = caught
  .timeout("1 minute")
  .retry({ times: 2 })
  .guard((work) => work)
  .orDie()
  .undo(() => refund()) // expect: "put it before the catch"
export const afterTimer = caught
  .on({ Stop: ({ stay }) => stay() })
  .remind("nudge", "1 day", ({ stay }) => stay())
  .undo(() => refund()) // expect: "put it before the catch"

// Rejects `.undo` after a join.
export const beforeJoin = split
  .undo({ card: () => refund() })
  .undo({ mail: () => refund() })
  .join(Join.all, ({ to }) => to.Paid())
export const afterJoin = split.join(Join.all, ({ to }) => to.Paid()).undo(() => refund()) // expect: ".undo after .join would not get the keys of the branches of state 'Charge'"
export const afterItems = items.join(Join.all, ({ to }) => to.Paid()).undo(() => refund()) // expect: "put it before .join"

// Rejects a second `.undo`, also with `define`.
export const withDefine = draft.undo(() => refund())
export const twice = task.undo(() => refund()).undo(() => refund()) // expect: "state 'Charge' already has .undo: remove one"
export const twiceWithDefine = withDefine.undo(() => refund()) // expect: "already has .undo"
export const branchTwice = split.undo({ card: () => refund() }).undo({ card: () => refund() }) // expect: "state 'Charge' compensates 'card' twice"
export const itemsTwice = items.undo(() => refund()).undo(() => refund()) // expect: "'undo' does not exist"
export const noBranch = split.undo({ crad: () => refund() }) // expect: "state 'Charge' has no branch 'crad'"

// The function receives the state's payload, and a result that may be missing.
export const ofTask = task.undo(({ input, run }) => refund(input, run.workKey, run.idempotencyKey))
export const ofBranch = split.undo({ card: ({ payload }) => refund(payload) })
export const ofItem = items.undo(({ index, item, payload }) => refund(item, index, payload))
export const payload = task.undo(({ payload }) => refund(payload.toFixed()))
export const ofTarget = receipts.undo(({ result }) => result?._tag === "Paid" && refund(result.payload.receipt))
export const ofValue = split.undo({ card: ({ result }) => result !== undefined && refund(result.toFixed()) })
export const ofItemValue = items.undo(({ result }) => result && refund(result.trim()))
export const mayBeMissing = receipts.undo(({ result }) => refund(result._tag)) // expect: "'result' is possibly 'undefined'"
export const anyTarget = receipts.undo(({ result }) => result && refund(result.payload.receipt)) // expect: "'receipt' does not exist"
export const neverTaken = task.undo(({ result }) => result?._tag === "Unpaid" && refund()) // expect: "have no overlap"
export const missingValue = split.undo({ card: ({ result }) => refund(result.toFixed()) }) // expect: "'result' is possibly 'undefined'"
export const missingItem = items.undo(({ result }) => refund(result.trim())) // expect: "'result' is possibly 'undefined'"
export const caughtValue = split
  .policy({ card: (card) => card.catch(() => "none") })
  .undo({ card: ({ result }) => refund(result?.toFixed() ?? 0) })
export const value = split.undo({ card: ({ value }) => refund(value) }) // expect: "'value' does not exist", "BranchUndoContext"

// Rejects wrong options, and results that nothing runs.
export const options = task.undo(() => Effect.void, {
  grace: 0,
  retry: { times: 3, delay: "1 second" },
  timeout: "5 seconds"
})
export const uncalled = task.undo(() => refund) // expect: "the function of .undo returns a function, which nothing calls"

// Only an undo or a catch has other work to refer to.
export const inCatch = task.catch(({ run, to }) => (run.workKey === run.idempotencyKey ? to.Paid() : to.Unpaid()))
export const inBranchCatch = split.policy({ card: (card) => card.catch(({ run }) => run.workKey) })
export const inWork = Order.task("Charge", ({ run, to }) => (run.workKey ? to.Paid() : to.Unpaid())) // expect: "'workKey' does not exist"
