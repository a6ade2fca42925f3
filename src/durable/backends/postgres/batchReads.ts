/** Answers the reads of one moment by one statement. Unlike a batch of writes, it waits for no earlier one. */
import { Cause, Effect, Fiber, Request, RequestResolver, Scope } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"

interface Read<Given, Found> extends Request.Request<Found, JournalUnavailable> {
  readonly given: Given
}

/** Each answer may have megabytes. */
const mostReads = 64

/** `readAll` returns the answers in the order of the questions. Its statements end with the scope. */
export const together = <Given, Found>(
  readAll: (all: ReadonlyArray<Given>) => Effect.Effect<ReadonlyArray<Found>, JournalUnavailable>
): Effect.Effect<(given: Given) => Effect.Effect<Found, JournalUnavailable>, never, Scope.Scope> =>
  Effect.map(Effect.flatMap(Effect.scope, Scope.fork), (scope) => {
    const answer = (
      entries: ReadonlyArray<Request.Entry<Read<Given, Found>>>
    ): Effect.Effect<unknown, JournalUnavailable> =>
      Effect.suspend(() => readAll(entries.map(({ request }) => request.given))).pipe(
        Effect.flatMap((found) => Effect.forEach(entries, (entry, at) => Request.succeed(entry, found[at]!))),
        // A mistake in one question must not fail the others.
        Effect.catchDefect((defect) =>
          Effect.forEach(entries, (entry) =>
            entries.length > 1 ? answer([entry]) : Request.failCause(entry, Cause.die(defect))
          )
        )
      )
    const resolver = RequestResolver.make<Read<Given, Found>>((entries) =>
      Effect.flatMap(Effect.forkIn(Effect.asVoid(answer(entries)), scope, { startImmediately: true }), Fiber.join)
    ).pipe(RequestResolver.batchN(mostReads))
    const read = Request.of<Read<Given, Found>>()
    return (given) => Effect.request(read({ given }), resolver)
  })
