/**
 * Decoding may throw after the backend has given runs to this process, for example if a codec returns nonsense. The
 * worker then gets no result, so the backends also report those runs through the fiber's context, and the worker can
 * hand them back.
 */
import { Context, Effect } from "effect"
import type { Journal } from "./Journal.ts"

/** Collects the keys of the runs that the current journal call claims. */
export const ClaimedKeys: Context.Reference<Array<number> | undefined> = Context.Reference<Array<number> | undefined>(
  "sluice/ClaimedKeys",
  { defaultValue: () => undefined }
)

export const withClaimReports = <J extends Pick<Journal, "create" | "take">>(journal: J): J => ({
  ...journal,
  create: (run) => report(journal.create(run), ({ isHeld, key }) => (isHeld ? [key] : [])),
  take: (...args) => report(journal.take(...args), (runs) => runs.map(({ key }) => key))
})

const report = <A, E>(claim: Effect.Effect<A, E>, keysOf: (result: A) => ReadonlyArray<number>): Effect.Effect<A, E> =>
  Effect.withFiber((fiber) =>
    Effect.map(claim, (result) => {
      fiber.getRef(ClaimedKeys)?.push(...keysOf(result))
      return result
    })
  )
