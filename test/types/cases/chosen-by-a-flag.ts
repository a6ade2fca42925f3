// Rejects a mistake in a handler, case or branch that a flag chooses.
import { Effect } from "effect"
import { Join, Workflow } from "sluice"
import { Down, Pay, Sale, Wrap } from "../right/library.ts"

declare const flag: boolean
const send = ({ to }: Workflow.Context<typeof Sale, "Wrap">) => to.Sent()

Sale.implement({ Wrap, Pay: flag ? Pay : Wrap }) // expect: "this handler is for state 'Wrap', not for 'Pay'"
Sale.implement({ Wrap, Pay: flag ? send : Pay }) // expect: "the one to 'Sent' belongs to another state or definition"

const asking = Sale.split("Pay", { cache: () => 1, ...(flag && { bank: () => Effect.fail(new Down()) }) })
const sale = Sale.implement({ Wrap, Pay: asking.join(Join.all, ({ to }) => to.Wrap("lamp")) })
Workflow.layer(sale) // expect: "can fail with 'Down', which is not declared"

const online = { cache: () => 1, bank: () => Effect.fail(new Down()) }
const offline = { cache: () => 1, ledger: () => 1 }
const either = Sale.split("Pay", flag ? online : offline).join(Join.all, ({ to }) => to.Wrap("lamp"))
Workflow.layer(Sale.implement({ Wrap, Pay: either })) // expect: "can fail with 'Down', which is not declared"

Sale.split("Pay", { bank: flag ? () => 1 : undefined }) // expect: "branch 'bank' may be undefined"
Workflow.perform(Sale, "Pay", { bank: flag ? () => 1 : undefined }) // expect: "branch 'bank' may be undefined"
