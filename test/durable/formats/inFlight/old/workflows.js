/** The workflows as 0.12.0 executed them. They use its API, so they only work in a checkout of that release. */
import { Effect, Layer, Schedule, Schema, Stream } from "effect"
import { SqlClient } from "effect/sql"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { itemsOf, request } from "../play.ts"

const durable = (name, timeout = "100 days") => Workflow.durable(name, { timeout })
const define = (name) => Workflow.define(name).failure(Schema.Unknown)

/** Declares states that follow each other, and then the exit `Done`. */
const chain = (builder, ...states) =>
  states
    .reduce((next, state, i) => next.state(state, Schema.Void, [states[i + 1] ?? "Done"]), builder.signal("Go"))
    .exit("Done")
    .start(states[0])

const step = (what, next) => (c) => Effect.as(request(c, what), c.to[next]())
const ask = (what) => (c) => request(c, what)
const confirm = (D) => D.wait("Confirm", { Go: ({ to }) => to.Done() })
const toConfirm = ({ to }) => to.Confirm()
const briefly = { grace: "100 millis", retry: { times: 0 } }
const later = { times: 1, schedule: Schedule.spaced("20 days") }

/** By the name of the workflow that a situation starts: its definition, and the Layer of its workers. */
export const workflows = {}

const register = (name, D, handlers, { children = Layer.empty, options } = {}) => {
  const workers = Layer.provide(Durable.layer(D.implement({ Confirm: confirm(D), ...handlers }, options)), children)
  workflows[name] = { definition: D, workers }
}

/** Adds a workflow that has the state `Work`, and then waits in `Confirm`. */
const addWork = (name, begin, work, children) => {
  const D = chain(begin(name), "Work", "Confirm")
  register(name, D, { Work: work(D) }, { children })
}

for (const [name, options] of Object.entries({
  Order: {},
  SkippedRollback: { rollback: () => false },
  OnFailure: { onFailure: "block" }
})) {
  const D = chain(define(name), "Reserve", "Pay", "Notify", "Ship", "Confirm")
  const handlers = {
    Reserve: D.task("Reserve", step("reserve", "Pay")).compensate({ Pay: ask("release") }),
    Pay: D.task("Pay", step("pay", "Notify")).compensate({ Notify: ask("refund") }, { unfinished: ask("refund") }),
    Notify: step("notify", "Ship"),
    Ship: step("ship", "Confirm")
  }
  register(name, D, handlers, { options })
}

const trip = (D) =>
  D.split("Work", {
    air: (c) => Effect.delay(request(c, "book air"), "300 millis"),
    hotel: (c) => Effect.delay(request(c, "book hotel"), "3 seconds")
  }).journal({
    air: Schema.Void,
    hotel: Schema.Void
  })

addWork("Branches", define, (D) =>
  trip(D)
    .compensate({ air: ask("cancel air"), hotel: ask("cancel hotel") }, { unfinished: true })
    .join(Join.all, toConfirm)
)
addWork("PlainBranches", define, (D) =>
  trip(D)
    .compensate({ air: ask("cancel air"), hotel: ask("cancel hotel") })
    .join(Join.all, toConfirm)
)
{
  const D = define("Receipt")
    .signal("Go")
    .state("Pay", Schema.Void, ["Confirm"])
    .state("Confirm", Schema.String, ["Done"])
    .exit("Done")
    .start("Pay")
  register("Receipt", D, {
    Pay: D.task("Pay", (c) => Effect.as(request(c, "pay"), c.to.Confirm("receipt 7"))).compensate({
      Confirm: (c) => request(c, `refund ${c.payload}`)
    })
  })
}
addWork("AfterJoin", define, (D) =>
  trip(D)
    .join(Join.all, toConfirm)
    .compensate({ Confirm: ask("cancel trip") })
)

const pay = (D) => D.task("Work", step("pay", "Confirm"))
const voucher = step("voucher", "Confirm")
const hedge = (work) => Effect.race(work, Effect.delay(work, "500 millis"))

addWork("AfterCatch", define, (D) =>
  pay(D)
    .catch(voucher)
    .compensate({ Confirm: ask("refund") })
)
addWork("Catch", durable, (D) => pay(D).catch(voucher))
addWork("UndoAndCatch", durable, (D) => pay(D).undo(ask("refund"), briefly).catch(voucher))
addWork("Hedge", durable, (D) => pay(D).guard(hedge))
addWork("HedgeWithUndo", durable, (D) => pay(D).undo(ask("refund"), briefly).guard(hedge))

addWork("Activity", durable, (D) => {
  const charge = Workflow.activity((item, c) => request(c, `pay ${item}`), Schema.Void).undo(
    (c) => request(c, `refund ${c.input}`),
    briefly
  )
  return Workflow.perform(D, "Work", { lamp: charge.with(() => "lamp") }).join(Join.all, toConfirm)
})

const labelOf = ({ item }) => item.label ?? item
const payEach = (D, items, options) =>
  D.forEach(
    "Work",
    ({ run }) => items(itemsOf(run.id)),
    (c) => request(c, `pay ${labelOf(c)}`),
    { concurrency: 1, ...options }
  ).journal(Schema.Void)
const refundEach = (items) => items.undo((c) => request(c, `refund ${labelOf(c)}`), briefly).join(Join.all, toConfirm)
const asIs = (items) => items

addWork("ItemCatch", durable, (D) =>
  payEach(D, asIs, { name: labelOf })
    .policy((item) => item.catch((c) => request(c, `voucher ${c.item}`)))
    .join(Join.all, toConfirm)
)
addWork("PlainItems", define, (D) =>
  D.forEach(
    "Work",
    () => ["a", "b", "c"],
    (c) => Effect.as(request(c, `pay ${c.item}`), `receipt ${c.item}`),
    { concurrency: 1 }
  )
    .journal(Schema.String)
    .compensate((c) => request(c, `refund ${c.item} with ${c.value}`))
    .join(Join.all, toConfirm)
)
addWork("NamedItems", durable, (D) => refundEach(payEach(D, asIs, { name: labelOf })))
addWork("UnnamedItems", define, (D) => refundEach(payEach(D, asIs)))
addWork("UnnamedObjects", define, (D) => refundEach(payEach(D, (items) => items.map((label) => ({ label })))))
addWork("StreamedItems", durable, (D) => refundEach(payEach(D, Stream.fromIterable, { name: labelOf })))

/** A child that notifies, pays and ships. With `rests`, it waits for 20 days before it ships. */
const childOf = (parent, begin, { layer = Durable.layer, rests = false } = {}) => {
  const Child = chain(begin(`${parent}Child`), "Notify", "Pay", "Ship")
  const child = Child.implement({
    Notify: step("notify", "Pay"),
    Pay: Child.task("Pay", (c) => Effect.as(request(c, "pay"), rests ? c.to.Ship.after("20 days") : c.to.Ship())).undo(
      ask("refund"),
      briefly
    ),
    Ship: step("ship", "Done")
  })
  return [Child, layer(child)]
}

const noInput = () => undefined
const callOnce = (D, Child) => D.task("Work", Workflow.call(Child, noInput, { Done: toConfirm }))
const callTwice = (D, Child) => callOnce(D, Child).retry({ times: 1 })

const addParent = (name, work, beginChild, options) => {
  const [Child, children] = childOf(name, beginChild, options)
  addWork(name, durable, (D) => work(D, Child), children)
}

const callToEnd = (D, Child) => D.task("Work", Workflow.call(Child, noInput, { Done: ({ to }) => to.Done() }))

const addMemoryParent = (name, [Child, children], policy = asIs) => {
  const D = durable(name).state("Work", Schema.Void, ["Done"]).exit("Done", Schema.Void, { final: true }).start("Work")
  const workers = Layer.provide(Durable.layer(D.implement({ Work: policy(callToEnd(D, Child)) })), children)
  workflows[name] = { definition: D, workers }
}

const inMemory = (parent) => childOf(parent, define, { layer: Workflow.layer })

addMemoryParent("MemoryParent", inMemory("MemoryParent"))
addMemoryParent("MemoryRepeater", inMemory("MemoryRepeater"), (call) => call.retry({ times: 1 }))
{
  const [Child, children] = inMemory("MemoryGrandparent")
  const Middle = chain(define("MemoryGrandparentMiddle"), "Work")
  const middle = Middle.implement({ Work: callToEnd(Middle, Child) })
  addMemoryParent("MemoryGrandparent", [Middle, Layer.provide(Workflow.layer(middle), children)])
}

addParent("Parent", callOnce, define)
addParent("Repeater", callTwice, define)
addParent("UndoneCall", (D, Child) => callOnce(D, Child).undo(ask("cancel order"), briefly), durable)
addParent(
  "Batch",
  (D, Child) =>
    D.forEach("Work", () => ["a", "b"], Workflow.call(Child, noInput), { name: labelOf }).join(Join.all, toConfirm),
  define,
  { rests: true }
)

const withSlowBranch = (rule) => (D, Child) =>
  D.split("Work", { slow: Workflow.call(Child, noInput), patient: Workflow.call(Child, noInput) })
    .policy({ slow: (branch) => branch.timeout("10 seconds") })
    .join(rule, toConfirm)

addParent("Stalling", withSlowBranch(Join.any), durable, { rests: true })
addParent("Settling", withSlowBranch(Join.allSettled), durable, { rests: true })
addParent("LimitedCall", (D, Child) => callOnce(D, Child).timeout("10 seconds"), durable, { rests: true })
addParent("TimedOutChild", callOnce, (name) => durable(name, "10 seconds"), { rests: true })

{
  const D = durable("Final")
    .signal("Go")
    .state("Pay", Schema.Void, ["Ship"])
    .state("Ship", Schema.Void, ["Notify"], { final: true })
    .state("Notify", Schema.Void, ["Confirm"], { final: true })
    .state("Confirm", Schema.Void, ["Done"])
    .exit("Done")
    .start("Pay")
  register("Final", D, {
    Pay: D.task("Pay", step("pay", "Ship")).undo(ask("refund"), briefly),
    Ship: D.task("Ship", step("ship", "Notify")).undo(ask("recall"), briefly),
    Notify: step("notify", "Confirm")
  })
}

const addOne = ({ store }) => store.update("total", (total) => total + 1)
const count = (D) => D.task("Work", (c) => Effect.andThen(addOne(c), step("count", "Report")(c)))

const addStore = (name, work) => {
  const D = chain(durable(name).store({ total: Schema.Int }, { total: 0 }), "Work", "Report", "Confirm")
  register(name, D, {
    Work: work(D),
    Report: (c) => Effect.flatMap(c.store.get("total"), (total) => step(`total ${total}`, "Confirm")(c))
  })
}

addStore("Store", (D) => count(D).retry(later))
addStore("StoreAndCatch", (D) => count(D).catch(step("voucher", "Report")))

const insertPayment = (c) =>
  SqlClient.SqlClient.use((sql) => sql`insert into payments values (${c.run.id})`).pipe(
    Effect.andThen(addOne(c)),
    Effect.andThen(step("once", "Report")(c))
  )

addStore("Once", (D) =>
  D.task("Work", (c) => Effect.tap(Durable.once(insertPayment)(c), () => request(c, "after once")))
)

{
  const D = chain(durable("Reminder"), "Confirm")
  register("Reminder", D, {
    Confirm: confirm(D)
      .after("200 millis", (c) => Effect.as(request(c, "hint"), c.stay()))
      .after("20 days", (c) => Effect.as(request(c, "remind"), c.stay.after("20 days")))
      .after("90 days", step("expire", "Done"))
  })
}

{
  const D = chain(durable("Delay"), "Work", "Ship", "Confirm")
  register("Delay", D, {
    Work: ({ to }) => to.Ship.after("20 days"),
    Ship: D.task("Ship", step("ship", "Confirm")).after("90 days", step("expire", "Confirm"))
  })
}

{
  const signals = durable("Inbox")
    .signal("Tip", Schema.Void, { early: "keep" })
    .signal("Hint", Schema.Void, { early: "dropInTurn" })
  const D = chain(signals, "Work", "Confirm")
  const stayAfter = (what) => (c) => Effect.as(request(c, what), c.stay())
  register("Inbox", D, {
    Work: pay(D),
    Confirm: D.wait("Confirm", { Tip: stayAfter("tip"), Hint: stayAfter("hint"), Go: ({ to }) => to.Done() })
  })
}
