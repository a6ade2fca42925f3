/** The building blocks from which places.ts assembles the handlers under test. */
import { Effect } from "effect"
import type { Workflow } from "sluice"
import type { BranchContext } from "sluice/types"
import { type Abort, makeAsyncParts } from "./asyncParts.ts"
import type { Cell } from "./cells.ts"
import { beginningOf, type Circumstance, circumstances } from "./circumstances.ts"
import type { Callee, Order } from "./definitions.ts"
import { disturbances } from "./disturbances.ts"
import { formOf, patientRetry } from "./forms.ts"
import type { Down, World } from "./World.ts"

type Context = Pick<BranchContext<Order, "Pay">, "run" | "store">
type HandlerContext = Pick<Workflow.Context<Order, "Pay">, "run" | "store">
type TransitionContext = HandlerContext & Pick<Workflow.Context<Order, "Pay">, "to">
type SignalContext<S extends "Card" | "Deposit" | "Tip"> = Workflow.SignalContext<Order, "Pay", S>

interface Options {
  readonly callsChild: boolean | undefined
  /** How long it takes to handle each signal of a backlog, in seconds. */
  readonly perSignal: number
  readonly abort: Abort | undefined
  readonly death: AbortSignal
}

export const makeParts = (
  world: World,
  scenario: Cell,
  Order: Order,
  Callee: Callee,
  { abort, callsChild = false, death, perSignal }: Options
) => {
  const circumstance: Circumstance = circumstances[scenario.circumstance]
  const { signals, works } = circumstance
  const { time } = world

  const withEntry = (entry: string) => (booked: ReadonlyArray<string>) => [...booked, entry]
  const book = ({ store }: HandlerContext, entry: string) => store.update("booked", withEntry(entry))
  const readAndBook = ({ store }: Context, entry: string) =>
    Effect.tap(store.get("booked"), (booked) => store.set("booked", [...booked, entry]))
  const charge = ({ run }: Pick<Context, "run">, piece = "order") => world.ask("charge", piece, run.idempotencyKey, 2)
  /** A request of a join or a catch, which no `.undo` can follow. */
  const confirm = ({ run }: Pick<Context, "run">) => world.ask("notice", "confirmation", run.idempotencyKey, 2)
  const refund = ({ run }: { readonly run: { readonly idempotencyKey: string; readonly workKey: string } }) =>
    world.ask("refund", run.workKey, run.idempotencyKey, 1)
  const isPatient = "isPatient" in disturbances[scenario.disturbance]

  /**
   * Runs a state's own work. It changes the store first, so that the change stays uncommitted for as long as possible.
   */
  const work = <A, E>(context: Context, effect: Effect.Effect<A, E>) =>
    Effect.suspend(() => {
      const entry = `work ${world.work.push(time.now)}`
      return world.during(
        entry,
        works ? Effect.andThen(context.store.update("booked", withEntry(entry)), effect) : effect
      )
    })

  /** The body of a signal or timer handler. It changes the store first, so that a failure has a change to discard. */
  const take = <A>(context: HandlerContext, id: string, request: Effect.Effect<void, Down>, result: () => A) => {
    // The store can replay an `update` on a newer value, but not a `get` followed by a `set`, so test both.
    const peek = Effect.map((id === "first" ? readAndBook : book)(context, id), (booked) => world.peek(id, booked))
    return world.call(id, peek.pipe(Effect.andThen(request), Effect.map(result)))
  }
  const secondsFor = (id: string) => (id.startsWith("backlog") ? perSignal : 1)
  const notice = <A>(context: HandlerContext & { readonly signal: string }, result: () => A) => {
    const { run, signal: id } = context
    const request = world.ask("notice", id, run.idempotencyKey, secondsFor(id))
    return take(context, id, request, result)
  }
  const pay = (context: TransitionContext, id: string) =>
    take(context, id, charge(context, id), () => context.to.Ship())
  const plain = (context: SignalContext<"Deposit">) => notice(context, () => context.stay())
  const request = (context: SignalContext<"Tip">) => notice(context, () => context.stay(context.signal))

  const isSent = (signal: string) => signals.some((sending) => sending.signal === signal)
  const chargesAt = beginningOf(circumstance) + 20
  const losesRun = scenario.disturbance === "failover"
  const promised = makeAsyncParts(world, { abort, chargesAt, death, losesRun, secondsFor, works })

  return {
    ...{ Order, Callee, world, charge, confirm, work, pay, refund, isSent },
    ...formOf(scenario, callsChild),
    promised,
    /** The retry options for a branch. */
    again: isPatient ? patientRetry : { times: 0 },
    /**
     * Signal handlers: `own` for the signals that a wait handles itself, and `others` for the signals that always go to
     * `.on`.
     */
    own: { Deposit: plain, Tip: request },
    others: { Note: plain, Question: request },
    card: (context: SignalContext<"Card">) =>
      context.signal === "expired card" ? notice(context, () => context.stay()) : pay(context, context.signal),
    expire: (context: TransitionContext) => take(context, "deadline", Effect.void, () => context.to.Expired()),
    isDue: () => time.now >= chargesAt,
    /** Waits until it is time to charge, plus `later` seconds. */
    due: (later = 0) => Effect.andThen(time.sleepUntil(chargesAt), Effect.sleep(later * 1000))
  }
}

export type Parts = ReturnType<typeof makeParts>
