/** Undos of every form: of a state, of branches, of items, anywhere among the policies. */
import { Effect, Schedule } from "effect"
import { Join } from "sluice"
import { Depot, Hold, Offline, Purchase, Teller } from "./purchase.ts"

/** The undo stands between policies; those before and after keep their meaning. */
export const Reserve = Purchase.task("Reserve", function* ({ payload, to }) {
  const hold = yield* Depot.use((depot) => depot.hold(payload.id))
  return hold.parcels > 0 ? to.Charge(hold) : to.SoldOut()
})
  .timeout("1 second")
  .undo(({ result }) => result?._tag === "Charge" && Depot.use((depot) => depot.free(result.payload.id)))
  .retry({ times: 2 })
  .catchTag("StateTimeout", ({ to }) => to.SoldOut())

/** Two targets, which one undo tells apart. */
export const Charge = Purchase.task("Charge", ({ payload, to }) =>
  payload.parcels > 0 ? to.Review({ charge: payload.id }) : to.Cancelled("nothing to charge")
).undo(
  function* ({ cause, result, store }) {
    if (result?._tag !== "Review") return yield* Effect.log(result?.payload, cause)
    yield* store.update("charges", (charges) => charges - 1)
    yield* Teller.use((teller) => teller.refund(result.payload.charge))
  },
  { retry: { times: 3, schedule: Schedule.exponential("1 second") }, timeout: "5 seconds", grace: Infinity }
)

/** Work that may have done something and come to nothing. */
export const unfinished = Purchase.task("Charge", ({ payload, to }) =>
  payload.parcels > 0 ? to.Review({ charge: payload.id }) : to.Cancelled("nothing to charge")
)
  .timeout("1 second")
  .undo(
    ({ payload, result, run }) =>
      result?._tag === "Review"
        ? Teller.use((teller) => teller.refund(result.payload.charge))
        : Depot.use((depot) => depot.free(run.workKey + payload.id)),
    { timeout: "5 seconds" }
  )

/** Branches that are undone at once when their join fails. */
export const reserving = Purchase.split("Reserve", {
  hold: ({ payload }) => Depot.use((depot) => depot.hold(payload.id)),
  weight: () => 3
}).undo({ hold: ({ result, payload }) => Effect.log(result?.parcels, payload.total) })

export const joined = reserving.join(Join.all, ({ results, to }) =>
  results.weight > 0 ? to.Charge(results.hold) : to.SoldOut()
)

/** Items that are. */
export const each = Purchase.forEach(
  "Reserve",
  ({ payload }) => [payload.id],
  ({ item }) => (item === "" ? Effect.fail(new Offline()) : Effect.succeed(Hold.make({ id: item, parcels: 1 })))
).undo(({ item, index, result }) => Teller.use((teller) => teller.refund(`${item}/${index}/${result?.parcels}`)), {
  timeout: "1 second"
})

export const joinedItems = each
  .join(Join.atLeast(1), ({ results: { successes }, to }) =>
    successes[0] === undefined ? to.SoldOut() : to.Charge(successes[0].value)
  )
  .catchTag("QuorumNotReached", ({ to }) => to.SoldOut())
