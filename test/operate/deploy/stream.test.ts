/** What a deploy check says about the events in the streams of stored runs. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import { expect, it } from "vitest"
import { compareDefinition } from "../../../src/operate/deploy/compareDefinition.ts"
import { toPublished, writeDefinitions } from "../../../src/operate/deploy/publishedDefinitions.ts"

const base = Workflow.define("Chat").state("Think", Schema.Void, ["Done"]).exit("Done")
const streaming = (token: Schema.Codec<unknown>) => base.event("Token", token, { keep: "all" }).start("Think").graph
const published = toPublished(streaming(Schema.String))

it("publishes them", () => {
  expect(writeDefinitions([published], true)).toContain('.event("Token", Schema.String, { keep: "all" })')
})

it.each([
  ["a wider schema", streaming(Schema.NullOr(Schema.String)), []],
  ["another schema", streaming(Schema.Int), ["Expected number"]],
  ["an event that is not stored", base.event("Token", Schema.String).start("Think").graph, ["no longer"]]
])("lets the runs continue after %s, and warns of what readers lose", (_, graph, texts) => {
  const {
    unchecked: leftOut,
    problems,
    warnings
  } = compareDefinition(published, { graph, migrations: [], specs: undefined })
  expect([...problems, ...leftOut]).toEqual([])
  expect(warnings).toEqual(
    texts.map((text) => ({ kind: "event", name: "Token", problem: expect.stringContaining(text) }))
  )
})
