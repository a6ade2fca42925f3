/** The functions of `Durable` for runs without a journal, so that the same operator and the same oracle serve both. */
import { Effect, Scope } from "effect"
import { type Call, type Definition, Durable, type Run } from "./untyped.ts"

interface Handle {
  readonly snapshot: Effect.Effect<Run>
  readonly interrupt: Effect.Effect<void>
}

interface Service {
  fork(input: unknown, options: object): Effect.Effect<Handle, never, Scope.Scope>
  signal(id: string, signal: string, payload: string): Call
}

export const withoutJournal = (): typeof Durable => {
  const handles = new Map<string, Handle>()
  const find = (id: string): Call<Handle> =>
    Effect.suspend(() => (handles.has(id) ? Effect.succeed(handles.get(id)!) : Effect.fail({ _tag: "RunNotFound" })))
  const functions = {
    start: (Order: Definition & Service, input: unknown, options: { readonly id: string }) =>
      Effect.map(Scope.provide(Order.fork(input, options), Scope.makeUnsafe()), (handle) =>
        handles.set(options.id, handle)
      ),
    signal: (Order: Definition & Service, id: string, { payload, signal }: Record<"signal" | "payload", string>) =>
      Order.signal(id, signal, payload),
    // `interrupt` says nothing of a run that has ended meanwhile.
    cancel: (_: Definition, id: string) =>
      Effect.flatMap(find(id), ({ interrupt, snapshot }) =>
        Effect.flatMap(Effect.andThen(interrupt, snapshot), ({ status }) =>
          status === "done" ? Effect.fail({ _tag: "RunNotFound" }) : Effect.void
        )
      ),
    get: (_: Definition, id: string) => Effect.flatMap(find(id), ({ snapshot }) => snapshot),
    toUndo: () => Effect.succeed([])
  }
  // The callers pass these arguments. A life without a journal has no act that needs another function.
  return { ...Durable, ...(functions as unknown as Partial<typeof Durable>) }
}
