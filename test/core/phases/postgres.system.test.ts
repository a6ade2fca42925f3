/** Tests phases on PostgreSQL, in real time and across restarts. */
import { once } from "node:events"
import { Workflow } from "sluice"
import * as PostgresJournal from "sluice/durable/postgres"
import { open } from "sluice/promise"
import { expect, it } from "vitest"
import * as z from "zod"
import { newSchema, serverOfTests } from "../../durable/postgres.ts"
import { Booking, makeBooking } from "./booking.ts"

const server = serverOfTests()
const patiently = { timeout: 60_000 }
const inAnHour = () => ({ until: Date.now() + 3_600_000 })
const newJournal = () => PostgresJournal.layer({ url: server().url, schema: newSchema() })
const { isIn } = Workflow.outline(Booking)

it("after a restart, the innermost phase handles a signal, and the deadline follows the latest payload", async () => {
  const [{ booking }, journal] = [makeBooking(), newJournal()]
  await using first = await open(booking, { journal, logger: false })
  const id = await first.start(inAnHour())
  await first.signal(id, { signal: "Submit" })
  await expect.poll(() => first.get(id), patiently).toMatchObject({ state: "Review", status: "waiting" })
  await first.close()

  await using second = await open(booking, { journal, logger: false })
  expect(isIn(await second.get(id), "Editing")).toBe(true)
  expect(await second.signal(id, { signal: "Where" })).toBe("editing in Review")
  await second.signal(id, { signal: "Extend", payload: Date.now() + 200 })
  expect(await second.wait(id)).toEqual({ _tag: "Released", payload: "expired in Review" })
  expect(isIn(await second.get(id), "Holding")).toBe(false)
})

it("a charge is refunded if its phase's signal interrupts it, or its phase catches its failure", async () => {
  const ledger: Array<string> = []
  let isDeclining = true
  const { booking } = makeBooking(async (action, abortSignal) => {
    ledger.push(action)
    if (action === "refund") return
    if (!isDeclining) await once(abortSignal, "abort")
    throw new Error("not charged")
  })
  await using bookings = await open(booking, { journal: newJournal() })
  const charging = async () => {
    const id = await bookings.start(inAnHour())
    await bookings.signal(id, { signal: "Submit" })
    await bookings.signal(id, { signal: "Pay" })
    await expect.poll(() => ledger, patiently).toContain("charge")
    return id
  }

  const declined = await charging()
  expect(await bookings.wait(declined)).toEqual({ _tag: "Released", payload: "declined" })
  expect(ledger.splice(0)).toEqual(["charge", "refund"])

  isDeclining = false
  const released = await charging()
  expect(await bookings.signal(released, { signal: "Where" })).toBe("holding")
  await bookings.signal(released, { signal: "Release" })
  expect(await bookings.wait(released)).toEqual({ _tag: "Released", payload: "released in Charge" })
  expect(ledger).toEqual(["charge", "refund"])
})

it("a wait without signals of its own is parked until its phase's signal arrives", async () => {
  class Door extends Workflow.durable("Door", { timeout: "1 day" })
    .signal("Open")
    .state("Shut", z.void(), [])
    .exit("Opened")
    .phase("Closed", ["Shut"], ["Opened"])
    .start("Shut") {}
  const Shut = Door.wait("Shut", {})
  const door = Door.implement(
    Workflow.phase(Door, "Closed", { Shut }, (step) => step.on({ Open: ({ to }) => to.Opened() }))
  )
  const journal = newJournal()
  await using first = await open(door, { journal, logger: false })
  const id = await first.start(undefined)
  await expect.poll(() => first.get(id), patiently).toMatchObject({ status: "waiting" })
  await first.close()

  await using second = await open(door, { journal, logger: false })
  await second.signal(id, { signal: "Open" })
  expect(await second.wait(id)).toMatchObject({ _tag: "Opened" })
})
