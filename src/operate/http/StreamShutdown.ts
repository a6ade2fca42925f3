import { Context, type Latch } from "effect"

/** A latch that opens just before the journal closes, telling all server-sent event streams to end. */
export const StreamShutdown: Context.Reference<Latch.Latch | undefined> = /* @__PURE__ */ Context.Reference(
  "sluice/StreamsEnd",
  {
    defaultValue: (): Latch.Latch | undefined => undefined
  }
)
