/** Rejects using a builder as a definition before `.start`, and adding declarations after `.start`. */
import { Schema } from "effect"
import { Workflow } from "sluice"

export const table = Workflow.define("Open").state("Begin", Schema.String, ["End"]).exit("End", Schema.String)

export class Open extends table {} // expect: "definition 'Open' is not complete: call .start(...) last"

export const task = Open.task("Begin", ({ payload, to }) => to.End(payload)).timeout("1 second") // expect: "'Open' is not complete"
export const split = Open.split("Begin", { one: ({ payload }) => payload }) // expect: "'Open' is not complete"
export const open = Open.implement({ Begin: ({ payload, to }) => to.End(payload) }) // expect: "'Open' is not complete"
export const run = table.run("one") // expect: "'Open' is not complete"

export const empty = Workflow.define("Empty").start("Begin") // expect: 'no state is declared: call .state before .start'

const closed = table.start("Begin")
export class Tagged extends closed.tag("customer", Schema.String) {} // expect: "definition 'Open' is complete: call .tag before .start"
export const tooLate = [
  closed.state("Next", Schema.Void, ["End"]), // expect: "definition 'Open' is complete: call .state before .start"
  closed.exit("Other", Schema.Void), // expect: "definition 'Open' is complete: call .exit before .start"
  closed.event("Told", Schema.Void), // expect: "definition 'Open' is complete: call .event before .start"
  closed.fallback(["End"]), // expect: "definition 'Open' is complete: call .fallback before .start"
  closed.store({ total: Schema.Number }), // expect: "definition 'Open' is complete: call .store before .start"
  closed.failure(Schema.String), // expect: "definition 'Open' is complete: call .failure before .start"
  closed.start("Begin") // expect: "definition 'Open' is complete: remove the second .start"
]
