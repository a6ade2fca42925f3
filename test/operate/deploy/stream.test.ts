/** Tests what the pre-deploy check says about changes to the events that are stored in runs' streams. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import { expect, it } from "vitest"
import { compareDefinition } from "../../../src/operate/deploy/compareDefinition.ts"
import { toPublished, writeDefinitions } from "../../../src/operate/deploy/publishedDefinitions.ts"

const base = Workflow.define("Chat").state("Think", Schema.Void, ["Done"]).exit("Done")
const streaming = (token: Schema.Codec<unknown>) => base.event("Token", token, { keep: "all" }).start("Think").graph
const published = toPublished(streaming(Schema.String))

it("`sluice publish` records the `keep` option, which says whether an emitted event is saved in the run's stream", () => {
  expect(writeDefinitions([published], true)).toContain('.event("Token", Schema.String, { keep: "all" })')
})

it.each([
  ["a wider event schema", streaming(Schema.NullOr(Schema.String)), []],
  ["an incompatible event schema", streaming(Schema.Int), ["Expected number"]],
  ["an event that is no longer stored", base.event("Token", Schema.String).start("Think").graph, ["no longer"]]
])(
  "the deploy check warns about a changed event declaration if saved events would become unreadable, but not otherwise (new declaration: %s)",
  (_, graph, texts) => {
    const {
      unchecked: leftOut,
      problems,
      warnings
    } = compareDefinition(published, { graph, migrations: [], specs: undefined })
    expect([...problems, ...leftOut]).toEqual([])
    expect(warnings).toEqual(
      texts.map((text) => ({ kind: "event", name: "Token", problem: expect.stringContaining(text) }))
    )
  }
)
