/** Drives durable runs with `sluice/promise`. */
import { Effect } from "effect"
import type { Runs } from "sluice/promise"
import type { OrderDefinition } from "../order.ts"
import { bulkByListing, type Driver, idsOf, pageSize, readPages } from "./Driver.ts"

export const promiseDriver = (runs: Runs<OrderDefinition>): Driver => {
  const list: Driver["list"] = (filter) =>
    idsOf(
      readPages<{ readonly id: string }>((last) =>
        Effect.promise(() => runs.list({ ...filter, after: last?.id, limit: pageSize }))
      )
    )
  return {
    start: (cart) => Effect.promise(() => runs.start(cart)),
    signal: (id, signal, payload) => Effect.promise(() => runs.signal(id, { signal, payload })),
    wait: (id) => Effect.promise(async () => (await runs.wait(id)).payload),
    list,
    history: (id) =>
      readPages<{ readonly seq: number }>((last) =>
        Effect.promise(() => runs.history(id, { from: (last?.seq ?? -1) + 1, limit: pageSize }))
      ).pipe(Effect.map(({ length }) => length)),
    stream: (id) =>
      Effect.promise(
        async () => (await Array.fromAsync(runs.stream(id))).filter(({ _tag }) => _tag === "Emitted").length
      ),
    bulk: bulkByListing(list, (command, id) => Effect.promise(() => runs[command](id)))
  }
}
