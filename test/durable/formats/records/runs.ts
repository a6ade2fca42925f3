/** Situations whose outcome depends on a record that is new in format 8: how they are left, and how they are continued. */
import { Effect } from "effect"
import { service } from "../names/service.ts"
import { outcomeAmong, type Situation } from "../situations/situation.ts"
import * as operators from "./operators.ts"
import * as stops from "./stops.ts"
import * as undos from "./undos.ts"
import * as work from "./work.ts"

export const situations: ReadonlyArray<Situation> = [
  work.caughtHandler("Caught"),
  work.guardedAttempt("Guarded"),
  work.addedTotal("Total"),
  work.undoneBooking("Booking"),
  work.storedIds("Ids"),
  work.storedStream("Mails"),
  work.swappedTimers("Timers"),
  work.unstartedFinalWork("Unstarted"),
  undos.activityInput("Activity"),
  undos.failedRefund("Refund"),
  undos.cutOffCharge("Aborted", "aborted"),
  undos.cutOffCharge("Crashed", "crashed"),
  undos.skippedInvoice("Skipped"),
  stops.ownTimeout("Own"),
  stops.renewedTimeout("Renewed"),
  stops.deferredCancellation("Deferred"),
  stops.timedOutChild("Late"),
  stops.replacedChild("Replaced"),
  operators.repeatedForm("Form"),
  operators.unstartedFork("Original"),
  operators.longRetention("Kept"),
  operators.requiredCodec("Codec"),
  operators.leftOverSignal("Left")
]

export const leave = Effect.gen(function* () {
  // Stored stack traces would name the folder of the clone.
  Error.stackTraceLimit = 0
  service.isLeaving = true
  for (const { leave } of situations) yield* leave!
})

export const outcomeOf = (name: string) => outcomeAmong(situations, name)
