/** Standard Schemas that cannot read what a journal stores. */
import { type } from "arktype"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as v from "valibot"
import { z } from "zod"

const base = Workflow.durable("W", { timeout: "1 day" }).exit("Done")

base.state("A", z.object({ at: z.date() }), ["Done"]).start("A") // expect: "'A' has a payload whose schema wants a Date, which JSON does not have", "z.iso.datetime()"

base.places({ B: { payload: v.array(v.object({ cents: v.bigint() })), to: { Done: true } } }).start("B") // expect: "'B' has a payload whose schema wants a bigint"

const plain = base.state("C", z.string(), ["Done"])

plain.signal("Go", type("Map")).start("C") // expect: "the signal 'Go' has a payload whose schema wants a Map or a Set"

plain.store({ seen: z.set(z.string()) }, { seen: new Set<string>() }).start("C") // expect: "store key 'seen' has a value whose schema wants a Map or a Set"

class C extends plain.start("C") {}
C.split("C", { at: () => new Date() }).journal({ at: z.date() }) // expect: "branch 'at' has a value whose schema wants a Date"

const readable = z.object({ at: z.coerce.date(), cents: z.coerce.bigint(), or: z.union([z.date(), z.string()]) })
class E extends base.state("E", readable, ["Done"]).start("E") {}
Durable.layer(E.implement({ E: ({ to }) => to.Done() }))
