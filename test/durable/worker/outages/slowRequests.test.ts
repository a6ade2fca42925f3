/** A client in another process gets its reply, even if the request is stored and answered between two of its polls. */

import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { Join } from "sluice"
import * as Durable from "sluice/durable"
import { make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { boot } from "../../../support/business.ts"
import { done, items, playShop, Shop, shopsOf, startShop } from "../limits/shop.ts"

it.live.each<[string, Effect.Effect<unknown, unknown, Shop | Durable.Journal>]>([
  ["`retry` with `now`", Durable.retry(Shop, "s", { now: true })],
  ["a signal", Durable.signal(Shop, "s", { signal: "Halt" })]
])("%s is answered after a slow send", ([, request]) =>
  playShop(function* ({ bank, memory }) {
    const Pay = items(bank, "a")
      .policy((item) => item.retry({ delay: "1 hour" }))
      .join(Join.all, done)
      .on({ Halt: ({ stay }) => stay("no") })
    const journal = yield* Durable.Journal
    const { commit } = journal
    Object.assign(journal, { commit: ((change) => Effect.delay(commit(change), 5)) satisfies typeof commit })
    const remote = make(memory)
    const slow: Durable.Journal = {
      ...remote,
      send: (...args) => Effect.delay(remote.send(...args), 300),
      // As in SQLite and PostgreSQL, a consumed message leaves no trace in the marker.
      stamps: (runs) => Effect.map(remote.inbox(runs), ({ length }) => new Map([[runs[0]!, `running ${length}`]]))
    }
    bank.down.add("a")
    yield* Effect.all([boot(shopsOf(Pay)), startShop(), Effect.sleep("1 minute")])
    const client = Layer.provide(Layer.fresh(Durable.client(Shop)), Layer.succeed(Durable.Journal, slow))
    expect(yield* Effect.isSuccess(Effect.timeout(Effect.provide(request, client), 2000))).toBe(true)
  })
)
