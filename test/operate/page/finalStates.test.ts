/** Tests how the dashboard shows final states. */
import { assert, it } from "@effect/vitest"
import { Effect, Function, Layer } from "effect"
import { HttpClient } from "effect/http"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Page from "sluice/page"
import { until } from "../../durable/postgres.ts"
import { Billing, billing } from "../../support/billing.ts"
import { served } from "../http/shop.ts"

const workflow = billing(Function.constVoid)
const runs = Layer.provide(Durable.layer(workflow), MemoryJournal.layer)
const site = Layer.provideMerge(
  served(Layer.provide(Page.layer({ workflows: [workflow], authorize: () => true }), runs)),
  runs
)

const textOf = (path: string) => Effect.flatMap(HttpClient.get(path), ({ text }) => text)

// A state marked `final` is a point of no return: the steps before it are never compensated.
it.live("the dashboard does not show steps before a `final` state as compensated when the run is cancelled", () =>
  Effect.gen(function* () {
    yield* Durable.start(Billing, 1, { id: "b" })
    yield* Billing.signal("b", "Settle")
    yield* until(Durable.get(Billing, "b"), ({ seq, status }) => seq === 2 && status === "waiting")
    yield* Durable.cancel(Billing, "b")
    yield* until(Durable.get(Billing, "b"), ({ status }) => status === "cancelled")
    assert.include(yield* textOf("/runs/Billing"), 'Active</a> <span class="soft">final</span>')
    const page = yield* textOf("/runs/Billing/b")
    assert.include(page, ">final<")
    assert.notMatch(page, /↺ (Charge|Pending)/)
  }).pipe(Effect.provide(site))
)
