/** Standard Schemas that cannot read what a journal stores. */
import { type } from "arktype"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as v from "valibot"
import { z } from "zod"

const base = Workflow.define("W").exit("Done")

class A extends base.state("A", z.object({ at: z.date() }), ["Done"]).start("A") {}
const a = A.implement({ A: ({ to }) => to.Done() })
Durable.layer(a) // expect: "'A' has a payload whose schema wants a Date, which JSON does not have", "z.iso.datetime()"

class B extends base
  .places({ B: { payload: v.array(v.object({ cents: v.bigint() })), to: { Done: true } } })
  .start("B") {}
const b = B.implement({ B: ({ to }) => to.Done() })
Durable.layer(b) // expect: "'B' has a payload whose schema wants a bigint"

const plain = base.state("C", z.string(), ["Done"])

class C extends plain.signal("Go", type("Map")).start("C") {}
const c = C.implement({ C: ({ to }) => to.Done() })
Durable.layer(c) // expect: "the signal 'Go' has a payload whose schema wants a Map or a Set"

class D extends plain.store({ seen: z.set(z.string()) }, { seen: new Set<string>() }).start("C") {}
const d = D.implement({ C: ({ to }) => to.Done() })
Durable.layer(d) // expect: "store key 'seen' has a value whose schema wants a Map or a Set"

D.split("C", { at: () => new Date() }).journal({ at: z.date() }) // expect: "branch 'at' has a value whose schema wants a Date"

const readable = z.object({ at: z.coerce.date(), cents: z.coerce.bigint(), or: z.union([z.date(), z.string()]) })
class E extends base.state("E", readable, ["Done"]).start("E") {}
Durable.layer(E.implement({ E: ({ to }) => to.Done() }))
