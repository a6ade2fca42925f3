/** Mistakes with Standard Schemas. Schemas of Effect keep their types, also in generic functions. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as v from "valibot"
import { z } from "zod"

const base = Workflow.define("W").state("A", z.string(), ["Done"]).exit("Done", v.number())
const W = base.start("A")

W.implement({ A: ({ payload, to }) => to.Done(payload) }) // expect: "'string' is not assignable to parameter of type 'number'"
W.split("A", { n: () => 1 }).journal({ n: z.string() }) // expect: "this schema does not match the value of branch 'n'"
base.store({ n: z.number(), s: Schema.String }, { n: "1" }) // expect: "'string' is not assignable to type 'number'"
base.tag("owner", z.array(z.string())) // expect: "the schema of a tag must accept only strings, numbers or booleans"

export const generic = <S extends Schema.Top, T>(effect: S, zod: z.ZodType<T>) => {
  const G = Workflow.define("G").state("A", zod, ["Done"]).exit("Done", effect).start("A")
  const same: S = G.payload("Done")
  return same
}

const both = Schema.toStandardSchemaV1(Schema.Struct({ at: Schema.Date }))
export const { fields } = Workflow.define("B").state("A", both, ["Done"]).exit("Done", both).start("A").payload("Done")
