/**
 * The first half of the definition: from the order to its payment, or to its rejection or cancellation. `order.ts` adds
 * the other states.
 *
 * `Confirm` is declared with `.state` because it leads to one of those later states, and `.places` cannot name a target
 * that is not declared yet.
 */
import { Schema } from "effect"
import { Workflow } from "sluice"
import { Line, OrderRequest, Reservation, Unavailable } from "./services.ts"

const FraudScore = Schema.Struct({ score: Schema.Number })

/**
 * `wanted` lists the order lines that are not reserved yet. `attempt` counts the attempts to reserve them, starting at
 * 1.
 */
const Reserving = Schema.Struct({ total: Schema.Int, wanted: Schema.Array(Line), attempt: Schema.Int })

/** A payment that is not authorised yet. `declined` lists the cards that have been declined so far. */
const Paying = Schema.Struct({ total: Schema.Int, card: Schema.String, declined: Schema.Array(Schema.String) })

/** An authorised payment. The money is taken when the parcel leaves. */
export const Paid = Schema.Struct({ total: Schema.Int, authorisation: Schema.String })

/** An authorised payment that must be cancelled. */
const Voiding = Schema.Struct({ authorisation: Schema.String, reason: Schema.String })

const Reason = Schema.Struct({ reason: Schema.String })

export const purchase = Workflow.define("Order")
  .failure(Unavailable)
  .store({ reserved: Schema.Array(Reservation) }, { reserved: [] })
  .state("Confirm", Paid, ["Pick"])
  .places({
    Validate: { payload: OrderRequest, to: { Screen: true, Reject: true } },
    Screen: { to: { Price: true, Review: true, Reject: true } },
    Review: { payload: FraudScore, to: { Price: true, Reject: true } },
    Price: { to: { Reserve: true, Reject: true } },
    Reserve: { payload: Reserving, to: { Authorise: true, Backorder: true } },
    Backorder: { payload: Reserving, to: { AwaitStock: true, ReleaseStock: true } },
    AwaitStock: { payload: Reserving, to: { Reserve: true } },
    Authorise: { payload: Paying, to: { Confirm: true, Declined: true, ReleaseStock: true } },
    Declined: { payload: Paying, to: { AskForCard: true, ReleaseStock: true } },
    AskForCard: { payload: Paying, to: { Authorise: true, ReleaseStock: true } },
    VoidPayment: { payload: Voiding, to: { ReleaseStock: true } },
    ReleaseStock: { payload: Reason, to: { Cancel: true } },
    Cancel: { payload: Reason, to: { Cancelled: true } },
    Reject: { payload: Reason, to: { Rejected: true } },
    Cancelled: { payload: Reason },
    Rejected: { payload: Reason }
  })
