// Rejects mistakes in using an activity, each with one error.
import { Effect } from "effect"
import { Join, Workflow } from "sluice"
import * as Testing from "sluice/testing"
import { Cart, hold, Place, ping, placing, reserve } from "../right/activities.ts"

Workflow.perform(Cart, "Place", { id: reserve.with(({ payload }) => payload) }) // expect: "not assignable to type 'string'"
Workflow.perform(Cart, "Place", { id: reserve.with(({ payload }) => payload.skus) }) // expect: "'skus' does not exist"
Workflow.perform(Cart, "Pay", { id: reserve.with(async ({ payload }) => payload) }) // expect: "Promise<string>"
Workflow.perform(Cart, "Pay", { id: ping.with(async () => {}) }) // expect: "which nothing waits for"
Workflow.perform(Cart, "Pay", { id: reserve.with(({ attempt }) => attempt) }) // expect: "'attempt' does not exist"
Workflow.perform(Cart, "Pay", { id: reserve.with(({ run }) => run.idempotencyKey) }) // expect: "'idempotencyKey' does not exist"
Workflow.perform(Cart, "Pay", { id: reserve.with("lamp") }) // expect: "ActivityInputContext"
Workflow.perform(Cart, "Plaice", { id: reserve.with(({ payload }) => payload.sku) }) // expect: '"Plaice"'
Workflow.perform(Cart, "Place", { id: reserve }).join(Join.all, ({ results, to }) => to.Pay(results.id)) // expect: "branch 'id' has no input"
Workflow.perform(Cart, "Pay", { id: Effect.void }) // expect: "must be a function"
Workflow.perform(Cart, "Pay", reserve) // expect: "BranchNeedingName"
// biome-ignore format: the error must be on one line.
Workflow.perform(Cart, "Place", reserve.with(({ payload }) => payload.sku)) // expect: "a branch needs a name"

Workflow.perform(Cart, "Pay", { id: ({ payload }) => reserve.with(() => payload) }) // expect: "which nothing runs"
Cart.split("Pay", { id: ({ payload }) => reserve.with(() => payload) }) // expect: "which nothing runs"
Cart.split("Place", { id: reserve.with(({ payload }) => payload.sku) }) // expect: "a whole branch of Workflow.perform"
// biome-ignore format: the error must be on one line.
Cart.forEach("Place", () => ["lamp"], reserve.with(({ payload }) => payload.sku)) // expect: "a whole branch of Workflow.perform"
// biome-ignore format: the error must be on one line.
Cart.forEach("Place", () => ["lamp"], reserve.with(({ item }) => item)) // expect: "a whole branch of Workflow.perform"
Cart.task("Pay", ({ to }) => to.Paid()).undo(() => hold.with(() => "lamp")) // expect: "which nothing runs"
Cart.handlers({ Pay: reserve.with(({ payload }) => payload) }) // expect: "BranchForPerform"

Cart.handlers({ Place: placing }) // expect: "has no join"
Cart.handlers({ Pay: Place }) // expect: "is for state 'Place'"
placing.undo({ id: () => {} }) // expect: "compensates 'id' twice"
Place.retry({ times: 1 }) // expect: "undoes and repeats every branch"
Testing.branches(Place, { id: () => 1 }) // expect: "string"
