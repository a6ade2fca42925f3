/** Notices `await order.run(input)`, which compiles and does nothing. */
import { Effect, Effectable, type Fiber } from "effect"

type Begin<A, E, R> = (fiber: Fiber.Fiber<unknown, unknown>) => Effect.Effect<A, E, R>

interface Watched extends Effect.Effect<unknown, unknown, unknown> {
  workflow: string
  begin: Begin<unknown, unknown, unknown>
  hasRun: boolean
  /** Timer of the warning, from the first `await` until the Effect runs. */
  timer: ReturnType<typeof setTimeout> | undefined
}

/** Workflows for which the warning was logged. */
const warned = new Set<string>()

const warnLater = (watched: Watched): void => {
  const { hasRun, timer, workflow } = watched
  if (hasRun || timer !== undefined || warned.has(workflow)) return
  const where = new Error("The Effect was awaited here")
  watched.timer = setTimeout(() => {
    if (warned.has(workflow)) return
    warned.add(workflow)
    const message = `An Effect of workflow '${workflow}' was awaited, and has not run for a second. \`await\` does not run an Effect: write \`await toPromise(...)\`, from "sluice/promise"`
    Effect.runFork(Effect.logWarning(message, where.stack))
  }, 1000)
}

const prototype: object = /* @__PURE__ */ Object.create(
  /* @__PURE__ */ Effectable.Prototype<Watched>({
    label: "WorkflowCall",
    evaluate(fiber) {
      this.hasRun = true
      if (this.timer !== undefined) clearTimeout(this.timer)
      return this.begin(fiber)
    }
  }),
  {
    // biome-ignore lint/suspicious/noThenProperty: it has no value, so the Effect is not a thenable.
    then: {
      get(this: Watched): undefined {
        warnLater(this)
        return undefined
      }
    }
  }
)

/**
 * `Effect.withFiber`, with a warning if the Effect is awaited and then not run. `await` reads `then`. So does the `return` of an async
 * function, whose caller may run the Effect: therefore the warning waits, and nothing is refused.
 */
export const warnIfAwaited = <A, E, R>(workflow: string, begin: Begin<A, E, R>): Effect.Effect<A, E, R> => {
  const watched: Watched = Object.create(prototype)
  watched.workflow = workflow
  watched.begin = begin
  watched.hasRun = false
  watched.timer = undefined
  // The Effect ends as that of `begin` does.
  return watched as Effect.Effect<unknown, unknown, unknown> as Effect.Effect<A, E, R>
}
