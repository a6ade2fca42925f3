/**
 * Decides whether a phase's deadline fires during a delayed transition into one of its members.
 *
 * Suppose a seat is held until minute 15, and a member returns `to.Review.after("1 hour")`. The timers of `Review` start
 * at minute 60, but the seat must be released at minute 15.
 *
 * The date is not stored, and does not shorten the delay. It only tells the run when to wake and ask the date function
 * again. So a function that changes its answer, because it reads the clock or was deployed anew, cannot start the
 * member's work early.
 */

export interface PhaseDeadline {
  /** The name of the member's timer. */
  readonly name: string
  /** In epoch milliseconds. */
  at: number
  /** Whether its handler was called before a restart. No signal can hold it back then. */
  hasBegun?: boolean
}

/** In epoch milliseconds. */
export interface Delay {
  readonly beganAt: number
  readonly endsAt: number
}

/** Calls the date function of a timer. Returns `undefined` if it throws, or returns no valid date. */
type AskDate = (name: string) => number | undefined

/** The deadlines of the phases around the target of one delayed transition. */
export class PhaseDeadlines {
  readonly delay: Delay
  private readonly names: ReadonlySet<string>
  private readonly askDate: AskDate
  /** Remembered so that all decisions between two waits agree, even if the function adds a random number. */
  private readonly answers = new Map<string, PhaseDeadline | undefined>()
  private readonly started = new Map<string, PhaseDeadline>()

  constructor(names: ReadonlySet<string>, delay: Delay, askDate: AskDate) {
    this.delay = delay
    this.names = names
    this.askDate = askDate
  }

  /**
   * Whether a timer is a phase's deadline that fires during the delay. One that had passed when the delay began is like
   * any other timer, because otherwise a loop through the phase would spin.
   */
  isDuringDelay({ at, name }: PhaseDeadline): boolean {
    return this.names.has(name) && this.delay.beganAt < at && at < this.delay.endsAt
  }

  /** The earliest deadline that fires during the delay. */
  get first(): PhaseDeadline | undefined {
    let first: PhaseDeadline | undefined
    for (const name of this.names) {
      const deadline = this.read(name)
      if (deadline && this.isDuringDelay(deadline) && deadline.at < (first?.at ?? Infinity)) first = deadline
    }
    return first
  }

  /** Whether the timer is a phase's deadline whose function has failed. It is asked again when the delay ends. */
  isUnknown(name: string): boolean {
    return this.names.has(name) && this.read(name) === undefined
  }

  /** The timer's date, if it is a phase's deadline that fires during the delay. */
  dateOf(name: string): number | undefined {
    const deadline = this.names.has(name) ? this.read(name) : undefined
    return deadline && this.isDuringDelay(deadline) ? deadline.at : undefined
  }

  /** The timer's date, if it is a phase's deadline, even if that lies outside the delay. */
  answerOf(name: string): number | undefined {
    return this.names.has(name) ? this.read(name)?.at : undefined
  }

  /** A timer that has started keeps its date, as it does after the delay. */
  recordStarted(timer: PhaseDeadline): void {
    if (this.names.has(timer.name)) this.started.set(timer.name, timer)
  }

  forgetAnswers(): void {
    this.answers.clear()
  }

  private read(name: string): PhaseDeadline | undefined {
    if (!this.started.has(name) && !this.answers.has(name)) {
      const at = this.askDate(name)
      this.answers.set(name, at === undefined ? undefined : { name, at })
    }
    return this.started.get(name) ?? this.answers.get(name)
  }
}

/**
 * During a delay, the member's work cannot take its signals. A deadline must not overtake one that was sent in time, so
 * it then waits for the delay's end.
 */
export const isHeldBack = (
  { at, hasBegun }: PhaseDeadline,
  signals: { hasSignalForWorkBy(at: number): boolean } | undefined
): boolean => !hasBegun && signals?.hasSignalForWorkBy(at) === true
