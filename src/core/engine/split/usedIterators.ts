/**
 * Rejects an iterator that an earlier attempt of the same step has read. It would continue where that attempt stopped, or
 * be closed already, so the retry would succeed without the remaining items.
 */
import { Predicate } from "effect"
import type { ItemsResult } from "../userCode/prepareFunction.ts"
import type { Visit } from "../visit/Visit.ts"

/** The step that last read each iterator. */
const stepsByIterator = new WeakMap<object, string>()

export const rejectUsedIterator = ({ node, runtime: run }: Visit, result: ItemsResult): ItemsResult => {
  const { items } = result
  if (Array.isArray(items) || !Predicate.hasProperty(items, "next") || !Predicate.isFunction(items.next)) return result
  const step = `${run.keys.origin}/${run.seq}`
  if (stepsByIterator.get(items) === step)
    throw new Error(
      `In state '${node.name}' of workflow '${run.workflow}', \`items\` has returned an iterator that an earlier attempt has already read: create the iterator inside \`items\``
    )
  stepsByIterator.set(items, step)
  return result
}
