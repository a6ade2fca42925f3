/** Checks that the messages for common mistakes name the fix. */
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import { Unpaid } from "../right/shop.ts"

class Search extends Workflow.define("Search")
  .signal("Skip")
  .signal("Count", Schema.Void, { reply: Schema.Int })
  .state("Validate", Schema.Int, ["Ask"])
  .state("Ask", Schema.Int, ["NoOffers"])
  .exit("NoOffers")
  .start("Validate") {}

// A single target must not read like the name of the state.
export const task = Search.task("Validate", ({ to }) => to.NoOffers()) // expect: 'OnlyTo<"Ask", { from: "Validate"; }'
export const wait = Search.wait("Validate", {
  Skip: ({ to }) => to.NoOffers(), // expect: 'OnlyTo<"Ask", { from: "Validate"; }'
  Count: ({ to }) => to.NoOffers().reply(1) // expect: 'OnlyToWithReply<"Ask", { from: "Validate"; }'
})

// `yield*` is missing.
// expect: "state 'Ask' returns an error", "return yield* error"
export const error = Search.task("Ask", function* ({ payload, to }) {
  return payload > 0 ? to.NoOffers() : new Unpaid({ due: 1 })
})
// expect: "state 'Ask' has an Effect in its result", "put yield* before it"
export const failure = Search.task("Ask", function* ({ payload, to }) {
  return payload > 0 ? to.NoOffers() : Effect.fail("no")
})
export const inRecord = Search.handlers({
  // expect: "state 'Ask' returns an error", "return yield* error"
  Ask: ({ payload, to }) =>
    Effect.gen(function* () {
      return payload > 0 ? to.NoOffers() : new Unpaid({ due: 1 })
    })
})
// expect: "state 'Ask' returns an error", "throw error"
export const notThrown = Search.task("Ask", async ({ payload, to }) => (payload > 0 ? to.NoOffers() : new Error("no")))

// A branch is not a function.
export const effect = Search.split("Validate", {
  air: Effect.succeed(1), // expect: "branch 'air' is an Effect", "write () => effect"
  road: () => 2
}).join(Join.all, ({ results, to }) => to.Ask(results.air + results.road))
export const promise = Search.split("Validate", { air: Promise.resolve(1) }) // expect: "branch 'air' is a Promise", "write () => promise"
const sometimes = Math.random() < 0.5 ? Effect.succeed(1) : () => 1
export const union = Search.split("Validate", { air: sometimes }) // expect: "branch 'air' is an Effect"

// `.join` is missing.
const split = Search.split("Ask", { air: () => 1 })
const forEach = Search.forEach(
  "Ask",
  () => [1],
  ({ item }) => item
)
export const unjoined = Search.handlers({ Ask: split }) // expect: "state 'Ask' has no join: add .join("
export const timed = split.timeout("1 second") // expect: "'timeout' does not exist on type 'SplitNeedingJoin<"
export const retried = forEach.retry({ times: 1 }) // expect: "'retry' does not exist on type 'ForEachNeedingJoin<"
