/** Rejects a phase with a wrong name, member or target. Its targets count as transitions of its states. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import { draft } from "../right/phases.ts"

const open = draft.phase("Open", ["Fill"], ["Dropped"])

// expect: '"Qoute"', 'Did you mean'
export class Member extends draft.phase("Open", ["Fill", "Qoute"], ["Dropped"]).start("Fill") {}

// expect: '"Paid"'
export class Exit extends draft.phase("Open", ["Fill", "Paid"], ["Dropped"]).start("Fill") {}

// expect: '"Droped"', 'Did you mean'
export class Target extends open.phase("Priced", ["Quote"], ["Droped"]).start("Fill") {}

// expect: '"Open"'
export class PhaseAsTarget extends open.phase("Priced", ["Quote"], ["Open"]).start("Fill") {}

// expect: "'Quote' is declared twice"
export const likeState = draft.phase("Quote", ["Fill"])

// expect: "'Open' is declared twice"
export const likePhase = open.phase("Open", ["Quote"])

// expect: "'Open' is declared twice"
export class LikeLaterState extends open.state("Open", Schema.Void, ["Paid"]).start("Fill", "Open") {}

// expect: "'*' cannot be the name of a phase"
export class Reserved extends open.phase("*", ["Quote"]).start("Fill") {}

// expect: "the phase 'Empty' has no members"
export class Empty extends open.phase("Empty", []).start("Fill") {}

// expect: "'Dropped' cannot be reached from the start"
export class Unreachable extends draft.phase("Open", ["Fill"]).start("Fill") {}

const shortcut = open.phase("Free", ["Quote"], ["Paid"]).never({ reach: "Paid", without: "Charge" })
// expect: "Fill → Quote → Paid"
export class Broken extends shortcut.start("Fill") {}

const endless = Workflow.define("Endless").state("A", Schema.Void, ["B"]).state("B", Schema.Void, [])
export class Loop extends endless.phase("Second", ["B"], ["A"]).start("A") {}
// expect: "state 'B' has no target"
export class DeadEnd extends endless.phase("First", ["A"], ["A"]).start("A") {}
