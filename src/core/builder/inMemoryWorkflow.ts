import { Clock, Context, Effect, References, Scope, Tracer } from "effect"
import { type AnyWorkflow, CalleeKey } from "./Implementation.ts"

type Service = Pick<AnyWorkflow, "run" | "fork" | "signal" | typeof CalleeKey>

/**
 * Creates the service that runs a workflow in memory. `getServices` returns the services for the handlers. A workflow
 * can call itself, so they include the service being created. That is why `getServices` is called lazily.
 */
export const makeInMemoryService = (workflow: AnyWorkflow, getServices: () => Context.Context<never>): Service => {
  let handlerServices: Context.Context<never> | undefined
  const provide = <A, E, R>(effect: Effect.Effect<A, E, R>) => {
    handlerServices ??= Context.omit(...callerServices)(getServices())
    return Effect.provideContext(effect, handlerServices)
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
 * Services that a run inherits from its caller instead of from the workflow's Layer: the span, scope, clock, and
 * logging and tracing settings.
 */
const callerServices = [Tracer.ParentSpan, Scope.Scope, Clock.Clock, ...Object.values(References).filter(Context.isKey)]
