/** Rejects a branch that returns a Promise where nothing would await it. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import { Shop } from "../right/shop.ts"

export const Gather = Shop.split("Gather", {
  // expect: "'stock'", 'array of Promises'
  stock: ({ payload }) => [payload.total].map(async (total) => total)
})

class Mail extends Workflow.define("Mail").state("Send", Schema.Void, ["Sent"]).exit("Sent").start("Send") {}

export const undeclared = Workflow.layer(Mail.implement({ Send: async ({ to }) => to.Sent() })) // expect: "'Rejected'", 'not declared', '.failure'
