/** A service whose parcels wait an hour for a carrier that is down, some parked and some in memory. */
import { Join, Workflow } from "sluice"
import * as z from "zod"

export class Parcel extends Workflow.durable("Parcel", { timeout: "7 days" })
  .tag("form", z.string())
  .state("Route", z.string(), ["Task", "Guarded", "Items", "Sent"])
  .state("Task", z.void(), ["Sent"])
  .state("Guarded", z.void(), ["Sent"])
  .state("Items", z.void(), ["Sent"])
  .exit("Sent")
  .start("Route") {}

export const tags = ({ input }: { readonly input: string }) => ({ form: input })

export const patiently = { timeout: 60_000, interval: 20 }

class CarrierDown extends Error {}

/** The first request with each key fails, so a run ends only if its next attempt has the same key. */
export const makeParcels = () => {
  const keys = new Set<string>()
  const book = async (key: string): Promise<void> => {
    if (keys.has(key)) return
    keys.add(key)
    throw new CarrierDown("no label for Ada")
  }
  const hourly = { times: 3, delay: "1 hour" } as const
  return Parcel.implement({
    Route: ({ payload, to }) => {
      if (payload === "later") return to.Sent.after("1 day")
      return payload === "task" ? to.Task() : payload === "guarded" ? to.Guarded() : to.Items()
    },
    Task: Parcel.task("Task", ({ run, to }) => book(run.idempotencyKey).then(() => to.Sent())).retry(hourly),
    Guarded: Parcel.task("Guarded", ({ run, to }) => book(run.idempotencyKey).then(() => to.Sent()))
      .retry(hourly)
      .guard((work) => work),
    Items: Parcel.forEach(
      "Items",
      () => [1, 2],
      ({ run }) => book(run.idempotencyKey)
    )
      .policy((work) => work.retry(hourly))
      .journal(z.void())
      .join(Join.all, ({ to }) => to.Sent())
  })
}
