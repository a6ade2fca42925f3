/** A booking whose seat is held, with a deadline, while the customer enters details and pays. */
import { Workflow } from "sluice"
import * as z from "zod"

const Hold = z.object({ until: z.int() })

export class Booking extends Workflow.durable("Booking", { timeout: "1 day" })
  .signals({ Submit: {}, Extend: { payload: z.int() }, Pay: {}, Release: {}, Where: { reply: z.string() } })
  .places({
    Details: { payload: Hold, to: { Review: true } },
    Review: { payload: Hold, to: { Review: true, Charge: true } },
    Charge: { payload: Hold, to: { Booked: true, Released: true } },
    Booked: {},
    Released: { payload: z.string(), rollback: true }
  })
  .phase("Editing", ["Details", "Review"])
  .phase("Holding", ["Editing", "Charge"], ["Released"])
  .never({ reach: "Booked", without: "Charge" })
  .start("Details") {}

type Bank = (action: "charge" | "refund", abortSignal: AbortSignal) => Promise<unknown>

export const makeBooking = (bank: Bank = async () => {}) => {
  const editing = Workflow.phase(
    Booking,
    "Editing",
    {
      Details: Booking.wait("Details", { Submit: ({ payload, to }) => to.Review(payload) }),
      Review: Booking.wait("Review", {
        Extend: ({ signal, to }) => to.Review({ until: signal }),
        Pay: ({ payload, to }) => to.Charge(payload)
      })
    },
    (step) => step.on({ Where: ({ state, stay }) => stay(`editing in ${state}`) })
  )
  const Charge = Booking.task("Charge", ({ abortSignal, to }) =>
    bank("charge", abortSignal).then(() => to.Booked())
  ).undo(({ abortSignal }) => bank("refund", abortSignal), { grace: 0 })
  const holding = Workflow.phase(Booking, "Holding", { ...editing, Charge }, (step) =>
    step
      .on({ Release: ({ state, to }) => to.Released(`released in ${state}`), Where: ({ stay }) => stay("holding") })
      .after(
        ({ payload }) => new Date(payload.until),
        ({ state, to }) => to.Released(`expired in ${state}`)
      )
      .catch(({ to }) => to.Released("declined"))
  )
  return { holding, booking: Booking.implement(holding) }
}
