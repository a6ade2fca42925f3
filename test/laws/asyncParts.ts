/**
 * The Promise-based counterpart of parts.ts: building blocks for handlers that use the store and the external service
 * without Effects.
 */
import { Cause, Effect, Exit } from "effect"
import type { Workflow } from "sluice"
import type { BranchContext } from "sluice/types"
import type { Order } from "./definitions.ts"
import type { Down, World } from "./World.ts"

type Context = Pick<BranchContext<Order, "Pay">, "abortSignal" | "run" | "store">
type HandlerContext = Pick<Workflow.Context<Order, "Pay">, "abortSignal" | "run" | "store">
type SignalContext<S extends "Card" | "Deposit" | "Tip"> = Workflow.SignalContext<Order, "Pay", S>
type UndoContext = Pick<Context, "abortSignal"> & { readonly run: Record<"idempotencyKey" | "workKey", string> }

/** Whether the external service's client rejects immediately when `abortSignal` is aborted, or carries on. */
export type Abort = "obeyed" | "ignored"

interface Setting {
  readonly abort: Abort | undefined
  /** Aborted when the process dies. */
  readonly death: AbortSignal
  /** Whether the process can lose its run while staying alive. */
  readonly losesRun: boolean
  readonly works: boolean | undefined
  readonly chargesAt: number
  readonly secondsFor: (id: string) => number
}

export const makeAsyncParts = (world: World, { abort, chargesAt, death, losesRun, secondsFor, works }: Setting) => {
  const { time } = world

  /**
   * Runs an Effect outside the workflow run. In a dead process it resolves without doing anything, so the handler
   * carries on and the test can verify that its result never reaches the journal.
   */
  const outside = (effect: Effect.Effect<void, Down>, signal: AbortSignal | undefined) =>
    new Promise<void>((resolve, reject) => {
      if (death.aborted) return resolve()
      signal?.throwIfAborted()
      const goOn = () => resolve()
      death.addEventListener("abort", goOn)
      const fiber = time.fork(effect, () => !death.aborted)
      fiber.addObserver((exit) => {
        death.removeEventListener("abort", goOn)
        if (Exit.isSuccess(exit)) resolve()
        else reject(Cause.squash(exit.cause))
      })
      if (signal?.aborted) fiber.interruptUnsafe()
      else signal?.addEventListener("abort", () => fiber.interruptUnsafe())
    })
  const signalOf = (context: Pick<Context, "abortSignal">, how = abort) =>
    how === "obeyed" ? context.abortSignal : undefined

  const recorded = async <A>(end: (hasReturned: boolean) => void, body: () => Promise<A>) => {
    let hasReturned = false
    try {
      const result = await body()
      hasReturned = true
      return result
    } finally {
      if (!death.aborted) end(hasReturned)
    }
  }

  const charge = (context: Context, piece = "order", how = abort) =>
    outside(world.ask("charge", piece, context.run.idempotencyKey, 2), signalOf(context, how))
  const refund = async (context: UndoContext) => {
    await outside(world.ask("refund", context.run.workKey, context.run.idempotencyKey, 1), signalOf(context))
  }

  /** Runs a state's own work. `body` calls `book` at the point where it wants to change the store. */
  const work = <A>({ store }: Context, body: (book: () => void) => Promise<A>) => {
    const entry = `work ${world.work.push(time.now)}`
    return recorded(world.begin(entry), () =>
      body(() => void (works && store.update("booked", (booked) => [...booked, entry])))
    )
  }

  // A Promise cannot be interrupted, and the new owner of a lost run does not wait for it. So after a failover, an
  // aborted handler may overlap the next one. The other laws still check its idempotency key, and that its changes stay
  // out of the store.
  const take = <A>({ abortSignal, store }: HandlerContext, id: string, request: () => Promise<void>, result: () => A) =>
    recorded(world.beginCall(id, losesRun ? abortSignal : undefined), async () => {
      const booked = await (id === "first" ? store.get("booked") : store.update("booked", (all) => [...all, id]))
      if (id === "first") await store.set("booked", [...booked, id])
      world.peek(id, booked)
      await request()
      return result()
    })
  const notice = <A>(context: HandlerContext & { readonly signal: string }, result: () => A) => {
    const { run, signal: id } = context
    const request = world.ask("notice", id, run.idempotencyKey, secondsFor(id))
    return take(context, id, () => outside(request, signalOf(context)), result)
  }
  const plain = async (context: SignalContext<"Deposit">) => notice(context, () => context.stay())
  const request = async (context: SignalContext<"Tip">) => notice(context, () => context.stay(context.signal))

  return {
    ...{ charge, refund, work },
    own: { Deposit: plain, Tip: request },
    others: { Note: plain, Question: request },
    card: async (context: SignalContext<"Card">) =>
      context.signal === "expired card"
        ? notice(context, () => context.stay())
        : take(
            context,
            context.signal,
            () => charge(context, context.signal),
            () => context.to.Ship()
          ),
    expire: async (context: HandlerContext & Pick<Workflow.Context<Order, "Pay">, "to">) =>
      take(
        context,
        "deadline",
        async () => {},
        () => context.to.Expired()
      ),
    due: (context: Context, later = 0, how = abort) =>
      outside(Effect.andThen(time.sleepUntil(chargesAt), Effect.sleep(later * 1000)), signalOf(context, how)),
    /** Endless work must honour `abortSignal`, or the run would wait for it forever. */
    untilAborted: ({ abortSignal }: Context) => outside(Effect.never, abortSignal)
  }
}
