/** The engine builds only as much of a guard's context as the guard can read. No guard may notice. */
import { expect, it } from "@effect/vitest"
import { Effect, Function } from "effect"
import { Join } from "sluice"
import * as Guard from "sluice/guard"
import type { Guard as AnyGuard } from "sluice/types"
import { Fan, implement } from "../support/fan.ts"

interface Context {
  readonly item: string
  readonly run: { readonly idempotencyKey: string }
}

it.effect("a guard gets the item and its key, however it declares its parameters", () =>
  Effect.gen(function* () {
    const seen: Array<string> = []
    // Spreading loses any property that is only a getter of a class.
    const see = <A>(result: A, context?: Context): A => {
      const { item, run } = { ...context }
      seen.push(`${item} ${run?.idempotencyKey}`)
      return result
    }
    const readsArguments: AnyGuard<never, never> = Function.dual(2, see)
    const limits = { calls: { limit: 100, window: 1 } }
    const Work = Fan.forEach(
      "Work",
      () => ["a"],
      (context) => see(0, context)
    )
      .policy((one) =>
        one
          .guard((work, { item, run }) => see(work, { item, run }))
          .guard((work, { item, ...rest }) => see(work, { item, ...rest }))
          .guard((work, context) => see(work, context))
          .guard((work, context: Context | undefined = undefined) => see(work, context))
          .guard((work, ...rest) => see(work, ...rest))
          .guard(readsArguments)
          .guard(Guard.circuitBreaker({ key: ({ item, run }) => see("key", { item, run }) }))
          .guard(Guard.circuitBreaker({ key: (context) => see("key", context) }))
          .guard(Guard.rateLimiter({ key: (context) => see("key", context), ...limits.calls }))
          .guard(Guard.sharedRate("key", (context) => see({ limits }, context)))
      )
      .join(Join.all, ({ to }) => to.Done(0))
    yield* Effect.provide(implement(Work).run(), Guard.layer())
    expect(seen).toEqual(Array(11).fill(seen.at(-1)))
  })
)

it.effect("an item keeps its key when its state is retried, although a guard mutates it", () =>
  Effect.gen(function* () {
    const keys: Array<string> = []
    const Work = Fan.forEach(
      "Work",
      () => [{ ticket: -1 }],
      ({ run }) => Effect.fail(keys.push(run.idempotencyKey))
    )
      .policy((one) =>
        one.guard((work, { item }) => {
          item.ticket = keys.length
          return work
        })
      )
      .join(Join.all, ({ to }) => to.Done(0))
      .retry({ times: 1 })
    yield* Effect.exit(implement(Work).run())
    expect(keys).toEqual([keys[0], keys[0]])
  })
)
