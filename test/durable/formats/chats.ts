/** A run with the data of format 7: a list with appends, a stream, and a signal that will start the next run. Never change it. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"

export class Chat extends Workflow.durable("Chat", { timeout: Infinity })
  .store({ lines: Schema.Array(Schema.String) }, { lines: [] })
  .event("Token", Schema.String, { keep: "all" })
  .signal("Say", Schema.String)
  .signal("Close")
  .state("Listen", Schema.Void, ["Answer"])
  .state("Answer", Schema.String, ["Listen", "Closing"])
  .state("Closing", Schema.Void, ["Closed"])
  .exit("Closed", Schema.String)
  .start("Listen") {}

export const live = Durable.layer(
  Chat.implement({
    Listen: Chat.wait("Listen", { Say: ({ signal, to }) => to.Answer(signal) }),
    *Answer({ emit, payload, store, to }) {
      yield* emit.Token(payload)
      yield* store.append("lines", payload.padEnd(1500))
      return payload.endsWith(".") ? to.Closing() : to.Listen()
    },
    Closing: Chat.wait("Closing", {
      Close: ({ store, to }) =>
        Effect.map(store.get("lines"), (lines) => to.Closed(lines.map((line) => line.trim()).join(" ")))
    })
  })
)

export const start = Effect.forEach(["one", "two", "three.", "again."], (payload) =>
  Durable.signal(Chat, "c", { signal: "Say", payload, id: payload, start: { input: undefined } })
)
