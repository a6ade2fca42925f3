/**
 * The second axis of the test matrix: what else happens during the state under test, such as signals or queueing. All
 * times are in seconds.
 */

/** The time from the start of the state under test to its deadline. */
export const deadline = 100

/**
 * A signal to send. A wait handles `Card`, `Deposit` and `Tip` itself. `Note` and `Question` are always handled by
 * `.on`.
 */
export interface Sending {
  readonly signal: "Card" | "Deposit" | "Tip" | "Note" | "Question"
  readonly id: string
  /**
   * When to send the signal. In a circumstance or place, this is relative to the start of the state in an undisturbed
   * run.
   */
  readonly at: number
}

export const isRequest = ({ signal }: Sending): boolean => signal === "Tip" || signal === "Question"

export interface Circumstance {
  readonly signals: ReadonlyArray<Sending>
  /** Whether the work changes the store. */
  readonly works?: boolean
  /** Whether the place's own signals are also sent before the state starts. */
  readonly isEarly?: boolean
  readonly isQueued?: boolean
}

/**
 * Signals spread over the whole state. The charge takes from second 20 to 22, so it ends while the second signal is
 * being handled. The last two arrive just before and after the deadline.
 */
const throughout = (plain: Sending["signal"], request: Sending["signal"]): ReadonlyArray<Sending> => [
  { signal: plain, id: "first", at: 5 },
  { signal: request, id: "request", at: 21.5 },
  { signal: plain, id: "in time", at: deadline - 10 },
  { signal: request, id: "late", at: deadline + 20 }
]

const backlog = (signalOf: (n: number) => Sending["signal"]): ReadonlyArray<Sending> => [
  ...Array.from({ length: 150 }, (_, n) => ({ signal: signalOf(n), id: `backlog ${n + 1}`, at: -9 + n / 100 })),
  { signal: signalOf(150), id: "late", at: deadline + 20 }
]

/**
 * Whether an injection point is worth testing. In a backlog of 150 signals, only numbers 1, 100, 101 and 150 are: the
 * two ends, and the boundary after the first 100.
 */
export const isDistinct = (moment: string): boolean => !/backlog (?!(1|100|101|150)')/.test(moment)

export const circumstances = {
  nothing: { signals: [] },
  works: { signals: [], works: true },
  hears: { signals: throughout("Deposit", "Tip") },
  "works and hears by .on": { signals: throughout("Note", "Question"), works: true },
  "has early signals": {
    isEarly: true,
    signals: [
      { signal: "Deposit", id: "first", at: -9 },
      { signal: "Note", id: "second", at: -8 },
      { signal: "Deposit", id: "third", at: -7 },
      { signal: "Note", id: "after the card", at: -1 }
    ]
  },
  "has a backlog": { signals: backlog(() => "Deposit") },
  "has a backlog for a wait and .on": { signals: backlog((n) => (n % 2 === 0 ? "Note" : "Deposit")) },
  "is queued": { isQueued: true, signals: [] },
  "is queued and asked": {
    isQueued: true,
    signals: [
      { signal: "Tip", id: "at the start", at: -199.5 },
      { signal: "Tip", id: "in the queue", at: -100 },
      { signal: "Deposit", id: "kept", at: -90 }
    ]
  }
} satisfies Record<string, Circumstance>

/**
 * When the state under test starts in an undisturbed run. A queued run deliberately waits longer than the state's
 * deadline.
 */
export const beginningOf = ({ isQueued }: Circumstance): number => (isQueued ? 200 : 10)
