/** Calls of a program on open runs. Each is a fiber, which ends before the journal closes. */
import { Cause, type Context, Effect, Exit, Fiber, Pull, Scope, Stream } from "effect"
import { settle } from "./settle.ts"

export class Calls {
  private readonly workflow: string
  private readonly scope: Scope.Closeable

  /** The calls end with `scope`. */
  constructor(workflow: string, scope: Scope.Scope) {
    this.workflow = workflow
    this.scope = Scope.forkUnsafe(scope, "parallel")
    Effect.runSync(
      Scope.addFinalizer(
        scope,
        Effect.sync(() => (this.isClosed = true))
      )
    )
  }

  private isClosed = false

  /** Throws if the runs are closed. */
  checkOpen(): void {
    if (this.isClosed) throw this.closed()
  }

  async run<A, E>(
    effect: Effect.Effect<A, E>,
    context: Context.Context<never>,
    signal: AbortSignal | undefined
  ): Promise<A> {
    this.checkOpen()
    let exit: Exit.Exit<A, E> | undefined
    const start = (): Fiber.Fiber<A, E> => {
      const fiber = Fiber.runIn(Effect.runForkWith(context)(effect), this.scope)
      fiber.addObserver((ended) => (exit = ended))
      return fiber
    }
    try {
      return await settle(start, signal)
    } catch (error) {
      if (signal?.aborted || exit === undefined || Exit.isSuccess(exit) || !Cause.hasInterruptsOnly(exit.cause))
        throw error
      // Only `wait` ends with the interruption of something else: of its run.
      throw this.isClosed
        ? this.closed()
        : new Error(`The run of workflow '${this.workflow}' was cancelled, and has no outcome`)
    }
  }

  async *iterate<A, E>(
    stream: Stream.Stream<A, E>,
    context: Context.Context<never>,
    signal: AbortSignal | undefined
  ): AsyncIterable<A> {
    const scope = Scope.forkUnsafe(this.scope)
    try {
      const pull = await this.run(Scope.provide(Stream.toPull(stream), scope), context, signal)
      const next = Pull.catchDone(pull, () => Effect.undefined)
      for (let items = await this.run(next, context, signal); items; items = await this.run(next, context, signal))
        yield* items
    } finally {
      await Effect.runPromise(Scope.close(scope, Exit.void))
    }
  }

  private closed(): Error {
    return new Error(`The runs of workflow '${this.workflow}' are closed: call \`open\` again, or close them later`)
  }
}
