/** Answers the reads of one moment by one statement. Unlike a batch of writes, it waits for no earlier one. */
import { Effect, Fiber, Request, RequestResolver, Scope } from "effect"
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
    const read = Request.of<Read<Given, Found>>()
    const resolver = RequestResolver.make<Read<Given, Found>>((entries) =>
      readAll(entries.map(({ request }) => request.given)).pipe(
        Effect.forkIn(scope, { startImmediately: true }),
        Effect.flatMap(Fiber.join),
        Effect.flatMap((found) =>
          Effect.forEach(entries, (entry, at) => Request.succeed(entry, found[at]!), { discard: true })
        )
      )
    ).pipe(RequestResolver.batchN(mostReads))
    return (given) => Effect.request(read({ given }), resolver)
  })
