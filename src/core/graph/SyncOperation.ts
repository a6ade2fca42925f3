/**
 * The result of a store method or of `emit`: a synchronous Effect that is also a thenable, so that both `yield*` and
 * `await` can run it.
 */
import { Cause, Effectable, Exit, Function } from "effect"

type AnyExit = Exit.Exit<unknown, unknown>

/**
 * The call of a user's function that created a store or `emit` operation. We track it only until we know whether the
 * function returns an Effect or a Promise.
 */
export interface OperationOwner {
  /** Called just before an awaited operation runs, to report that the user's function is async. */
  markAsync(): void
}

export class SyncOperation extends Effectable.Class<unknown, unknown> {
  /** Performs the operation. Throws if user code, such as an `update` callback, throws. */
  execute: () => AnyExit
  owner: OperationOwner | undefined = undefined
  /** Whether the operation has been yielded or awaited. */
  isUsed = false

  constructor(execute: () => AnyExit) {
    super()
    this.execute = execute
  }

  asEffect(): AnyExit {
    this.isUsed = true
    return this.execute()
  }

  /** Executes the operation now and caches the result, so that yielding or awaiting it later does not run it again. */
  settle(): AnyExit {
    const exit = this.tryExecute()
    // Don't write `() => exit` here. V8 would treat that closure as long-lived, and keep `exit` in memory until a full
    // garbage collection.
    this.execute = Function.constant(exit)
    return exit
  }

  private tryExecute(): AnyExit {
    try {
      return this.execute()
    } catch (defect) {
      return Exit.die(defect)
    }
  }

  // biome-ignore lint/suspicious/noThenProperty: async functions await operations
  then(onValue?: (value: unknown) => unknown, onError?: (error: unknown) => unknown): Promise<unknown> {
    this.owner?.markAsync()
    this.isUsed = true
    const exit = this.tryExecute()
    return (Exit.isSuccess(exit) ? Promise.resolve(exit.value) : Promise.reject(Cause.squash(exit.cause))).then(
      onValue,
      onError
    )
  }
}

/** Returns `never` so that the result fits any store method or `emit`, whose signatures supply the real type. */
export const makeOperation = (execute: () => AnyExit): never => new SyncOperation(execute) as never
