import { Context, Function } from "effect"
import type { WorkflowParts } from "../core/builder/Implementation.ts"

type Instrument = (parts: WorkflowParts) => WorkflowParts

/** Lets `Testing.crashes` watch the handlers of each worker in its simulated process, so that it can crash inside them. */
export const InstrumentHandlers: Context.Reference<Instrument> = Context.Reference<Instrument>(
  "sluice/InstrumentHandlers",
  { defaultValue: () => Function.identity }
)
