/** Rejects mistakes in a definition that is written with records, such as `.places`. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import { begun, Order2, Parcels } from "../right/places.ts"

// Rejects an undeclared target in an inline record, in a record from a variable, and in a fallback.
export class Target extends Workflow.define("Target")
  .places({
    Check: { payload: Schema.String, to: { Chrge: true, Charge: true } }, // expect: "'Chrge' does not exist", "Did you mean to write 'Charge'?"
    Charge: { to: { Paid: true } },
    Paid: {}
  })
  .start("Check") {}

const made = { Check: { payload: Schema.String, to: { Chrge: true, Paid: true } }, Paid: {} } as const
export const elsewhere = Workflow.define("Elsewhere")
  .places(made) // expect: "state 'Check' has the target 'Chrge', which is not declared"
  .start("Check")

export const fallback = Workflow.define("Fallback")
  .places({ Check: { to: { Paid: true } }, Paid: {} })
  .fallback({ Piad: true })
  .start("Check") // expect: "the fallback has the target 'Piad', which is not declared"

// Rejects a name that is declared twice.
export const afterState = Workflow.define("AfterState")
  .state("Check", Schema.String, ["Paid"])
  .places({
    Check: { payload: Schema.String, to: { Paid: true } }, // expect: "'Check' is declared twice"
    Paid: {}
  })
  .start("Check")

export const beforeState = Workflow.define("BeforeState")
  .places({ Check: { payload: Schema.String, to: { Paid: true } }, Paid: {} })
  .state("Check", Schema.String, ["Paid"]) // expect: "'Check' is declared twice"
  .exit("Paid", Schema.String) // expect: "'Paid' is declared twice"
  .start("Check")

export const inTwo = begun
  .places({ Third: {} }) // expect: "'Third' is declared twice"
  .places({ Fourth: { to: { End: true } } })
  .start("First")

export const inOne = Workflow.define("InOne")
  .places({
    Check: { to: { Paid: true } },
    // biome-ignore lint/suspicious/noDuplicateObjectKeys: that is the mistake.
    Paid: {},
    Paid: { payload: Schema.String } // expect: "multiple properties with the same name"
  })
  .start("Check")

export const extras = begun
  .signals({ Go: {} }) // expect: "the signal 'Go' is declared twice"
  .signals({ Stop: { payload: Schema.String } }) // expect: "the signal 'Stop' is declared twice"
  .signal("Stop", Schema.Void) // expect: "the signal 'Stop' is declared twice"
  .events({ Go: {} })
  .events({ Go: {} }) // expect: "the event 'Go' is declared twice"
  .event("Go", Schema.Void) // expect: "the event 'Go' is declared twice"

// Rejects a state that cannot be reached, or has no path to an exit.
export const shape = Workflow.define("Shape").places({
  Check: { to: { Paid: true, Stuck: true } },
  Charge: { to: { Paid: true } },
  Stuck: { to: { Stuck: true } },
  Paid: {}
})
export const unreachable = shape.start("Check") // expect: "'Charge' cannot be reached from the start"
export const trap = shape.start("Charge", "Check") // expect: "no exit can be reached from state 'Stuck'"
export const anExit = shape.start("Paid") // expect: '"Paid"'

// Rejects invalid options in a record.
export const options = Workflow.define("Options")
  .signals({ Go: { replly: Schema.Int } }) // expect: "Did you mean to write 'reply'?"
  .places({
    Check: { payloud: Schema.String, to: { Paid: true } }, // expect: "Did you mean to write 'payload'?"
    Charge: { payload: "a text", to: { Paid: true } }, // expect: "'string'", "'PayloadSchema"
    Refund: { to: { Paid: false } }, // expect: "'false'"
    Paid: {}
  })
  .start("Check", "Charge", "Refund")
export const rollback = Workflow.define("Rollback")
  .places({ Check: { rollback: true, to: { Paid: true } }, Paid: { rollback: true } }) // expect: "state 'Check' has 'rollback', which only an exit can have"
  .start("Check")

// Rejects a record whose keys the compiler does not know.
declare const any: Readonly<Record<string, { readonly payload: Schema.String }>>
export const anyName = Workflow.define("AnyName")
  .signals(any) // expect: 'a name has the type string'
  .events(any) // expect: 'a name has the type string'
  .places(any) // expect: 'a name has the type string'
  .start("Check")
export const number = Workflow.define("Number").places({ Check: { to: { "1": true } }, 1: {} }) // expect: "the name '1' must be in quotes"

// Handlers are checked in the same way as for a chained definition.
const Pack = Parcels.task("Pack", ({ to }) => (Math.random() > 0.5 ? to.Posted("") : to.Lost()))
export const missing = Order2.handlers({ Check: ({ to }) => to.Chrge({ sum: 1 }) }) // expect: "'Chrge'", "Did you mean 'Charge'?"
export const noHandler = Parcels.implement({}) // expect: "'Pack'"
export const misspelt = Parcels.implement({ Pack, Pakc: () => 1 }) // expect: "'Pakc' is not a state"
export const ofAnExit = Parcels.implement({ Pack, Lost: () => 1 }) // expect: "'Lost' is an exit"
export const tooLate = Parcels.places({}) // expect: "definition 'Parcels' is complete: call .places before .start"
