/** Runs the tests of `changedLimits.ts` that need no server. */
import { memoryJournal } from "../../kinds.ts"
import { describeChangedLimits } from "./changedLimits.ts"

describeChangedLimits("memory", memoryJournal)
