import { Context, type Latch } from "effect"

/** Latch that opens when responses with server-sent events have to end, because their journal is about to close. */
export const StreamsEnd: Context.Reference<Latch.Latch | undefined> = /* @__PURE__ */ Context.Reference(
  "sluice/StreamsEnd",
  {
    defaultValue: (): Latch.Latch | undefined => undefined
  }
)
