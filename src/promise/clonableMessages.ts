/**
 * A tagged error usually computes its `message` in a getter, which `structuredClone` and `postMessage` ignore. An error
 * that a pool of worker threads passes on would then arrive without a message.
 */
import { isError, readProperty } from "../core/base/formatErrorLine.ts"
import { tryOr } from "../core/base/tryOr.ts"

/**
 * Gives a tagged error and its causes their messages as own properties. Other errors are left alone, because their
 * fields may still change.
 */
export const withClonableMessage = (error: unknown): unknown => {
  const chain = new Set([error])
  for (const link of chain) {
    if (!isError(link) || chain.size > maxChainLength) break
    if (readProperty(link, "_tag") !== undefined) tryOr(() => copyMessage(link), undefined)
    chain.add(readProperty(link, "cause"))
  }
  return error
}

/** A `cause` getter can produce new errors forever. */
const maxChainLength = 20

const copyMessage = (error: Error): void => {
  if (Object.hasOwn(error, "message")) return
  Object.defineProperty(error, "message", { value: error.message, writable: true, configurable: true })
}

/** For a function that may reject before it starts a fiber, as `open` does for invalid options. */
export const withClonableRejection =
  <Args extends ReadonlyArray<unknown>, A>(call: (...args: Args) => Promise<A>) =>
  async (...args: Args): Promise<A> => {
    try {
      return await call(...args)
    } catch (error) {
      throw withClonableMessage(error)
    }
  }
