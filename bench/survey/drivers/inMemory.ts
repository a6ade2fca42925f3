/** Drives runs that have no journal, through their handles. */
import { Effect, Fiber, Scope } from "effect"
import type { Workflow } from "sluice"
import { toPromise } from "sluice/promise"
import type { Interface } from "../Feature.ts"
import type { Cart, OrderDefinition } from "../order.ts"
import type { Driver } from "./Driver.ts"

type Handle = Workflow.RunHandle<OrderDefinition, unknown>

export type Fork = (cart: Cart) => Effect.Effect<Handle, never, Scope.Scope>

const needsJournal = () => Effect.die("Only durable runs offer this")

export const inMemoryDriver = (fork: Fork, scope: Scope.Scope, via: Interface): Driver => {
  const handles = new Map<string, Handle>()
  const run = <A>(effect: Effect.Effect<A, unknown>) =>
    via === "promise" ? Effect.promise(() => toPromise(effect)) : effect
  return {
    start: (cart) =>
      Effect.map(run(Effect.provideService(fork(cart), Scope.Scope, scope)), (handle) => {
        handles.set(handle.id, handle)
        return handle.id
      }),
    signal: (id, signal, line) => run(handles.get(id)!.signal(signal, line)),
    wait: (id) =>
      Effect.map(run(Fiber.join(handles.get(id)!.fiber)), ({ payload }) => {
        handles.delete(id)
        return payload
      }),
    list: needsJournal,
    history: needsJournal,
    stream: needsJournal,
    bulk: needsJournal
  }
}
