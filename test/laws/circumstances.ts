/** Second axis: what else the state does. All times are in seconds. */

/** Time from the beginning of the state to its deadline. */
export const deadline = 100

/** A signal to send. A wait has its own functions for `Card`, `Deposit` and `Tip`. `Note` and `Question` always go to `.on`. */
export interface Sending {
  readonly signal: "Card" | "Deposit" | "Tip" | "Note" | "Question"
  readonly id: string
  /** In a circumstance or a place, this counts from the beginning of the state in an undisturbed run. */
  readonly at: number
}

export const isRequest = ({ signal }: Sending): boolean => signal === "Tip" || signal === "Question"

export interface Circumstance {
  readonly signals: ReadonlyArray<Sending>
  /** Whether the work changes the store. */
  readonly works?: boolean
  /** Whether the signals of the place are sent before the state begins, too. */
  readonly isEarly?: boolean
  readonly isQueued?: boolean
}

/** Work charges from second 20 to 22, so it ends while the function for the second signal runs. The last two come around the deadline. */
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

/** Whether a moment is worth a play. Within a backlog, these are its ends, and the end of the first 100 signals. */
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

/** Time at which the state begins in an undisturbed run. A queue takes longer than the deadline. */
export const beginningOf = ({ isQueued }: Circumstance): number => (isQueued ? 200 : 10)
