/** The application code of one release in one process. Provides the helpers that all generated handlers share. */
import { Effect, Exit, Fiber } from "effect"
import type { Step } from "../life/Life.ts"
import { judgePrices } from "../oracle/conversions.ts"
import type { Overtaking } from "../oracle/Overtaking.ts"
import type { Pauses } from "../oracle/Pauses.ts"
import { Slots } from "../oracle/Slots.ts"
import type { Stops } from "../oracle/Stops.ts"
import type { Timeouts } from "../oracle/Timeouts.ts"
import type { Unloading } from "../oracle/Unloading.ts"
import type { Bank, Request } from "../world/Bank.ts"
import type { Books } from "../world/Books.ts"
import type { StoredRuns } from "../world/StoredRuns.ts"
import type { Process, World } from "../world/World.ts"
import { visitOf } from "./businessIds.ts"
import type { Diary } from "./Diary.ts"
import { begins, describeResult, say } from "./events.ts"
import type { Release } from "./releases.ts"
import type { Table } from "./Table.ts"
import type { Context, Durable, WorkResult } from "./untyped.ts"

/** The parts of the simulation that outlive any one process. */
export interface Business {
  readonly world: World
  readonly bank: Bank
  readonly books: Books
  readonly table: Table
  readonly diary: Diary
  readonly runs: StoredRuns
  readonly stops: Stops
  readonly pauses: Pauses
  readonly overtaking: Overtaking
  readonly unloading: Unloading
  readonly timeouts: Timeouts
  /** The functions that start, signal and read runs. */
  readonly api: typeof Durable
}

/** A request to an external service, or a store operation. */
type Operation = { readonly request: Effect.Effect<unknown, unknown> } | Effect.Effect<unknown>

/** A handler's body, written as a generator so that it can run either as an Effect or as an async function. */
export type Body = (context: Context) => Generator<Operation, unknown, string>

export const retries = { short: { times: 2, delay: 300 }, long: { times: 2, delay: 7000 } }

const graces = { none: 0, infinite: Number.POSITIVE_INFINITY }

export const undoOptionsOf = ({ undoGrace, undoRetry }: Step): object => ({
  ...(undoGrace && { grace: graces[undoGrace] }),
  ...(undoRetry && { retry: retries[undoRetry] })
})

/** Whether the step's work goes on for a while after an interruption, so that its requests need not be abortable. */
export const hasGrace = ({ undo, undoGrace }: Step): boolean => undo === true && undoGrace !== "none"

export const visitIn = ({ payload }: Context, step: Step): string => visitOf(payload.path, step.id, payload.looped)

const emitting = (body: Body): Body =>
  function* (context) {
    if (context.emit?.Said === undefined) return yield* body(context)
    yield say(context, begins)
    const result = yield* body(context)
    yield say(context, describeResult(context, result))
    return result
  }

export const asEffect = Effect.fnUntraced(function* <A>(code: Generator<Operation, A, string>) {
  let at = code.next()
  while (!at.done) at = code.next(String(yield* "request" in at.value ? at.value.request : at.value))
  return at.value
})

export class Program {
  readonly business: Business
  readonly release: Release
  readonly process: Process
  private readonly slots: Slots

  constructor(business: Business, release: Release, process: Process) {
    this.business = business
    this.release = release
    this.process = process
    this.slots = new Slots(business.world)
  }

  /**
   * Turns a body into a handler: an async function if the step is `async`, and otherwise a function that returns an
   * Effect.
   */
  function(step: Pick<Step, "async">, rawBody: Body): (context: Context) => unknown {
    const { async } = step
    const body = emitting(rawBody)
    const occupySlot = (context: Context) => this.slots.enter(context, () => this.counts(step, context))
    if (async === undefined)
      return (context) =>
        Effect.suspend(() => {
          const release = occupySlot(context)
          return Effect.ensuring(asEffect(body(context)), Effect.sync(release))
        })
    return async (context) => {
      using _ = { [Symbol.dispose]: occupySlot(context) }
      const code = body(context)
      const signal = async === "aborts" ? context.abortSignal : undefined
      let at = code.next()
      while (!at.done)
        at = code.next(String(await ("request" in at.value ? this.promise(at.value.request, signal) : at.value)))
      return at.value
    }
  }

  /**
   * Whether the engine can still use the handler's result: its process is alive and owns the run, and the call was not
   * aborted.
   */
  counts(step: Pick<Step, "async">, context: Context): boolean {
    return this.process.isAlive && !this.process.isOut && !(step.async && context.abortSignal.aborted)
  }

  /** Records that a handler has started, and returns the id of this execution of the step. */
  begin(step: Step, context: Context): string {
    const { diary, world } = this.business
    const visit = visitIn(context, step)
    if (!this.counts(step, context)) return visit
    judgePrices(world, this.release, context)
    // A `Durable.once` step is already under way while it waits for a database connection.
    if (step.kind !== "once") this.business.stops.judgeStart(context.run.id, visit, this.process)
    if (step.kind !== "once" && !step.child) this.business.pauses.judgeRequest(context.run.id, visit, this.process)
    diary.begin({ runId: context.run.id, visit, path: context.payload.path, at: world.now })
    if (step.sharedRate) diary.turns.push({ at: world.now, by: this.process })
    world.step = step.id
    world.onMoment("begin", step.id, this.process)
    return visit
  }

  /** Returns the argument of a `.timeout`. */
  limit(kind: Step["timeout"], millis: number): unknown {
    return kind === "date" ? () => new Date(this.business.world.now + millis) : millis
  }

  /** Shows the oracle a failure that the engine has passed to a catch or a join. */
  reportFailure(context: Context, error: unknown): void {
    if (!this.counts({}, context)) return
    this.business.world.log(`${context.run.id} handles ${error}`)
    this.business.timeouts.judgeFailure(context.run.id, String(error))
  }

  pay(request: Omit<Request, "by">): Operation {
    return { request: this.business.bank.pay({ ...request, by: this.process }) }
  }

  /** Makes the step's payment. With a grace period, the request takes effect even if the handler is interrupted. */
  charge(step: Step, request: Omit<Request, "by" | "undo">): Operation {
    const { bank, overtaking, world } = this.business
    const paying = bank.pay({ ...request, undo: step.undo, by: this.process })
    if (!hasGrace(step)) return { request: paying }
    const answer = Effect.suspend(() => Fiber.join(world.fork(paying, this.process)))
    return { request: overtaking.watch(request.key, this.process, answer) }
  }

  /**
   * Creates an undo. `of` returns the prefix that the refunded payment's business id must have. `receiptIn` finds the
   * receipt in a result, which must be that of the work being undone.
   */
  refund(step: Step, of: (context: Context) => string, receiptIn: (result: WorkResult) => string | undefined) {
    const { business, process } = this
    return this.function(step, function* (context) {
      const { idempotencyKey, workKey } = context.run
      const receipt = step.receipt && context.result && receiptIn(context.result)
      if (receipt !== undefined && business.bank.find(receipt)?.key !== workKey)
        business.world.violate("an undo gets the result of other work", `${receipt} for ${workKey}`)
      const refund = { of: of(context), payment: receipt ?? workKey, key: idempotencyKey, isSure: true }
      business.overtaking.judgeRefund(workKey, process)
      yield { request: business.bank.refund(refund, process) }
    })
  }

  private promise(request: Effect.Effect<unknown, unknown>, signal: AbortSignal | undefined): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const fiber = this.business.world.fork(request, this.process)
      signal?.addEventListener("abort", () => fiber.interruptUnsafe())
      fiber.addObserver((exit) => (Exit.isSuccess(exit) ? resolve(exit.value) : reject(new Error("The bank is down"))))
    })
  }
}
