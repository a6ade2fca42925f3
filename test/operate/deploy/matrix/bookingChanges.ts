/** A booking with Zod schemas, and the changes to it that do not concern its phase. A seat is held for five days. */
import { changesOf, type Edit, type Edits, migrate, type NamedEdits } from "./edits.ts"

export const withdraw = `.on({ Withdraw: (c) => c.to.Released("given up") })`
export const deadline = `.after((c) => new Date(c.payload.until), (c) => c.to.Released("expired"))`
export const phase = `.phase("Holding", ["Details", "Review"], ["Released"])`
export const holding = `...Workflow.phase(Order, "Holding", { Details, Review }, (step) => step${withdraw}${deadline})`
export const details = `Order.wait("Details", { Submit: (c) => c.to.Review(c.payload) })`
export const review = `Order.wait("Review", { Confirm: (c) => c.to.Charge(c.payload) })`
const ship = `Order.task("Ship", (c) => Effect.as(work("ship", c), c.to.Transit(c.payload)))`

export const booking = `
const Cart = z.object({ seat: z.string(), cents: z.int(), tier: z.enum(["basic", "flex", "vip"]) })
const Hold = Cart.extend({ until: z.int() })
export class Order extends Workflow.durable("Order", { timeout: "200 days", version: 1 })
  .signal("Submit").signal("Confirm").signal("Delivered").signal("Withdraw")
  .state("Reserve", Cart, ["Details"])
  .state("Details", Hold, ["Review"])
  .state("Review", Hold, ["Charge"])
  .state("Charge", Hold, ["Ship"])
  .state("Ship", Hold, ["Transit"])
  .state("Transit", Hold, ["Done"])
  .exit("Done", z.string())
  .exit("Released", z.string(), { rollback: true })
  ${phase}
  .start("Reserve") {}
const Reserve = Order.task("Reserve", (c) => Effect.as(work("reserve", c), c.to.Details({ ...c.payload, until: world.now() + 5 * day }))).undo(undo)
const Details = ${details}
const Review = ${review}
const Charge = Order.task("Charge", (c) => Effect.as(work("charge", c, c.payload.cents), c.to.Ship(c.payload))).undo(undo)
const Ship = ${ship}
const Transit = Order.wait("Transit", { Delivered: (c) => c.to.Done(c.payload.seat) }).after("14 days", (c) => c.to.Done(c.payload.seat))
export const order = Order.implement({ Reserve, ${holding}, Charge, Ship, Transit })
export const input = (id) => ({ seat: "12A", cents: 500, tier: id.endsWith("late") ? "vip" : "basic" })
export const forward = { Submit: undefined, Confirm: undefined, Delivered: undefined }
export const steps = ["reserve", "charge", "ship"]`

const cart = (field: string): Edit => ["seat: z.string(),", `seat: z.string(), ${field},`]
const all = ["Reserve", "Details", "Review", "Charge", "Ship", "Transit"]
const everyState = (change: string) =>
  `input: (c) => (${change.replaceAll("$", "c.input")}), states: { ${all.map((state) => `${state}: (c) => c.to.${state}(${change.replaceAll("$", "c.payload")})`).join(", ")} }`
const invoiceNumber = (store: string, read: string): Edits => [
  ['  .state("Reserve"', `  .store(${store})\n  .state("Reserve"`],
  ['Effect.as(work("reserve", c),', 'Effect.as(Effect.andThen(c.store.set("invoice", "R-1"), work("reserve", c)),'],
  ['work("charge", c, c.payload.cents)', `Effect.flatMap(${read}, (invoice) => work("charge", c, c.payload.cents))`]
]

// biome-ignore format: One change per line is easier to scan.
const bookingEdits: ReadonlyArray<NamedEdits> = [
  ["an optional coupon with a pattern", cart("coupon: z.string().regex(/^[A-Z]{4}\\d{2}$/).optional()")],
  ["a required currency, and the migration forgets a state", cart('currency: z.enum(["EUR", "USD"])'), ["cents: 500", 'cents: 500, currency: "EUR"'], ...migrate(everyState('{ ...$, currency: "EUR" }').replace(/, Transit: .*\) }$/, " }"))],
  ["a tier is retired with .catch", ['"flex", "vip"])', '"flex"]).catch("flex")'], ['? "vip"', '? "flex"']],
  ["a signal gains a required payload", ['.signal("Delivered")', '.signal("Delivered", z.object({ by: z.string() }))'], ["Delivered: undefined", 'Delivered: { by: "DHL" }']],
  ["a signal gains an optional payload", ['.signal("Delivered")', '.signal("Delivered", z.object({ by: z.string() }).optional())']],
  ["a store key without an initial value is set early and read late", ...invoiceNumber("{ invoice: z.string() }", 'c.store.get("invoice")')],
  ["a store key with an initial value is set early and read late", ...invoiceNumber('{ invoice: z.string() }, { invoice: "none" }', 'c.store.get("invoice")')],
  ["a new store key without an initial value is set and read late", ['  .state("Reserve"', '  .store({ invoice: z.string() })\n  .state("Reserve"'], ['work("charge", c, c.payload.cents)', 'Effect.andThen(c.store.set("invoice", "R-1"), Effect.andThen(c.store.get("invoice"), work("charge", c, c.payload.cents)))']],
  ["the charge becomes an early authorisation and a late capture", ['Cart, ["Details"])', 'Cart, ["Authorise"]).state("Authorise", Hold, ["Details"])'], ["c.to.Details(", "c.to.Authorise("], ["const Hold = Cart.extend({ until: z.int() })", "const Hold = Cart.extend({ until: z.int(), authorisation: z.string().optional() })"], ["{ Reserve, ", '{ Reserve, Authorise: Order.task("Authorise", (c) => Effect.map(work("authorise", c), (authorisation) => c.to.Details({ ...c.payload, authorisation }))).undo(undo), '], ["c, c.payload.cents)", "c, c.payload.authorisation)"]],
  ["shipping also sends a mail, in a new state", ['"Ship", Hold, ["Transit"])', '"Ship", Hold, ["Mail"]).state("Mail", Hold, ["Transit"])'], ["c.to.Transit(", "c.to.Mail("], ["{ Reserve, ", '{ Reserve, Mail: (c) => Effect.as(work("mail", c), c.to.Transit(c.payload)), ']],
  ["the charge moves behind the delivery, in a new state with a migration", ['"Review", Hold, ["Charge"]', '"Review", Hold, ["Ship"]'], ['"Charge", Hold, ["Ship"]', '"Invoice", Hold, ["Done"]'], ['"Transit", Hold, ["Done"]', '"Transit", Hold, ["Invoice"]'], ["c.to.Charge(c.payload)", "c.to.Ship( c.payload)"], ["c.to.Done(c.payload.seat)", "c.to.Invoice(c.payload)"], ["c.to.Ship(c.payload)", "c.to.Done(c.payload.seat)"], ['const Charge = Order.task("Charge"', 'const Invoice = Order.task("Invoice"'], [", Charge, Ship", ", Invoice, Ship"], ...migrate("states: { Charge: (c) => c.to.Invoice(c.payload) }, undo: { Charge: undo }")],
  ["the exit gains a field", ['.exit("Done", z.string())', '.exit("Done", z.object({ seat: z.string() }))'], ["c.to.Done(c.payload.seat)", "c.to.Done({ seat: c.payload.seat })"]],
  ["the run's timeout shrinks to fifteen days", ['"200 days"', '"15 days"']]
]

export const bookingChanges = changesOf(booking, bookingEdits)
