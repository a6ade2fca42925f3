/** Replays the past decisions of signal handlers and timer handlers with changed code. */
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { expect, it } from "vitest"
import { PartsKey } from "../../../src/core/builder/Implementation.ts"
import { Journal } from "../../../src/durable/journal/Journal.ts"
import { compareDecisions } from "../../../src/operate/deploy/compareDecisions.ts"
import { sqliteJournal } from "../../durable/kinds.ts"

class Offer extends Workflow.define("Offer")
  .signal("Yes", Schema.Void, { reply: Schema.String, early: "keep" })
  .signal("Cancel", Schema.Void, { reply: Schema.String, early: "keep" })
  .signal("Note", Schema.String)
  .store({ note: Schema.String })
  .state("Ask", Schema.String, ["Take", "Late"])
  .state("Take", Schema.String, ["Taken"])
  .exit("Taken", Schema.String)
  .exit("Late", Schema.String)
  .exit("Cancelled", Schema.String)
  .fallback(["Cancelled"])
  .start("Ask") {}

/** Implements the workflow so that only the offer with the payload "late" times out during the test. */
const make = ({ mayCancel = true } = {}) =>
  Offer.implement(
    {
      Ask: Offer.wait("Ask", { Yes: ({ payload, to }) => to.Take(payload).reply("thanks") })
        .after("1 millis", ({ stay }) => stay())
        .after(
          ({ payload }) => (payload === "late" ? "5 millis" : "1 day"),
          ({ payload, to }) => to.Late(payload)
        ),
      Take: ({ payload, to }) => to.Taken(payload)
    },
    {
      policy: (step) =>
        step.on({
          Cancel: ({ payload, stay, to }) => (mayCancel ? to.Cancelled(String(payload)).reply("bye") : stay("no")),
          Note: ({ signal, stay, store }) => Effect.as(store.set("note", signal), stay())
        })
    }
  )

// Handlers that return an Effect are not replayed.
it("replaying past runs finds signal and timer handlers that would take a different transition with the new code", () =>
  Effect.gen(function* () {
    const journal = yield* yield* sqliteJournal
    yield* Effect.gen(function* () {
      for (const id of ["yes", "late", "cancelled", "noted"]) yield* Durable.start(Offer, id, { id })
      yield* Offer.signal("noted", "Note", "soon")
      for (const id of ["yes", "noted"]) yield* Offer.signal(id, "Yes")
      yield* Offer.signal("cancelled", "Cancel")
      for (const id of ["yes", "late", "cancelled", "noted"]) yield* Durable.wait(Offer, id)
    }).pipe(Effect.provide(Layer.provide(Durable.layer(make()), Layer.succeed(Journal)(journal))))
    const compare = (rules?: Parameters<typeof make>[0]) => {
      const { graph, [PartsKey]: parts } = make(rules) as never as {
        readonly graph: never
        readonly [PartsKey]: { readonly specs: never; readonly shared: { readonly policies: never } }
      }
      const deployed = { graph, migrations: [], specs: parts.specs, shared: parts.shared.policies }
      return compareDecisions(journal, deployed, 1000)
    }
    const same = yield* compare()
    expect(same.differences).toEqual([])
    expect(Object.fromEntries(same.replayed)).toEqual({ Ask: 3, Take: 2 })
    expect(Object.fromEntries(same.notReplayable)).toEqual({ Ask: 1 })
    const { differences } = yield* compare({ mayCancel: false })
    expect(differences).toMatchObject([{ runId: "cancelled", state: "Ask", oldTarget: "Cancelled", newTarget: "Late" }])
  }).pipe(Effect.scoped, Effect.runPromise))
