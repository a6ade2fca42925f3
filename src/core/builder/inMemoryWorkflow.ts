/** A workflow together with the services of its handlers. */
import { Clock, Context, Effect, References, Scope, Tracer } from "effect"
import { type AnyWorkflow, CalleeKey } from "./Implementation.ts"

type Service = Pick<AnyWorkflow, "run" | "fork" | "signal" | typeof CalleeKey>

/** Returns the service that executes runs in memory. `services` returns those of the handlers, with that of the workflow, which can call itself. */
export const inMemory = (workflow: AnyWorkflow, services: () => Context.Context<never>): Service => {
  let own: Context.Context<never> | undefined
  const provide = <A, E, R>(effect: Effect.Effect<A, E, R>) => {
    own ??= Context.omit(...ofTheFiber)(services())
    return Effect.provideContext(effect, own)
  }
  return {
    run: (...args) => provide(workflow.run(...args)),
    fork: (...args) => provide(workflow.fork(...args)),
    signal: workflow.signal,
    [CalleeKey]: {
      ...workflow[CalleeKey],
      run: (input, options) => provide(workflow[CalleeKey].run(input, options)),
      within: provide
    }
  }
}

/**
 * Services that belong to the fiber of a run, and not to the Layer of the workflow. They are its span and scope, its clock, and the
 * references of logging and tracing.
 */
const ofTheFiber = [Tracer.ParentSpan, Scope.Scope, Clock.Clock, ...Object.values(References).filter(Context.isKey)]
