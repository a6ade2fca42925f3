/**
 * Creates the `run` of a context. Reading `run.key` throws, because in JavaScript `undefined` would send a request
 * without an idempotency key.
 */
import type { RunInfo } from "../../types/Context.ts"

/** This has a class of its own so that it stays a defect in an async function, where a `.catch` would hide it. */
export class RunKeyRemoved extends TypeError {}

class ContextRun implements RunInfo {
  readonly id: string
  readonly idempotencyKey: string

  constructor(id: string, idempotencyKey: string) {
    this.id = id
    this.idempotencyKey = idempotencyKey
  }

  // A getter for `key` would not do, because Effect's `Equal` and `Hash` read inherited getters. The proxy is consulted
  // only for a property that is missing, so it slows nothing down.
  static {
    const get = (target: object, name: PropertyKey, receiver: unknown): unknown => {
      if (name === "key") throw new RunKeyRemoved("`run.key` no longer exists: write `run.idempotencyKey`")
      return Reflect.get(target, name, receiver)
    }
    Object.setPrototypeOf(ContextRun.prototype, new Proxy({}, { get }))
    // Without a constructor of its own, `run` is printed and compared like a plain object.
    Reflect.deleteProperty(ContextRun.prototype, "constructor")
  }
}

export const makeRunInfo = (id: string, idempotencyKey: string): RunInfo => new ContextRun(id, idempotencyKey)

/** Creates the `run` of a compensation, which also has the key of the work that it undoes. */
export const makeUndoRunInfo = (id: string, idempotencyKey: string, workKey: string) =>
  Object.assign(makeRunInfo(id, idempotencyKey), { workKey })
