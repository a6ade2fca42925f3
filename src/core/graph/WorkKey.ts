/**
 * `Workflow.call` and `Workflow.signal` return a placeholder function. This property of that function says which child
 * to call, or which signal to wait for.
 */
export const WorkKey: unique symbol = Symbol.for("sluice/Calls")

/** The property in which the result of `Durable.once` keeps the user's function, which may be such a placeholder. */
export const WrappedKey: unique symbol = Symbol.for("sluice/Wrapped")

/** The undo of an activity has the activity's `.with` function under this key. */
export const ComputeInputKey = "~sluice/ComputeInput"
