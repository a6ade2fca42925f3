/** Rejects `undefined` as the initial value of a store key whose schema lacks it. */
import { Schema } from "effect"
import { Workflow } from "sluice"

declare const settings: { readonly limit?: number }

Workflow.define("Cart").store({ limit: Schema.Int }, { limit: settings.limit }) // expect: "undefined"
Workflow.define("Cart").store({ limit: Schema.Int }, { limit: undefined }) // expect: "undefined"
