/** Rejects an undeclared event, and a wrong event payload. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import type * as Durable from "sluice/durable"
import * as Observer from "sluice/observer"
import { Shop } from "../right/shop.ts"
import { shop } from "../right/workflow.ts"

class Answer extends Workflow.define("Answer")
  .event("Token", Schema.String)
  .event("Pause", Schema.Void)
  .signal("Stop", Schema.Struct({ by: Schema.String }))
  .state("Write", Schema.String, ["Check"])
  .state("Check", Schema.Struct({ text: Schema.String }), ["Done"])
  .exit("Done", Schema.Void)
  .start("Write") {}

export const typo = Answer.task(
  "Write",
  ({ emit, to }) => Effect.as(emit.Tokn("a"), to.Check({ text: "" })) // expect: "'Tokn'", '"Token"', '"Pause"'
)
export const typoInABranch = Answer.split("Write", {
  a: ({ emit }) => emit.Tokn("a") // expect: "'Tokn'", '"Token"', '"Pause"'
})
export const notDeclared = Shop.task(
  "Ship",
  ({ emit, to }) => Effect.as(emit.Token("a"), to.Cancelled()) // expect: "'Token'"
)
export const wrongPayload = Answer.task(
  "Write",
  ({ emit, to }) => Effect.as(emit.Token(1), to.Check({ text: "" })) // expect: 'number', 'string'
)
export const noPayload = Answer.task(
  "Write",
  ({ emit, to }) => Effect.as(emit.Token(), to.Check({ text: "" })) // expect: '1'
)
export const payloadOfVoid = Answer.task(
  "Write",
  ({ emit, to }) => Effect.as(emit.Pause("a"), to.Check({ text: "" })) // expect: 'string', 'void'
)

export class Twice extends Workflow.define("Twice")
  .event("Token", Schema.Void)
  .event("Token", Schema.String) // expect: "'Token'", 'declared twice'
  .state("Begin", Schema.Void, ["End"])
  .exit("End", Schema.Void)
  .start("Begin") {}

export const payloadOfAnother = (event: Workflow.EventOf<typeof Answer>) =>
  event._tag === "StateEntered" && event.state === "Check" ? event.payload.length : 0 // expect: "'length'"
export const unknownState = (event: Workflow.EventOf<typeof Answer>) =>
  event._tag === "StateEntered" && event.state === "Chek" // expect: '"Chek"'
export const unknownEvent = (event: Workflow.EventOf<typeof Answer>) =>
  event._tag === "Emitted" && event.event === "Tokn" // expect: '"Tokn"'
export const unknownSignal = Observer.of(
  Answer,
  (event) => (event._tag === "Signalled" && event.signal === "Sotp" ? Effect.void : Effect.void) // expect: '"Sotp"'
)
export const ofAWorkflow = Observer.of(shop, () => Effect.void) // expect: 'this is a workflow: pass its definition, the class from Workflow.define'

class Import extends Workflow.define("Import")
  .event("Progress", Schema.Int, { keep: true })
  .event("Row", Schema.String)
  .event("Line", Schema.Void)
  .store({ rows: Schema.Int })
  .state("Read", Schema.Void, ["Done"])
  .exit("Done", Schema.Void)
  .start("Read") {}

export const unknownKept = (run: Durable.Run<typeof Import>) => run.events.Progres // expect: "'Progres'", "'Progress'"
export const notKept = (run: Durable.Run<typeof Import>) => run.events.Row // expect: "'Row'"
export const wrongKept = (run: Durable.Run<typeof Import>) => run.events.Progress?.length // expect: "'length'", "'number'"
export const unknownValue = (run: Durable.Run<typeof Import>) => run.store.row // expect: "'row'", "'rows'"
