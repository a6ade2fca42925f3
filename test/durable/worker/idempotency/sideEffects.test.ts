/** Runs the tests of `sideEffects.ts` that need no server. */
import { memoryJournal } from "../../kinds.ts"
import { describeSideEffects } from "./sideEffects.ts"

describeSideEffects("memory", memoryJournal)
