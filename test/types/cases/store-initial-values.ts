/** Rejects initial values that do not match the store. */
import { Schema } from "effect"
import { Workflow } from "sluice"

const keys = { total: Schema.Int, owner: Schema.String }

export const wrongValue = Workflow.define("A").store(keys, { total: "none" }) // expect: 'string', 'number'
export const misspelt = Workflow.define("A").store(keys, { total: 0, onwer: "Ada" }) // expect: "'onwer'"
