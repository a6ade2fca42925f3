/**
 * Makes calls wait for a rate limiter's tokens, in the order of their arrival.
 *
 * Effect's own `onExceeded: "delay"` takes a call's tokens before the wait, and cannot give them back. Calls that time
 * out, or that `Durable.work` cuts off, would then delay all later ones, until no call starts in time. So calls wait
 * here without tokens, and one fiber takes the tokens when they are available.
 */
import { Clock, type Context, Duration, Effect, type Fiber, Latch } from "effect"
import { RateLimiter } from "effect/persistence"
import { isCloudflare } from "./isCloudflare.ts"

type Rate = Parameters<RateLimiter.RateLimiter["consume"]>[0]

type Turn = Effect.Effect<void, RateLimiter.RateLimiterError>

interface Waiter {
  readonly tokens: number
  readonly resume: (turn: Turn) => void
}

/** A timer may fire slightly early. That must not look as if somebody else had taken the tokens. */
const timerSlackMillis = 10

/** Bounds the tokens that can be wasted if many processes reserve some, and their calls then give up. */
const maxReservedWindows = 2

/** A queue exists only while calls wait in it, so each visitor can have a key. */
const queuesByLimiter = new WeakMap<RateLimiter.RateLimiter, Map<string, TokenQueue>>()

/** Even the first call queues. If each asked Redis by itself, a later one could take a token that has just come back. */
export const waitForTokens = (limiter: RateLimiter.RateLimiter, rate: Rate): Turn => {
  const { limit, tokens: needed = 1 } = rate
  const tokens = Math.min(needed, limit)
  const turn: Turn = Effect.withFiber((fiber) =>
    Effect.callback((resume) =>
      getQueue(limiter, rate, fiber.getRef(Clock.Clock)).add({ tokens, resume }, fiber.context)
    )
  )
  // More tokens than the limit are never available at once, so such a call borrows the rest from the calls after it.
  // If it saved them up instead, it would waste them by giving up, and an overloaded queue would start no call.
  return needed === tokens
    ? turn
    : Effect.tap(turn, () => limiter.consume({ ...rate, tokens: needed - tokens, onExceeded: "delay" }))
}

const getQueue = (limiter: RateLimiter.RateLimiter, rate: Rate, clock: Clock.Clock): TokenQueue => {
  const queues = queuesByLimiter.get(limiter) ?? new Map<string, TokenQueue>()
  queuesByLimiter.set(limiter, queues)
  const id = `${rate.algorithm ?? "fixed-window"} ${rate.limit} ${Duration.toMillis(rate.window)} ${rate.key}`
  const existing = queues.get(id)
  if (existing?.clock === clock) return existing
  const queue: TokenQueue = new TokenQueue(limiter, rate, clock, () => queues.get(id) === queue && queues.delete(id))
  if (!isCloudflare()) queues.set(id, queue)
  return queue
}

class TokenQueue {
  /** The clock that the queue sleeps on. A later test must not wait behind calls whose `TestClock` has stopped. */
  readonly clock: Clock.Clock
  private readonly limiter: RateLimiter.RateLimiter
  private readonly rate: Rate
  private readonly windowMillis: number
  private readonly onEmpty: () => void
  private readonly waiters = new Set<Waiter>()
  /** The call that the last request was made for. If it gives up, the next one may need fewer tokens and start sooner. */
  private first: Waiter | undefined
  private readonly firstGaveUp = Latch.makeUnsafe()
  private fiber: Fiber.Fiber<unknown, unknown> | undefined
  /** The tokens that were left after the last request. The next one takes them together, to save trips to Redis. */
  private remaining = 0
  /** When the limiter first said that this many tokens would be available. */
  private due: { readonly tokens: number; readonly at: number } | undefined

  constructor(limiter: RateLimiter.RateLimiter, rate: Rate, clock: Clock.Clock, onEmpty: () => void) {
    this.limiter = limiter
    this.rate = rate
    this.clock = clock
    this.windowMillis = Duration.toMillis(rate.window)
    this.onEmpty = onEmpty
  }

  /** Returns the Effect that removes the call if it gives up. */
  add(waiter: Waiter, context: Context.Context<never>): Effect.Effect<void> {
    this.waiters.add(waiter)
    if (this.fiber === undefined) Effect.runForkWith(context)(this.serveAll)
    return Effect.suspend(() => {
      this.remove(waiter)
      return waiter === this.first ? Effect.asVoid(this.firstGaveUp.open) : Effect.void
    })
  }

  private remove(waiter: Waiter): void {
    if (!this.waiters.delete(waiter) || this.waiters.size > 0) return
    const { fiber } = this
    this.fiber = undefined
    this.onEmpty()
    fiber?.interruptUnsafe()
  }

  /** The loop may need to stop before `runFork` returns, so it sets `this.fiber` itself. */
  private readonly serveAll = Effect.withFiber((fiber) => {
    this.fiber = fiber
    return Effect.forever(this.serve)
  })

  private readonly serve: Effect.Effect<void> = Effect.suspend(() => {
    const [first] = this.waiters
    this.first = first
    this.firstGaveUp.closeUnsafe()
    const single = first?.tokens ?? 0
    const batch = this.firstWithin(this.remaining).reduce((sum, { tokens }) => sum + tokens, 0)
    const tokens = Math.max(single, batch)
    const askedAt = this.clock.currentTimeMillisUnsafe()
    this.remaining = 0
    return this.limiter.consume({ ...this.rate, tokens, onExceeded: "fail" }).pipe(
      Effect.map(({ remaining }) => this.start(tokens, remaining)),
      Effect.catchReason("RateLimiterError", "RateLimitExceeded", ({ retryAfter }) =>
        tokens > single || this.firstGaveUp.isOpen()
          ? Effect.void
          : this.waitOrReserve(tokens, askedAt + Duration.toMillis(retryAfter))
      ),
      // Calls fail no faster than they would start. Otherwise a short outage of Redis would fail the whole queue.
      Effect.catchCause((cause) => {
        if (first !== undefined) this.end(first, Effect.failCause(cause))
        return Effect.sleep((single * this.windowMillis) / this.rate.limit)
      })
    )
  })

  /**
   * Processes that share a limit race for each free token. `at` counts from the request rather than from the answer,
   * because otherwise the process nearest to Redis would always win.
   *
   * A token bucket refills by each process's own clock, so the fastest clock would still win. A queue that has lost
   * therefore reserves one call's tokens, for whichever call is first when they are due. A fixed window needs no
   * reservation, and one would let the next window exceed the limit.
   */
  private waitOrReserve(tokens: number, at: number): Turn {
    const retryMillis = at - this.clock.currentTimeMillisUnsafe()
    if (this.due?.tokens !== tokens) this.due = { tokens, at }
    const hasLost = this.rate.algorithm === "token-bucket" && at > this.due.at + timerSlackMillis
    return hasLost && retryMillis <= maxReservedWindows * this.windowMillis
      ? Effect.map(RateLimiter.sleep(this.limiter, { ...this.rate, tokens }), () => this.start(tokens, 0))
      : Effect.asVoid(Effect.timeoutOption(this.firstGaveUp.await, Math.max(Math.ceil(retryMillis), 1)))
  }

  private firstWithin(tokens: number): Array<Waiter> {
    let left = tokens
    const fitting: Array<Waiter> = []
    for (const waiter of this.waiters) {
      left -= waiter.tokens
      if (left < 0) break
      fitting.push(waiter)
    }
    return fitting
  }

  private start(tokens: number, remaining: number): void {
    this.remaining = remaining
    this.due = undefined
    for (const waiter of this.firstWithin(tokens)) this.end(waiter, Effect.void)
  }

  private end(waiter: Waiter, turn: Turn): void {
    this.remove(waiter)
    waiter.resume(turn)
  }
}
