/** Describes what a run did as strings, so that differences from the prediction are easy to read. */

/** What a run did, predicted or observed. */
export interface Observation {
  /** The exit and its payload, the typed failure, the defects, or that it was interrupted. */
  readonly outcome: string
  readonly endedAt: number
  /** Where the run failed or died. Empty otherwise. */
  readonly failedIn: string
  /** The run's events in order, except for branch and signal events. Empty if nothing observes the run. */
  readonly events: ReadonlyArray<string>
  /** Calls of user functions, starts and ends of finalizers, and branch and signal events. */
  readonly trace: ReadonlyArray<string>
  /** The replies that the senders of requests received, with their times. */
  readonly answers: ReadonlyArray<string>
  /** The calls of signal and timer handlers whose changes are in the store when the run has ended, sorted. */
  readonly store: ReadonlyArray<string>
  /** Leaked fibers, sleeps and spans, and inconsistencies in the events. Always expected to be empty. */
  readonly leftBehind: ReadonlyArray<string>
}

/** Serializes plain data as JSON with sorted keys. */
export const show = (value: unknown): string => JSON.stringify(value, (_, inner) => sortKeys(inner))

/** Formats an event without its run id and time. */
export const showEvent = (tag: string, state: string, fields: object): string => `${tag} ${state} ${show(fields)}`

/** Whether an event's order within one instant is unspecified, because branches and signals run concurrently. */
export const isUnordered = (tag: string): boolean => tag.startsWith("Branch") || tag === "Signalled"

const sortKeys = (value: unknown): unknown =>
  typeof value === "object" && value !== null && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
    : value

/** Collects timestamped lines. Lines with the same time are compared regardless of their order. */
export class Trace {
  private readonly lines: Array<{ readonly time: number; readonly text: string }> = []

  get length(): number {
    return this.lines.length
  }

  set length(length: number) {
    this.lines.length = length
  }

  add(time: number, text: string): void {
    this.lines.push({ time, text })
  }

  sorted(): ReadonlyArray<string> {
    return this.lines
      .toSorted((a, b) => a.time - b.time || (a.text < b.text ? -1 : 1))
      .map(({ text, time }) => `${time} ${text}`)
  }
}

/** The first lines in which two observations differ: `-` is predicted, `+` is observed. */
export const differences = (predicted: Observation, observed: Observation): ReadonlyArray<string> =>
  (["outcome", "endedAt", "failedIn", "events", "trace", "answers", "store", "leftBehind"] as const).flatMap((part) => {
    const [was, is] = [lines(predicted[part]), lines(observed[part])]
    if (show(was) === show(is)) return []
    const [missing, added] = [without(was, is), without(is, was)]
    if (missing.length + added.length > 0) return [`${part}:`, ...marked("-", missing), ...marked("+", added)]
    const from = was.findIndex((line, index) => line !== is[index])
    return [`${part}, in another order:`, ...marked("-", was.slice(from)), ...marked("+", is.slice(from))]
  })

/** Truncates the output, because a run may have thousands of events and an error hundreds of causes. */
const marked = (mark: string, lines: ReadonlyArray<string>): ReadonlyArray<string> => {
  const [maxLines, maxLineLength] = [10, 500]
  const others = lines.length - maxLines
  return [
    ...lines
      .slice(0, maxLines)
      .map((line) => `  ${mark} ${line.length > maxLineLength ? `${line.slice(0, maxLineLength)} ...` : line}`),
    ...(others > 0 ? [`  ${mark} ... and ${others} more`] : [])
  ]
}

const lines = (part: string | number | ReadonlyArray<string>): ReadonlyArray<string> =>
  typeof part === "object" ? part : [String(part)]

const without = (lines: ReadonlyArray<string>, others: ReadonlyArray<string>): ReadonlyArray<string> => {
  const rest = [...others]
  return lines.filter((line) => {
    const index = rest.indexOf(line)
    if (index >= 0) rest.splice(index, 1)
    return index < 0
  })
}
