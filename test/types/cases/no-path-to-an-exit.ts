/** Rejects a state with no path to an exit. */
import { Schema } from "effect"
import { Workflow } from "sluice"

export class DeadEnd extends Workflow.define("DeadEnd")
  .state("Begin", Schema.String, ["End", "Trap"])
  .state("Trap", Schema.String, [])
  .exit("End", Schema.String)
  .start("Begin") {} // expect: "'Trap'", 'exit'

export class Loop extends Workflow.define("Loop")
  .state("Begin", Schema.String, ["End", "Trap"])
  .state("Trap", Schema.String, ["Trap"])
  .exit("End", Schema.String)
  .start("Begin") {} // expect: "'Trap'", 'exit'

export class Cycle extends Workflow.define("Cycle")
  .state("Begin", Schema.String, ["End", "Ping"])
  .state("Ping", Schema.String, ["Pong"])
  .state("Pong", Schema.String, ["Ping"])
  .exit("End", Schema.String)
  .start("Begin") {} // expect: "'Ping'", "'Pong'", 'exit'

export class NoExit extends Workflow.define("NoExit")
  .state("Begin", Schema.String, ["Again", "Stop"])
  .state("Again", Schema.String, ["Begin"])
  .state("Stop", Schema.String, [])
  .start("Begin") {} // expect: "state 'Stop' has no target, and no exit is declared"

export class NoExitInRecord extends Workflow.define("NoExitInRecord")
  .places({ Off: { to: { On: true } }, On: { to: {} } })
  .start("Off") {} // expect: "state 'On' has no target, and no exit is declared"

export class Forgotten extends Workflow.define("Forgotten")
  .state("Begin", Schema.String, ["Again", "Done"])
  .state("Again", Schema.String, ["Begin"])
  .start("Begin") {} // expect: "state 'Begin' has the target 'Done', which is not declared"

export class Job extends Workflow.define("Job").event("Progress").state("Send", Schema.String, []).start("Send") {} // expect: "state 'Send' has no target, and no exit is declared"

export class JobWithEmptySignals extends Workflow.define("JobWithEmptySignals")
  .signals({})
  .state("Send", Schema.String, [])
  .start("Send") {} // expect: "state 'Send' has no target, and no exit is declared"

export class SecondState extends Workflow.define("SecondState")
  .signal("Add")
  .state("Begin", Schema.Void, ["Count"])
  .state("Count", Schema.Void, [])
  .start("Begin") {} // expect: "state 'Count' has no target, and no exit is declared"

export class BesideAnExit extends Workflow.define("BesideAnExit")
  .signal("Add")
  .state("Count", Schema.Void, [])
  .exit("Done")
  .start("Count") {} // expect: "no exit can be reached from state 'Count'"

export class Ticker extends Workflow.define("Ticker")
  .signal("Stop")
  .fallback(["Stopped"])
  .state("Tick", Schema.Void, ["Tick"])
  .exit("Stopped")
  .start("Tick") {} // expect: "no exit can be reached from state 'Tick'", "use .phase"

export class Idle extends Workflow.define("Idle")
  .signal("Wake")
  .fallback(["Busy"])
  .state("Busy", Schema.Void, ["Idle"])
  .state("Idle", Schema.Void, [])
  .start("Busy") {} // expect: "state 'Idle' has no target", "use .phase"
