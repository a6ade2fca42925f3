/**
 * Implements the `Durable` functions for in-memory runs, so that the same operator and checks work with and without a
 * journal.
 */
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
    // `interrupt` does not report that the run had already ended, so check the status afterwards.
    cancel: (_: Definition, id: string) =>
      Effect.flatMap(find(id), ({ interrupt, snapshot }) =>
        Effect.flatMap(Effect.andThen(interrupt, snapshot), ({ status }) =>
          status === "done" ? Effect.fail({ _tag: "RunNotFound" }) : Effect.void
        )
      ),
    get: (_: Definition, id: string) => Effect.flatMap(find(id), ({ snapshot }) => snapshot),
    toUndo: () => Effect.succeed([])
  }
  // The cast is safe because callers pass exactly these arguments, and scenarios without a journal call no other
  // `Durable` function.
  return { ...Durable, ...(functions as unknown as Partial<typeof Durable>) }
}
