import { Context, Effect } from "effect"

/** Waits until responses with server-sent events have to end, because their journal is about to close. */
export const StreamsEnd: Context.Reference<Effect.Effect<void>> = /* @__PURE__ */ Context.Reference(
  "sluice/StreamsEnd",
  {
    defaultValue: (): Effect.Effect<void> => Effect.never
  }
)
