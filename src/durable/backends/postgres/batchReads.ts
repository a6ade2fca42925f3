/**
 * Combines concurrent reads into one query. Unlike a batch of writes, a batch of reads does not wait for the previous
 * one to finish.
 */
import { Cause, Effect, Fiber, Request, RequestResolver, Scope } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"

interface Read<Input, Output> extends Request.Request<Output, JournalUnavailable> {
  readonly input: Input
}

/** Kept low because each result can be several megabytes. */
const maxReadsPerBatch = 64

/** `readAll` must return one result per input, in order. Queries in flight are interrupted when the scope closes. */
export const batchReads = <Input, Output>(
  readAll: (inputs: ReadonlyArray<Input>) => Effect.Effect<ReadonlyArray<Output>, JournalUnavailable>
): Effect.Effect<(input: Input) => Effect.Effect<Output, JournalUnavailable>, never, Scope.Scope> =>
  Effect.map(Effect.flatMap(Effect.scope, Scope.fork), (scope) => {
    const resolveAll = (
      entries: ReadonlyArray<Request.Entry<Read<Input, Output>>>
    ): Effect.Effect<unknown, JournalUnavailable> =>
      Effect.suspend(() => readAll(entries.map(({ request }) => request.input))).pipe(
        Effect.flatMap((results) => Effect.forEach(entries, (entry, index) => Request.succeed(entry, results[index]!))),
        // Retry each read separately, so that one invalid input does not fail the others.
        Effect.catchDefect((defect) =>
          Effect.forEach(entries, (entry) =>
            entries.length > 1 ? resolveAll([entry]) : Request.failCause(entry, Cause.die(defect))
          )
        )
      )
    const resolver = RequestResolver.make<Read<Input, Output>>((entries) =>
      Effect.flatMap(Effect.forkIn(Effect.asVoid(resolveAll(entries)), scope, { startImmediately: true }), Fiber.join)
    ).pipe(RequestResolver.batchN(maxReadsPerBatch))
    const read = Request.of<Read<Input, Output>>()
    return (input) => Effect.request(read({ input }), resolver)
  })
