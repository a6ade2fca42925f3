/**
 * Enforces what a handler may do with `Durable.once`. Its function may not change the store, because a restart skips the
 * function, and a rolled-back transaction could not take the change back. And only one call may commit, because a second
 * would find the first one's result and skip its own SQL.
 */
import { Context, Effect, Fiber } from "effect"
import type { Run } from "../../../core/engine/visit/Visit.ts"
import type { Problem, Unchecked } from "../../../core/types/Problem.ts"

const storeAdvice = "the function of once cannot change the store: change it after once, or in the next state"

/** The parameters accept any call, which prevents follow-up errors. */
type RejectedChange = (
  key: string,
  value?: ((value: Unchecked) => unknown) | NonNullable<unknown> | null,
  ...more: ReadonlyArray<unknown>
) => Problem<typeof storeAdvice>

/** In front of a context, this makes each change of the store return its advice instead of an Effect. */
export interface WithoutStoreChanges {
  readonly store: { readonly [Method in "set" | "update" | "modify" | "append" | "remove"]: RejectedChange }
}

/** The run whose `once` function a fiber is executing. */
const RunInOnce = Context.Reference<Run | undefined>("sluice/RunInOnce", { defaultValue: () => undefined })

/** The check is tied to the fiber, because the function may also reach the store through its handler's context. */
export const withoutStoreChanges = <A, E, R>(run: Run, work: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> => {
  run.once.checkStoreChange ??= () => {
    if (Fiber.getCurrent()?.getRef(RunInOnce) !== run) return
    throw new Error(`In state '${run.state}' of workflow '${run.workflow}', ${storeAdvice}`)
  }
  return Effect.provideService(work, RunInOnce, run)
}

/** Holds the `run` objects of contexts, each of which identifies one call of a handler even if the context was copied. */
const committedCalls = new WeakSet<object>()

/** Dies if this call of the handler already has a result of `once`. Two concurrent calls are noticed only afterwards. */
export const asOnlyCommit = <A, E, R>(
  run: Run,
  handlerCall: object,
  work: Effect.Effect<A, E, R>
): Effect.Effect<A, E, R> => {
  const check = (): void => {
    if (committedCalls.has(handlerCall))
      throw new Error(
        `State '${run.state}' of workflow '${run.workflow}' calls \`Durable.once\` twice, and the second SQL was not written. Use one \`once\`, or two states. To repeat the code after \`once\`, use the handler's \`.retry\``
      )
  }
  return Effect.sync(check).pipe(
    Effect.andThen(work),
    Effect.tap(() =>
      Effect.sync(() => {
        check()
        committedCalls.add(handlerCall)
      })
    )
  )
}
