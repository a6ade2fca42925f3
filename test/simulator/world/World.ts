/** What all parts of one life share: the clock, the trace, and the violations. */
import { Effect, type Fiber, Latch, Logger, Random } from "effect"
import { Simulation } from "../../laws/Simulation.ts"
import type { Life, Moment } from "../life/Life.ts"

export interface Violation {
  readonly law: string
  readonly detail: string
}

/** A worker or a client. */
export class Process {
  /** A dead process does nothing more: not even a finalizer runs. */
  isAlive = true
  /** Whether it cannot reach the journal. It still reaches the bank. */
  isCutOff = false
  /** Whether it has left the owners, or its lease is over. Other processes may have its runs then. */
  isOut = false
  /** Whether it has the connection to the books. */
  isBooking = false
  /** Periods in which the process may have learnt things that it could never write. */
  readonly losses: Array<{ readonly from: number; readonly to: number }> = []
  /** Number of the connection to the journal. A worker has that of the worker that it replaces. */
  readonly slot: number

  constructor(slot: number) {
    this.slot = slot
  }
}

/** Length of a trace that only endless work reaches. */
const mostLines = 20_000

let worlds = 0

export class World {
  readonly time = new Simulation()
  readonly life: Life
  /** End of the names of workflows. Lives share a database. */
  readonly suffix = ++worlds
  readonly trace: Array<string> = []
  readonly warnings: Array<string> = []
  violation: Violation | undefined
  /** Violations that a warning has announced. */
  readonly warnedOf: Array<Violation> = []
  readonly isOver = Latch.makeUnsafe()
  /** Whether the faults of the bank and of the data are over. */
  isMended = false
  /** Whether a process was replaced, or has lost its journal. */
  isDisturbed = false
  /** Whether a call of `work` has used up its time, so that the next one restarts its steps. */
  hasCallTimedOut = false
  /** Time at which the journal has first stored the job. */
  jobStoredAt: number | undefined
  /** Step that has begun last. Writes to the journal count as its moments. */
  step = ""
  onMoment: (moment: Moment, step: string, by?: Process) => void = () => {}

  private readonly logger = Logger.layer([
    Logger.make(({ logLevel, message }) => {
      if (logLevel !== "Warn" && logLevel !== "Error") return
      this.warnings.push(String(message))
      this.log(`${logLevel}: ${message}`)
    })
  ])

  constructor(life: Life) {
    this.life = life
  }

  /** Present time, in milliseconds. */
  get now(): number {
    return Math.round(this.time.now * 1000)
  }

  log(text: string): void {
    this.trace.push(`${this.time.now.toFixed(3).padStart(9)} ${text}`)
    if (this.trace.length === mostLines) this.violate("never rests", `the trace has ${mostLines} lines`)
  }

  /** Ends the life. Only the first violation counts. */
  violate(law: string, detail: string): void {
    this.log(`VIOLATION ${law}: ${detail}`)
    this.violation ??= { law, detail }
    this.isOver.openUnsafe()
  }

  /** Ends the life, unless a warning has announced the violation. Then the life is wrong, too, but continues. With `forward`, no warning counts. */
  violateUnlessWarned(isWarned: boolean, law: string, detail: string): void {
    if (!isWarned || this.life.forward) this.violate(law, detail)
    else if (!this.warnedOf.some((known) => known.law === law && known.detail === detail)) {
      this.log(`WRONG WITH A WARNING ${law}: ${detail}`)
      this.warnedOf.push({ law, detail })
    }
  }

  /** Starts a fiber of a process, or one that outlives all processes. */
  fork<A, E>(effect: Effect.Effect<A, E>, process?: Process): Fiber.Fiber<A, E> {
    if (process === undefined) return this.time.fork(effect)
    return this.time.fork(Random.withSeed(Effect.provide(effect, this.logger), this.now), () => process.isAlive)
  }

  sleepUntil(millis: number): Effect.Effect<void> {
    return Effect.suspend(() => Effect.sleep(Math.max(0, millis - this.now)))
  }
}
