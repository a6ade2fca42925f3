/** The changes to states, branches, timers, children and undos that the matrix deploys. */
import { oldPublishedFile } from "./Deploy.ts"
import {
  approve,
  call,
  child,
  expire,
  forEach,
  perform,
  remind,
  type Shop,
  type States,
  split,
  task
} from "./graphDeploys.ts"

const charge = (handler: string, state = "Charge"): States => ({ Charge: undefined, [state]: ['"Approve"', handler] })
const ship = (handler: string, state = "Ship"): States => ({
  Ship: undefined,
  Approve: [`"${state}", "Expired"`, approve(undefined, undefined, undefined, state)],
  [state]: ['"Done"', handler]
})
const timers = (...list: Array<string>): Shop => ({
  states: { Approve: ['"Ship", "Expired"', approve(list.join(""))] }
})
const pack = (handler: string): Shop => ({
  states: {
    Approve: ['"Pack", "Expired"', approve(undefined, undefined, undefined, "Pack")],
    Pack: ['"Ship"', handler]
  }
})
const two = { card: "charge", stock: "reserve" }
const renamed = (from: string, to: string) => `states: { ${from}: (c) => c.to.${to}(c.payload) }`
const parcel = (options = {}, input?: string): Shop => ({
  child: child("Parcel", options),
  states: ship(call("Parcel", input))
})
const parcels = (options = {}, input = "{ n: 1, id: c.item.id }", name = "Parcel"): Shop => ({
  ...pack(forEach("c.item.id", `Workflow.call(${name}, (c) => (${input}))`, "")),
  child: child(name, { input: "z.object({ n: z.int(), id: z.string() })", what: '"pack", c, c.payload.id', ...options })
})
const childMigration = (cases: string) =>
  `import { Parcel1 } from "${oldPublishedFile}"\nexport const parcelFromV1 = Durable.migrate(Parcel1, Parcel, { ${cases} })`
const withUnit =
  'input: (c) => ({ ...c.input, unit: "kg" }), states: { Send: (c) => c.to.Send({ ...c.payload, unit: "kg" }) }'
const courier = `
export class Courier extends Workflow.durable("Courier", { timeout: "30 days" }).state("Book", z.object({ n: z.int() }), ["Send"]).state("Send", z.void(), ["Sent"]).exit("Sent").start("Book") {}
export const courier = Courier.implement({ Book: (c) => Effect.as(work("book", c), c.to.Send()), Send: Courier.task("Send", (c) => Effect.as(work("ship", c), c.to.Sent())).undo(undo) })`
const tagged = (schema: string, value: string): Shop => ({
  declarations: `.signal("Approval").tag("plan", ${schema})`,
  more: `export const options = { tags: () => ({ plan: ${value} }) }`
})

// biome-ignore format: One change per line is easier to scan.
export const graphChanges: ReadonlyArray<readonly [string, Shop, Shop]> = [
  ["no change", {}, {}],
  ["add a retry", {}, { states: charge(`${task("Charge", "charge", "Approve")}.retry({ times: 3 }).undo(undo)`) }],
  ["add a state after the charge", {}, { states: { Charge: ['"Screen"', `${task("Charge", "charge", "Screen")}.undo(undo)`], Screen: ['"Approve"', task("Screen", "screen", "Approve")] } }],
  ["add a first state", {}, { start: "Screen", states: { Screen: ['"Charge"', task("Screen", "screen", "Charge")] } }],
  ["add a signal", {}, { declarations: '.signal("Approval").signal("Note")' }],
  ["add a store key", {}, { declarations: '.signal("Approval").store({ n: z.int() }, { n: 0 })' }],
  ["raise the version with an empty migration", {}, { migration: "" }],
  ["a migration that is exported but not given to the worker", {}, { migration: "", more: "export const forgetsMigrations = true" }],
  ["rename a waiting state", {}, { states: { Charge: ['"Review"', `${task("Charge", "charge", "Review")}.undo(undo)`], Approve: undefined, Review: ['"Ship", "Expired"', approve(undefined, undefined, "Review")] } }],
  ["rename a waiting state, with a migration", {}, { migration: renamed("Approve", "Review"), states: { Charge: ['"Review"', `${task("Charge", "charge", "Review")}.undo(undo)`], Approve: undefined, Review: ['"Ship", "Expired"', approve(undefined, undefined, "Review")] } }],
  ["rename a task, with a migration", {}, { migration: renamed("Ship", "Deliver"), states: ship(task("Deliver", "ship", "Done"), "Deliver") }],
  ["rename a task with an undo, with a migration", {}, { start: "Pay", migration: renamed("Charge", "Pay"), states: charge(`${task("Pay", "charge", "Approve")}.undo(undo)`, "Pay") }],
  ["rename a task with an undo, with a migration that undoes", {}, { start: "Pay", migration: `${renamed("Charge", "Pay")}, undo: { Charge: undo }`, states: charge(`${task("Pay", "charge", "Approve")}.undo(undo)`, "Pay") }],
  ["a migration moves runs to a new state, and the old one stays", {}, { migration: renamed("Ship", "Deliver"), states: { Approve: ['"Ship", "Deliver", "Expired"', approve(undefined, undefined, undefined, "Deliver")], Deliver: ['"Done"', task("Deliver", "ship", "Done")] } }],
  ["a migration sends waiting runs back to the charge", {}, { migration: renamed("Approve", "Charge") }],
  ["swap the order of two steps", { start: "Reserve", states: { Reserve: ['"Charge"', `${task("Reserve", "reserve", "Charge")}.undo(undo)`] } }, { states: { Charge: ['"Reserve"', `${task("Charge", "charge", "Reserve")}.undo(undo)`], Reserve: ['"Approve"', `${task("Reserve", "reserve", "Approve")}.undo(undo)`] } }],
  ["charge after the approval instead of before", {}, { start: "Approve", states: { Approve: ['"Charge", "Expired"', approve(undefined, undefined, undefined, "Charge")], Charge: ['"Ship"', `${task("Charge", "charge", "Ship")}.undo(undo)`] } }],
  ["charge before the approval instead of after", { start: "Approve", states: { Approve: ['"Charge", "Expired"', approve(undefined, undefined, undefined, "Charge")], Charge: ['"Ship"', `${task("Charge", "charge", "Ship")}.undo(undo)`] } }, {}],
  ["remove an undo", {}, { states: charge(task("Charge", "charge", "Approve")) }],
  ["add an undo", {}, { states: ship(`${task("Ship", "ship", "Done")}.undo(undo)`) }],
  ["mark a waiting state final", {}, { states: { Approve: ['"Ship", "Expired"', approve(), "{ final: true }"] } }],
  ["rename a signal", {}, { declarations: '.signal("Approved")', states: { Approve: ['"Ship", "Expired"', approve(undefined, "Approved")] } }],
  ["rename a signal, with an empty migration", {}, { migration: "", declarations: '.signal("Approved")', states: { Approve: ['"Ship", "Expired"', approve(undefined, "Approved")] } }],
  ["task to activity", {}, { states: ship(perform("Ship", { parcel: "ship" }, "Done", false)) }],
  ["task to activity, with a new version", {}, { migration: "", states: ship(perform("Ship", { parcel: "ship" }, "Done", false)) }],
  ["task to activity in a renamed state", {}, { migration: renamed("Ship", "Deliver"), states: ship(perform("Deliver", { parcel: "ship" }, "Done", false), "Deliver") }],
  ["task to child", {}, parcel({ tail: "" })],
  ["task to child in a renamed state", {}, { migration: renamed("Ship", "Deliver"), child: child("Parcel", { tail: "" }), states: ship(call("Parcel"), "Deliver") }],
  ["split to activities of the same names", { states: charge(split("Charge", two, "Approve")) }, { states: charge(perform("Charge", two, "Approve")) }],
  ["add a branch", { states: charge(split("Charge", two, "Approve")) }, { states: charge(split("Charge", { ...two, mail: "mail" }, "Approve")) }],
  ["remove a branch with an undo", { states: charge(split("Charge", two, "Approve")) }, { states: charge(split("Charge", { card: "charge" }, "Approve")) }],
  ["rename a branch", { states: ship(split("Ship", { parcel: "ship", mail: "mail" }, "Done", false)) }, { states: ship(split("Ship", { post: "ship", mail: "mail" }, "Done", false)) }],
  ["rename a branch and its state", { states: ship(split("Ship", { parcel: "ship", mail: "mail" }, "Done", false)) }, { migration: renamed("Ship", "Deliver"), states: ship(split("Deliver", { post: "ship", mail: "mail" }, "Done", false), "Deliver") }],
  ["rename only the state of a split", { states: ship(split("Ship", { parcel: "ship", mail: "mail" }, "Done", false)) }, { migration: renamed("Ship", "Deliver"), states: ship(split("Deliver", { parcel: "ship", mail: "mail" }, "Done", false), "Deliver") }],
  ["move a branch to a state of its own", { states: ship(split("Ship", { parcel: "ship", mail: "mail" }, "Done", false)) }, { states: { Ship: ['"Mail"', split("Ship", { parcel: "ship" }, "Mail", false)], Mail: ['"Done"', task("Mail", "mail", "Done")] } }],
  ["name items by another field", pack(forEach("c.item.id")), pack(forEach("c.item.sku"))],
  ["stop storing the results of items", pack(forEach("c.item.id", undefined, ".journal(z.string())")), pack(forEach("c.item.id", undefined, ""))],
  ["lengthen a deadline", {}, timers(remind("1 day"), expire("10 days"))],
  ["move a reminder", {}, timers(remind("2 days"), expire("7 days"))],
  ["add a reminder", {}, timers(remind("1 day"), remind("3 days", "remindAgain"), expire("7 days"))],
  ["remove a reminder", {}, timers(expire("7 days"))],
  ["reorder timers", {}, timers(expire("7 days"), remind("1 day"))],
  ["reorder and change timers", {}, timers(expire("5 days"), remind("1 day"))],
  ["add a reminder and lengthen the deadline", {}, timers(remind("1 day"), remind("5 days", "remindAgain"), expire("10 days"))],
  ["add a reminder before a lone deadline", timers(expire("7 days")), {}],
  ["rename a waiting state and change its timers", {}, { migration: renamed("Approve", "Review"), states: { Charge: ['"Review"', `${task("Charge", "charge", "Review")}.undo(undo)`], Approve: undefined, Review: ['"Ship", "Expired"', approve(remind("1 day", "nudge") + expire("7 days"), undefined, "Review")] } }],
  ["child: no change", parcel(), parcel()],
  ["child: call another workflow, and keep the old one", parcel(), { child: child("Parcel") + child("Courier"), states: ship(call("Courier")) }],
  ["child: call another workflow with other steps, and keep the old one", parcel(), { child: child("Parcel") + courier, states: ship(call("Courier")) }],
  ["child: rename it", parcel(), { child: child("Courier"), states: ship(call("Courier")) }],
  ["child: pass a new optional field", parcel(), parcel({ input: "z.object({ n: z.int(), note: z.string().optional() })" }, '{ n: c.payload, note: "fragile" }')],
  ["child: pass another value", parcel(), parcel({}, "{ n: c.payload * 100 }")],
  ["child: pass a new required field, with a migration", parcel(), { ...parcel({ version: 2, input: "z.object({ n: z.int(), unit: z.string() })" }, '{ n: c.payload, unit: "kg" }'), more: childMigration(withUnit) }],
  ["child: rename its exit", parcel(), { child: child("Parcel", { exit: "Posted" }), states: ship(call("Parcel", undefined, "Posted")) }],
  ["children of a forEach: pass a new optional field", parcels(), parcels({ input: "z.object({ n: z.int(), id: z.string(), note: z.string().optional() })" }, '{ n: 1, id: c.item.id, note: "fragile" }')],
  ["children of a forEach: pass a new required field, with a migration", parcels(), { ...parcels({ version: 2, input: "z.object({ n: z.int(), id: z.string(), unit: z.string() })" }, '{ n: 1, id: c.item.id, unit: "kg" }'), more: childMigration(withUnit) }],
  ["children of a forEach: call another workflow, and keep the old one", parcels(), { ...parcels({}, undefined, "Box"), child: parcels().child! + parcels({}, undefined, "Box").child }],
  ["remove a member of a tag's enum", tagged('z.enum(["free", "pro"])', '"free"'), tagged('z.enum(["pro"])', '"pro"')],
  ["a tag's type changes", tagged("z.string()", '"x"'), tagged("z.int()", "1")],
  ["factory: no change", { isFactory: true }, { isFactory: true }],
  ["factory: remove an undo", { isFactory: true }, { isFactory: true, states: charge(task("Charge", "charge", "Approve")) }],
  ["factory: task to activity", { isFactory: true }, { isFactory: true, states: ship(perform("Ship", { parcel: "ship" }, "Done", false)) }]
]
