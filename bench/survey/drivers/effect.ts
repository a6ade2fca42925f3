/** Drives durable runs with `sluice/durable`. */
import { type Context, Effect, Stream } from "effect"
import * as Durable from "sluice/durable"
import type { ServiceOf } from "sluice/types"
import type { OrderDefinition } from "../order.ts"
import { bulkByListing, type Driver, idsOf, pageSize, readPages } from "./Driver.ts"

export const effectDriver = (Order: OrderDefinition, context: Context.Context<ServiceOf<OrderDefinition>>): Driver => {
  const provide = Effect.provideContext(context)
  const list: Driver["list"] = (filter) =>
    idsOf(
      readPages<{ readonly id: string }>((last) =>
        provide(Durable.list(Order, { ...filter, after: last?.id, limit: pageSize }))
      )
    )
  return {
    start: (cart) => provide(Durable.start(Order, cart)),
    signal: (id, signal, payload) => provide(Durable.signal(Order, id, { signal, payload })),
    wait: (id) => Effect.map(provide(Durable.wait(Order, id)), ({ payload }) => payload),
    list,
    history: (id) =>
      readPages<{ readonly seq: number }>((last) =>
        provide(Durable.history(Order, id, { from: (last?.seq ?? -1) + 1, limit: pageSize }))
      ).pipe(Effect.map(({ length }) => length)),
    stream: (id) =>
      Durable.stream(Order, id).pipe(
        Stream.filter(({ _tag }) => _tag === "Emitted"),
        Stream.runCount,
        provide
      ),
    bulk: bulkByListing(list, (command, id) =>
      provide(command === "cancel" ? Durable.cancel(Order, id) : Durable.retry(Order, id))
    )
  }
}
