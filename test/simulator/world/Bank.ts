/** A bank that honours idempotency keys. Its ledger is what the oracle judges. */
import { Effect, Schema } from "effect"
import type { Fault } from "../life/Life.ts"
import { framesOf } from "../program/businessIds.ts"
import type { Process, World } from "./World.ts"

export class Down extends Schema.TaggedError<Down>()("Down", {}) {}

export interface Request {
  /** Business id, which the engine never sees. */
  readonly id: string
  readonly key: string
  readonly account: string
  readonly by: Process
  /** Compensation that the code of the sender has for this payment. */
  readonly undo?: "finished" | "unfinished" | undefined
}

export interface Payment extends Request {
  readonly receipt: string
  readonly at: number
  /** Processes that have got the answer. */
  readonly answers: Array<{ readonly by: Process; readonly at: number }>
  /** Key of the refund. */
  refundedBy?: string
}

export interface Refund {
  /** Start of the business id of the payment that the compensation means. */
  readonly of: string
  /** Key or receipt of the payment. */
  readonly payment: string
  readonly key: string
  /** Whether it is the compensation of a completed step. That of unfinished work has to expect a payment that is refunded already. */
  readonly isSure: boolean
}

/** Number of payments beyond which a life pays without end. */
const mostPayments = 3000

export class Bank {
  readonly payments: Array<Payment> = []
  /** Ids of the requests that the bank has failed. */
  readonly refused = new Set<string>()
  onPayment: (payment: Payment) => void = () => {}
  private readonly world: World
  private readonly failures = new Map<Fault, number>()
  /** Keys that were refunded before any payment had them. */
  private readonly cancelled = new Set<string>()
  /** Keys of work for which the compensation of a target was called. */
  readonly called = new Set<string>()
  /** Payments that `unfinished` has refunded after that compensation had failed. It may still come, under one key. */
  private readonly overtaken = new Set<Payment>()

  constructor(world: World) {
    this.world = world
  }

  inForce(id: string): ReadonlyArray<Payment> {
    return this.payments.filter((payment) => payment.id === id && payment.refundedBy === undefined)
  }

  find(keyOrReceipt: string): Payment | undefined {
    return this.payments.find(({ key, receipt }) => key === keyOrReceipt || receipt === keyOrReceipt)
  }

  /** Pays once for each key, and returns the receipt. */
  pay(request: Request): Effect.Effect<string, Down> {
    const { by, id, key } = request
    const book = () => {
      const known = this.find(key)
      // No engine can stop a request of a process that has lost its runs. A service refuses one that comes after its cancellation.
      if (known === undefined) return by.isOut && this.cancelled.has(key) ? undefined : this.book(request)
      this.world.log(`pay ${id} with the known key ${key}`)
      if (known.id !== id) this.world.violate("one key for two payments", `${id} and ${known.id}`)
      return known
    }
    const served = Effect.tapError(this.serve(id, "pay", by, book), () => Effect.sync(() => this.refused.add(id)))
    return Effect.flatMap(served, (payment) =>
      payment === undefined ? Effect.fail(new Down()) : Effect.succeed(this.answer(payment, by))
    )
  }

  /** Succeeds also if there is no such payment. */
  refund(refund: Refund, by?: Process): Effect.Effect<void, Down> {
    return Effect.suspend(() =>
      this.serve(this.find(refund.payment)?.id ?? refund.of, "refund", by, () => this.reverse(refund))
    )
  }

  /** Takes the time of a request, and fails as a request would, without any effect. */
  hesitate(id: string, kind: "pay" | "refund"): Effect.Effect<void, Down> {
    return Effect.suspend(() => {
      const fault = this.faultOf(id, kind)
      const isSlow = fault?.how === "slow" || fault?.how === "late"
      return Effect.andThen(
        Effect.sleep(isSlow ? 12_000 : 100),
        fault && !isSlow ? Effect.suspend(() => this.fail(`the attempt to ${kind} ${id} fails`)) : Effect.void
      )
    })
  }

  /** Enters a payment into the ledger, whatever its key. */
  book(request: Request, at = this.world.now): Payment {
    const payment = { ...request, receipt: `r${this.payments.length}`, at, answers: [] }
    this.world.log(`pay ${request.id} with the key ${request.key}`)
    if (this.payments.push(payment) > mostPayments) this.world.violate("pays without end", request.id)
    this.onPayment(payment)
    return payment
  }

  answer(payment: Payment, by: Process): string {
    payment.answers.push({ by, at: this.world.now })
    this.moment("answer", payment.id, by)
    return payment.receipt
  }

  reverse({ isSure, key, of, payment: name }: Refund): void {
    const payment = this.find(name)
    this.world.log(`refund ${payment?.id ?? "nothing"} by ${name} with the key ${key}`)
    if (payment === undefined) return void this.cancelled.add(name)
    if (!payment.id.startsWith(of)) this.world.violate("refund of another payment", `${payment.id} in place of ${of}`)
    const isOvertaken = isSure && this.overtaken.delete(payment)
    if (isOvertaken) payment.refundedBy = key
    if (isSure && (payment.refundedBy ?? key) !== key) this.world.violate("refunded twice", payment.id)
    if (!isSure && payment.refundedBy === undefined && this.called.has(payment.key)) this.overtaken.add(payment)
    payment.refundedBy ??= key
  }

  /** A moment of a child is also one of the step that has called it. */
  moment(moment: "pay" | "answer" | "refund", id: string, by?: Process): void {
    for (const { step } of framesOf(id)) this.world.onMoment(moment, step, by)
  }

  /** A request takes 200 ms or a little more, so that branches end one after the other. */
  private serve<A>(id: string, kind: "pay" | "refund", by: Process | undefined, act: () => A): Effect.Effect<A, Down> {
    return Effect.gen({ self: this }, function* () {
      const fault = this.faultOf(id, kind)
      yield* Effect.sleep(fault?.how === "late" ? 12_000 : 100)
      if (fault !== undefined && fault.how === undefined) return yield* this.fail(`the bank refuses to ${kind} ${id}`)
      const answer = act()
      this.moment(kind, id, by)
      yield* Effect.sleep(fault?.how === "slow" ? 12_000 : 100 + 30 * numberOf(id))
      return fault?.how === "after" ? yield* this.fail(`the answer for ${id} is lost`) : answer
    })
  }

  private fail(text: string): Effect.Effect<never, Down> {
    this.world.log(text)
    return Effect.fail(new Down())
  }

  /** A fault of a step that calls a workflow hits the payments of that workflow. */
  private faultOf(id: string, kind: "pay" | "refund"): Fault | undefined {
    const { isMended, life } = this.world
    const frames = framesOf(id)
    const fault = life.faults?.find(
      (fault) =>
        !isMended &&
        (fault.refund ? "refund" : "pay") === kind &&
        (this.failures.get(fault) ?? 0) < (fault.times ?? 1) &&
        frames.some(({ part, step }) => step === fault.step && isHit(fault, part))
    )
    // A timeout may cut such a request off. Without a line, a run that retries it would seem to be at rest.
    if (fault?.how === "late" || fault?.how === "slow") this.world.log(`the bank is slow to ${kind} ${id}`)
    if (fault) this.failures.set(fault, (this.failures.get(fault) ?? 0) + 1)
    return fault
  }
}

const isHit = (fault: Fault, part: string): boolean =>
  fault.by ? part.startsWith(fault.by) : /^x|^ok/.test(part) || Number(part) === (fault.part ?? 0)

const numberOf = (id: string): number => Number(framesOf(id).at(-1)?.part) || 0
