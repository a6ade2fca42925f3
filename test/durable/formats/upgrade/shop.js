/**
 * A shop with children, undos, reminders and a store, which runs on 0.12.0 and on this release. It takes every order to
 * its end, sends the outcomes to its parent process, and can be started again at any point. That process is the bank.
 */
import { setTimeout } from "node:timers/promises"
import { Join, Workflow } from "sluice"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import * as z from "zod"

const [place, release, orderCount] = process.argv.slice(2)

const answers = []
process.on("message", (n) => answers[n]())
const request = (message) => new Promise((resolve) => process.send({ ...message, n: answers.push(resolve) - 1 }))
const pay = (purpose, run) => request({ purpose, key: run.idempotencyKey })
const refund = ({ run }) => request({ refunds: run.workKey, key: run.idempotencyKey })

// After the kill, an undo would otherwise wait 30 seconds for a payment that got no answer.
const grace = "1 second"

class Parcel extends Workflow.durable("Parcel", { timeout: "1 day" })
  .state("Label", z.string(), ["Carry"])
  .state("Carry", z.string(), ["Sent"])
  .exit("Sent")
  .start("Label") {}

const parcel = Parcel.implement({
  Label: Parcel.task("Label", async ({ payload, run, to }) => {
    await pay(`${payload} label`, run)
    return to.Carry.after("100 millis", payload)
  }).undo(refund, { grace }),
  Carry: Parcel.task("Carry", async ({ payload, run, to }) => {
    await pay(`${payload} carriage`, run)
    return to.Sent()
  }).undo(refund, { grace })
})

class Order extends Workflow.durable("Order", { timeout: "1 day" })
  .store({ cents: z.int(), reminders: z.int() }, { cents: 0, reminders: 0 })
  .signal("Decision", z.boolean())
  .state("Reserve", z.string(), ["Fees"])
  .state("Fees", z.string(), ["Parcels"])
  .state("Parcels", z.string(), ["Confirm"])
  .state("Confirm", z.string(), ["Done", "Refused"])
  .exit("Done", z.object({ cents: z.int(), reminders: z.int() }))
  .exit("Refused", z.void(), { rollback: true })
  .start("Reserve") {}

const confirm = Order.wait("Confirm", {
  Decision: async ({ signal, store, to }) =>
    signal ? to.Done({ cents: await store.get("cents"), reminders: await store.get("reminders") }) : to.Refused()
})

const remind = async ({ payload, run, stay, store }) => {
  await pay(`${payload} reminder ${await store.get("reminders")}`, run)
  await store.update("reminders", (count) => count + 1)
  return stay.after("200 millis")
}

const order = Order.implement({
  Reserve: Order.task("Reserve", async ({ payload, run, store, to }) => {
    await store.update("cents", (cents) => cents + 1000)
    await pay(`${payload} stock`, run)
    return to.Fees(payload)
  }).undo(refund, { grace }),
  Fees: Order.forEach(
    "Fees",
    () => [1, 20, 300],
    async ({ item, payload, run }) => {
      await pay(`${payload} fee ${item}`, run)
      return item
    },
    { concurrency: 2 }
  )
    .journal(z.int())
    .undo(refund, { grace })
    .join(Join.all, async ({ payload, results, store, to }) => {
      await store.update("cents", (cents) => results.reduce((sum, fee) => sum + fee, cents))
      return to.Parcels(payload)
    }),
  Parcels: Order.forEach(
    "Parcels",
    ({ payload }) => [`${payload} box`, `${payload} tube`],
    Workflow.call(Parcel, ({ item }) => item)
  ).join(Join.all, ({ payload, to }) => to.Confirm(payload)),
  // This is the only step of the changelog that the shop needs.
  Confirm: release === "old" ? confirm.after("200 millis", remind) : confirm.remind("nudge", "200 millis", remind)
})

const journal = place.startsWith("postgres")
  ? PostgresJournal.layer({ url: place })
  : SqliteJournal.layer({ filename: place })
const parcels = await open(parcel, { journal })
const orders = await open(order, { journal, provide: [parcels.layer] })

const isOpen = ({ status }) => ["running", "waiting", "undoing"].includes(status)

const until = async (id, condition) => {
  while (!condition(await orders.get(id))) await setTimeout(100)
}

/** Of three orders, one is accepted, one is refused after some reminders, and one is cancelled wherever it is. */
const complete = async (n) => {
  const id = `o-${n}`
  await setTimeout(n * 40)
  await orders.start(id, { id })
  if (n % 3 !== 2) await until(id, (run) => run.state === "Confirm" || !isOpen(run))
  await setTimeout(n % 3 === 2 ? (n * 37) % 700 : 700)
  if (isOpen(await orders.get(id)))
    if (n % 3 === 2) await orders.cancel(id).catch(ignoreEnded)
    else await orders.signal(id, { signal: "Decision", payload: n % 3 === 0, id: "decision" })
  await until(id, (run) => !isOpen(run))
  const { status } = await orders.get(id)
  return { id, status, payload: status === "done" ? (await orders.wait(id)).payload : undefined }
}

/** A rollback that the last process began may end at any moment. */
const ignoreEnded = (error) => {
  if (error._tag !== "RunNotFound") throw error
}

process.send({ outcomes: await Promise.all(Array.from({ length: Number(orderCount) }, (_, n) => complete(n))) })
