/** An argument that is not a schema gets one error, and none where the workflow is started or opened. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { layer as journal } from "sluice/durable/memory"
import * as Http from "sluice/http"
import { open } from "sluice/promise"
import * as z from "zod"

const empty = Workflow.durable("Order", { timeout: "1 day" })
const base = empty.state("Pack", z.void(), ["Done"]).exit("Done")
const fields = { id: z.string() }

const state = empty.state("Pack", fields, ["Done"]).exit("Done") // expect: "pass a schema"
class State extends state.start("Pack") {}
open(State.implement({ Pack: ({ to }) => to.Done() }), { journal })
Durable.layer(State.implement({ Pack: ({ to }) => to.Done() }))
Http.group(State, { endpoints: ["get"] })

const exit = empty.state("Pack", z.void(), ["Done"]).exit("Done", fields) // expect: "pass a schema"
class Exit extends exit.start("Pack") {}
open(Exit.implement({ Pack: ({ to }) => to.Done({ id: "a" }) }), { journal })

const signal = base.signal("Go", fields) // expect: "pass a schema"
class Signal extends signal.start("Pack") {}
open(Signal.implement({ Pack: ({ to }) => to.Done() }), { journal })

const reply = base.signal("Go", Schema.Void, { reply: fields }) // expect: "pass a schema"
class Reply extends reply.start("Pack") {}
open(Reply.implement({ Pack: ({ to }) => to.Done() }), { journal })

const store = base.store({ item: fields }) // expect: "id:"
class Store extends store.start("Pack") {}
open(Store.implement({ Pack: ({ to }) => to.Done() }), { journal })

const mixed = base.store({ item: fields, count: z.int() }, { count: 0 }) // expect: "id:"
class Mixed extends mixed.start("Pack") {}
open(Mixed.implement({ Pack: ({ to }) => to.Done() }), { journal })

const places = empty.places({ Pack: { payload: fields, to: { Done: true } }, Done: {} }) // expect: "PayloadSchemaLike"
class Places extends places.start("Pack") {}
open(Places.implement({ Pack: ({ to }) => to.Done() }), { journal })

const signals = base.signals({ Go: { payload: fields } }) // expect: "PayloadSchemaLike"
class Signals extends signals.start("Pack") {}
open(Signals.implement({ Pack: ({ to }) => to.Done() }), { journal })

const replies = base.signals({ Go: { reply: fields } }) // expect: "PayloadSchemaLike"
class Replies extends replies.start("Pack") {}
open(Replies.implement({ Pack: ({ to }) => to.Done() }), { journal })

const events = base.events({ Packed: { payload: fields, keep: true } }) // expect: "PayloadSchemaLike"
class Events extends events.start("Pack") {}
open(Events.implement({ Pack: ({ to }) => to.Done() }), { journal })

// Options in the place of the schema.
base.signal("Resend", { reply: z.boolean() }) // expect: "Options come third, after Schema.Void or z.void()"
base.signal("Logout", { early: "drop" }) // expect: "Options come third"
base.exit("Undone", { rollback: true }) // expect: "Options come third"
base.event("Packed", { keep: true }) // expect: "Options come third"

// These are still rejected, because no earlier error has reported them.
const either = Math.random() < 0.5 ? Schema.String : Workflow.type<string>()
base.signal("Go", either).start("Pack") // expect: "the signal 'Go' has a payload without a schema"
base.signal("Go", Workflow.type<any>()).start("Pack") // expect: "the signal 'Go' has a payload without a schema"
const mixedChoice = Math.random() < 0.5 ? z.string() : Workflow.type<string>()
base.signals({ Go: { payload: mixedChoice } }).start("Pack") // expect: "the signal 'Go' has a payload without a schema"
