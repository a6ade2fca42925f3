/** Runs the tests of `tagQueueOrder.ts` that need no server. */
import { memoryJournal } from "../../kinds.ts"
import { describeQueues } from "./tagQueueOrder.ts"

describeQueues("memory", memoryJournal)
