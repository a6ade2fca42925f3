/** Rejects an undo that misuses its context. */
import { Effect } from "effect"
import { Depot, Hold, Offline, Purchase } from "../right/purchase.ts"

const Charge = Purchase.task("Charge", ({ payload, to }) =>
  payload.parcels > 0 ? to.Review({ charge: payload.id }) : to.Cancelled("nothing to charge")
)

// An undo receives the state's payload, and the transition as `result`.
export const ofTheTarget = Charge.undo(({ payload }) => Effect.log(payload.charge)) // expect: 'charge', 'parcels'
export const ofTheState = Charge.undo(({ result }) => result?._tag === "Review" && Effect.log(result.payload.parcels)) // expect: 'parcels', 'charge'
export const ofAnotherTarget = Charge.undo(({ result }) => result && Effect.log(result.payload.charge)) // expect: 'charge', 'string'
export const notATarget = Charge.undo(({ result }) => result?._tag === "Reveiw") // expect: '"Reveiw"', '"Review"'
export const inAGenerator = Charge.undo(function* ({ result }) {
  if (result?._tag === "Review") yield* Depot.use((depot) => depot.free(result.payload.id)) // expect: 'id', 'charge'
})

export const results = Charge.undo(({ results }) => Effect.log(results)) // expect: 'results'
export const to = Charge.undo(({ to }) => Effect.log(to)) // expect: "'to'"
export const error = Charge.undo(({ error }) => Effect.log(error)) // expect: "'error'"
export const value = Charge.undo(({ value }) => Effect.log(value)) // expect: "'value'"
export const item = Charge.undo(({ item }) => Effect.log(item)) // expect: "'item'"
export const state = Charge.undo(({ state }) => Effect.log(state)) // expect: "'state'"
export const attempt = Charge.undo(({ attempt }) => Effect.log(attempt)) // expect: "'attempt'"
export const cause = Charge.undo(({ cause }) => Effect.log(cause._tag)) // expect: "'_tag'"
export const unknownCell = Charge.undo(({ store }) => store.get("chrages")) // expect: '"chrages"', '"charges"'
export const input = Charge.undo(({ input }) => Effect.log(input.parcels)) // expect: 'parcels', 'Order'

// A branch's undo receives that branch's result.
const split = Purchase.split("Reserve", {
  hold: ({ payload }) => Depot.use((depot) => depot.hold(payload.id)),
  weight: () => 3
})
export const wrongValue = split.undo({ hold: ({ result }) => Effect.log(result?.charge) }) // expect: 'charge', 'parcels'
export const ofAnotherBranch = split.undo({ weight: ({ result }) => Effect.log(result?.parcels) }) // expect: 'parcels', 'number'
export const itemOfABranch = split.undo({ hold: ({ item }) => Effect.log(item) }) // expect: "'item'"
export const resultsOfABranch = split.undo({ hold: ({ results }) => Effect.log(results) }) // expect: "'results'"

const forEach = Purchase.forEach(
  "Reserve",
  ({ payload }) => [payload.id],
  ({ item }) => (item === "" ? Effect.fail(new Offline()) : Effect.succeed(Hold.make({ id: item, parcels: 1 })))
)
export const wrongItem = forEach.undo(({ item }) => Effect.log(item.parcels)) // expect: 'parcels', 'string'
export const wrongItemValue = forEach.undo(({ result }) => Effect.log(result?.charge)) // expect: 'charge', 'parcels'
export const branchOfAnItem = forEach.undo(({ branch }) => Effect.log(branch)) // expect: "'branch'"

// Rejects a Promise inside the result, because nothing would await it.
export const effectOfAPromise = Charge.undo(({ payload }) => Effect.sync(() => Promise.resolve(payload.id))) // expect: 'Promise', 'Effect.tryPromise'
export const promises = Charge.undo(({ run }) => [Promise.resolve(run.workKey)]) // expect: 'Promise.all'
