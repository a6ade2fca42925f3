/** Operation of a store, or an emitted event: an Effect that needs no service and never waits, and that `await` can run, too. */
import { Cause, Effectable, Exit, Function } from "effect"

type AnyExit = Exit.Exit<unknown, unknown>

/** Call of a function that has made an operation before its result was known. */
export interface Maker {
  /** Called before `then` runs the operation. */
  awaits(): void
}

export class Operation extends Effectable.Class<unknown, unknown> {
  /** Executes the operation. It throws what a function of the user has thrown. */
  execute: () => AnyExit
  maker: Maker | undefined = undefined
  /** Whether a fiber or `then` has asked for the result. */
  isUsed = false

  constructor(execute: () => AnyExit) {
    super()
    this.execute = execute
  }

  asEffect(): AnyExit {
    this.isUsed = true
    return this.execute()
  }

  /** Executes the operation now. Whatever asks for its result later receives this one. */
  settle(): AnyExit {
    const exit = this.attempt()
    // V8 takes a function that is assigned as a literal for long-lived, and would keep its result until a full collection.
    this.execute = Function.constant(exit)
    return exit
  }

  private attempt(): AnyExit {
    try {
      return this.execute()
    } catch (defect) {
      return Exit.die(defect)
    }
  }

  // biome-ignore lint/suspicious/noThenProperty: async functions await operations
  then(onValue?: (value: unknown) => unknown, onError?: (error: unknown) => unknown): Promise<unknown> {
    this.maker?.awaits()
    this.isUsed = true
    const exit = this.attempt()
    return (Exit.isSuccess(exit) ? Promise.resolve(exit.value) : Promise.reject(Cause.squash(exit.cause))).then(
      onValue,
      onError
    )
  }
}

/** Makes an operation. The types of the store and of `emit` describe each one. */
export const operation = (execute: () => AnyExit): never => new Operation(execute) as never
