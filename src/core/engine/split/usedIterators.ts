/**
 * Rejects an iterator that an earlier attempt of the same step has read. It would continue where that attempt stopped, or
 * be closed already, so the retry would succeed without the remaining items.
 *
 * That is only certain for generators and the language's own iterators. An iterator with a hand-written `next` may be a
 * queue that redelivers a failed message, so it can be read again.
 */
import { Predicate } from "effect"
import type { ItemsResult } from "../userCode/prepareFunction.ts"
import type { Visit } from "../visit/Visit.ts"

/** The step that last read each iterator. */
const stepsByIterator = new WeakMap<object, string>()

/** Matches "AsyncGenerator" and "Set Iterator", but not "Iterator", which any subclass of `Iterator` inherits. */
const builtInTag = /Generator$| Iterator$|^Iterator Helper$/

const isBuiltInIterator = (items: unknown): items is object =>
  Predicate.hasProperty(items, Symbol.toStringTag) &&
  builtInTag.test(String(items[Symbol.toStringTag])) &&
  !Object.hasOwn(items, "next")

export const rejectUsedIterator = ({ node, runtime: run }: Visit, result: ItemsResult): ItemsResult => {
  const { items } = result
  if (!isBuiltInIterator(items)) return result
  const step = `${run.keys.origin}/${run.seq}`
  if (stepsByIterator.get(items) === step)
    throw new Error(
      `In state '${node.name}' of workflow '${run.workflow}', \`items\` has returned an iterator that an earlier attempt has already read: create the iterator inside \`items\``
    )
  stepsByIterator.set(items, step)
  return result
}
