/** Rejects a name that is declared twice. */
import { Schema } from "effect"
import { Workflow } from "sluice"

export class Twice extends Workflow.define("Twice")
  .state("Begin", Schema.String, ["End"])
  .state("Begin", Schema.String, ["End"]) // expect: "'Begin'", 'declared twice'
  .exit("End", Schema.String)
  .start("Begin") {}

export class StateAndExit extends Workflow.define("StateAndExit")
  .state("Begin", Schema.String, ["End"])
  .exit("End", Schema.String)
  .exit("Begin", Schema.String) // expect: "'Begin'", 'declared twice'
  .start("Begin") {}

export class ExitAndState extends Workflow.define("ExitAndState")
  .exit("End", Schema.String)
  .state("End", Schema.String, ["End"]) // expect: "'End'", 'declared twice'
  .state("Begin", Schema.String, ["End"])
  .start("Begin") {}

// One rejected name does not cause errors for the names after it.
declare const anyName: string
export const afterAnyName = Workflow.define("AfterAnyName")
  .signal(anyName, Schema.Void) // expect: 'a name has the type string'
  .signal("Go", Schema.Void)
  .event(anyName, Schema.Void) // expect: 'a name has the type string'
  .event("Gone", Schema.Void)
  .tag(anyName, Schema.String) // expect: 'a name has the type string'
  .tag("customer", Schema.String)
  .state(anyName, Schema.String, ["End"]) // expect: 'a name has the type string'
  .state("Begin", Schema.String, ["End"])
  .exit("End", Schema.String)
  .start("Begin")

export class TwoExits extends Workflow.define("TwoExits")
  .state("Begin", Schema.String, ["End"])
  .exit("End", Schema.String)
  .exit("End", Schema.Number) // expect: "'End'", 'declared twice'
  .start("Begin") {}
