/** Rejects a choice between signals that is sent without the payload that one of them needs. */
import type { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { purchase } from "../right/buying.ts"
import { Purchase } from "../right/purchase.ts"

declare const handle: Workflow.RunHandle<typeof Purchase, never>
declare const name: "Approval" | "Withdrawal"

Purchase.signal("p-1", Math.random() < 1 ? "Approval" : "Withdrawal") // expect: "the signal 'Approval' has a payload"
purchase.signal("p-1", name) // expect: "the signal 'Approval' has a payload"
handle.signal(name) // expect: "the signal 'Approval' has a payload"
// @ts-expect-error The payload is missing.
Durable.signal(Purchase, "p-1", { signal: name })
