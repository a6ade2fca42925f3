/** Turns the context of an `.undo` into that of a `.compensate`. */
import type { UndoRunInfo } from "../../types/Context.ts"
import type { Undo } from "../model/frame.ts"
import type { Transition } from "../model/work.ts"

/** Moves properties without reading them, because a value that the journal could not restore is a getter that throws. */
export const toCompensateContext = (context: object, { kind }: Undo): object => {
  // The cast is safe because every context has these properties, and the result of a `target` step is a transition.
  const { run } = context as { readonly run: UndoRunInfo }
  const result = Object.getOwnPropertyDescriptor(context, "result")!
  Reflect.deleteProperty(context, "result")
  if (kind === "unfinished") Object.assign(context, { workKey: run.workKey })
  if (kind !== "target") return Object.defineProperty(context, "value", result)
  const transition: Transition = result.value
  return Object.defineProperty(context, "payload", Object.getOwnPropertyDescriptor(transition, "payload")!)
}
