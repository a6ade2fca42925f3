/** Declares a branch as an activity, from the same functions that a split would be given. */
import { type Context, type Handler, Workflow } from "./untyped.ts"

/** An activity cannot read the account from the store. */
export const activityAccount = "activity"

interface Declarations {
  readonly work: (context: Context) => unknown
  readonly result: unknown
  readonly policy: ((work: Handler) => Handler) | undefined
  readonly undo: ((context: Context) => unknown) | undefined
  readonly undoOptions: object
}

type Input = Pick<Context, "input" | "payload">

/** The cast is sound because the work and the undo of an activity use neither the store nor a transition. */
const toContext = (input: Input, context: Omit<Context, "input">) =>
  ({
    ...input,
    run: context.run,
    attempt: context.attempt,
    get result() {
      return context.result
    },
    get abortSignal() {
      return context.abortSignal
    }
  }) as Context

export const activityBranch = ({ policy, result, undo, undoOptions, work }: Declarations): unknown => {
  let activity = Workflow.activity((input: Input, context: Context) => work(toContext(input, context)), result)
  if (policy) activity = activity.policy(policy)
  if (undo)
    activity = activity.undo(
      (context: Omit<Context, "input"> & { readonly input: Input }) => undo(toContext(context.input, context)),
      undoOptions
    )
  return activity.with(({ input, payload }: Context): Input => ({ input, payload }))
}
