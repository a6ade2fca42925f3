/** A parent's many children are judged together, and `toUndo` must list the same ones as it does for a few. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { expect, it, onTestFinished } from "vitest"

class Parcel extends Workflow.durable("Parcel", { timeout: "1 day" })
  .state("Route", Schema.String, ["Charge", "Insure", "Done"])
  .state("Charge", Schema.String, ["Done", "Refunded"])
  .state("Insure", Schema.String, ["Done"])
  .exit("Done")
  .exit("Refunded", Schema.Void, { rollback: true })
  .start("Route") {}

class Policy extends Workflow.durable("Policy", { timeout: "1 day" })
  .state("Route", Schema.String, ["Charge", "Done"])
  .state("Charge", Schema.Void, ["Done"])
  .exit("Done")
  .start("Route") {}

class Delivery extends Workflow.durable("Delivery", { timeout: "1 day" })
  .signal("Close")
  .state("Send", Schema.Array(Schema.String), ["Review"])
  .state("Review", Schema.Void, ["Closed"])
  .exit("Closed")
  .start("Send") {}

const policy = Policy.implement({
  Route: ({ payload, to }) => (payload.includes("charged") ? to.Charge() : to.Done()),
  Charge: Policy.task("Charge", ({ to }) => to.Done()).undo(() => {})
})

const parcel = Parcel.implement({
  Route: ({ payload, to }) => {
    if (payload.startsWith("insured")) return to.Insure(payload)
    return payload.startsWith("free") ? to.Done() : to.Charge(payload)
  },
  Charge: Parcel.task("Charge", ({ payload, to }) => (payload.startsWith("refunded") ? to.Refunded() : to.Done())).undo(
    () => {}
  ),
  Insure: Workflow.call(Policy, ({ payload }) => payload, { Done: ({ to }) => to.Done() })
})

const delivery = Delivery.implement({
  Send: Delivery.forEach(
    "Send",
    ({ payload }) => payload,
    Workflow.call(Parcel, ({ item }) => item)
  ).join(Join.all, ({ to }) => to.Review()),
  Review: Delivery.wait("Review", { Close: ({ to }) => to.Closed() })
})

const kinds = ["charged", "free", "refunded", "insured-charged", "insured-free"]

it.each(["memory", "SQLite"])("`toUndo` lists only the children that have left work in effect (%s)", async (kind) => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-many-children-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const journal = kind === "memory" ? MemoryJournal.layer : SqliteJournal.layer({ filename: join(folder, "runs.db") })
  await using policies = await open(policy, { journal })
  await using parcels = await open(parcel, { journal, provide: [policies.layer] })
  await using deliveries = await open(delivery, { journal, provide: [parcels.layer] })
  for (const copies of [1, 4]) {
    const items = kinds.flatMap((kind) => Array.from({ length: copies }, (_, n) => `${kind}-${n}`))
    const id = await deliveries.start(items)
    await deliveries.wait(id, { until: "Review" })
    const listed = (await deliveries.toUndo(id)).map(({ name }) => name.slice(name.lastIndexOf(".") + 1))
    expect(listed.sort()).toEqual(items.filter((item) => item.includes("charged")))
  }
})
