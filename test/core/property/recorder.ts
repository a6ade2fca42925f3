/** Records what a run does on the real engine, in the same format as the reference interpreter's predictions. */
import { Cause, Duration, Effect, Exit, Struct } from "effect"
import { CompensationFailed } from "sluice"
import type { RunEvent } from "sluice/types"
import { describeAnswer, isAnswered } from "./model.ts"
import { isUnordered, type Observation, show, showEvent, Trace } from "./observation.ts"

export class Recorder {
  readonly now: () => number
  private readonly trace = new Trace()
  private readonly answers = new Trace()
  private readonly events: Array<string> = []
  private readonly calls = new Map<string, number>()
  private endedAt = Number.NaN
  /** How much of the recording had happened at the last journal write. */
  private kept = { lines: 0, calls: new Map<string, number>() }

  constructor(now: () => number) {
    this.now = now
  }

  add(text: string): void {
    this.trace.add(this.now(), text)
  }

  begin(who: string, given: unknown): void {
    this.add(`${who} begins with ${show(plain(given))}`)
  }

  /** Counts a call of a function, and returns its number, starting at 1. */
  nextCall(who: string): number {
    const nth = (this.calls.get(who) ?? 0) + 1
    this.calls.set(who, nth)
    return nth
  }

  /** Records the reply to a request, unless the run had already ended. */
  answer(sent: Effect.Effect<unknown, unknown>, name: string, at: number): Effect.Effect<void> {
    return Effect.map(Effect.exit(sent), (exit) => {
      const answer = Exit.isSuccess(exit) ? Number(exit.value) : kindOf(exit.cause)
      if (isAnswered(name) && answer !== "RunNotFound")
        this.answers.add(this.now(), describeAnswer({ at, name }, answer))
    })
  }

  /** Marks everything recorded so far as stored in the journal. */
  written(): void {
    this.kept = { lines: this.trace.length, calls: new Map(this.calls) }
  }

  /** Discards what was recorded since the last journal write, because that work is repeated after a crash. */
  forget(): void {
    this.trace.length = this.kept.lines
    this.calls.clear()
    for (const [who, count] of this.kept.calls) this.calls.set(who, count)
  }

  ended(): void {
    this.endedAt = this.now()
  }

  /** Records an event, with its time relative to the run's start at `begin`. */
  event(event: RunEvent, begin: number): void {
    const { _tag, state, time } = event
    const fields = Struct.omit(event, ["_tag", "runId", "state", "time", "workflow"])
    const text = showEvent(_tag, state, toldFields(fields, begin))
    if (isUnordered(_tag)) this.trace.add(time - begin, text)
    else this.events.push(`${time - begin} ${text}`)
  }

  observation(
    outcome: string,
    failedIn: string,
    leftBehind: ReadonlyArray<string>,
    calls: ReadonlyArray<string> = []
  ): Observation {
    const { answers, endedAt, events, trace } = this
    const store = calls.toSorted()
    return { outcome, endedAt, failedIn, events, trace: trace.sorted(), answers: answers.sorted(), store, leftBehind }
  }
}

const cutShort: ReadonlyArray<unknown> = ["timedOut", "superseded", "cancelled", "suspended"]

/** An event's fields as plain data. */
const toldFields = (fields: object, begin: number): object =>
  Object.fromEntries(
    // `by` is omitted, because the payload already shows which function chose the transition.
    Object.entries(Struct.omit(fields as { readonly by?: string }, ["by"])).map(([key, value]: [string, unknown]) => {
      if (key === "until") return [key, Number(value) - begin]
      // The model knows when a join is cut short, but not by what. interruptReasons.test.ts tells those reasons apart.
      if (key === "reason" && cutShort.includes(value)) return [key, "cut short"]
      if (Exit.isExit(value)) return [key, describeExit(value)]
      // Only the tag of a `CompensationFailed` is compared, because its list of failures may still grow.
      return [key, Cause.isCause(value) ? describeCause(value, tagOf) : plain(value)]
    })
  )

const tagOf = (defect: unknown): string => (defect instanceof CompensationFailed ? defect._tag : String(defect))

/** Errors, causes and durations as plain data. */
export const plain = (value: unknown): unknown => {
  if (Cause.isCause(value)) return describeCause(value)
  if (Duration.isDuration(value)) return Duration.toMillis(value)
  if (Array.isArray(value)) return value.map(plain)
  if (typeof value !== "object" || value === null) return value
  // Unwrap the outcome of a branch that called a child workflow.
  if ("_tag" in value && value._tag === "Given" && "payload" in value) return plain(value.payload)
  // An error's `cause` is not enumerable, so it is copied explicitly.
  const own = value instanceof CompensationFailed ? { ...value, cause: value.cause } : value
  // An error that was read from a journal has `name` as an own property.
  const fields = Object.entries(own).flatMap(([key, inner]) =>
    key === "name" && value instanceof Error ? [] : [[key, plain(inner)]]
  )
  return Object.fromEntries("_tag" in value ? [["_tag", value._tag], ...fields] : fields)
}

/** Describes how a run ended. A typed failure takes precedence over an interruption. */
export const describeExit = (exit: Exit.Exit<unknown, unknown>): string => {
  if (Exit.isSuccess(exit)) return `ended in ${show(exit.value)}`
  const { cause } = exit
  const failure = cause.reasons.find(Cause.isFailReason)
  return failure === undefined || Cause.hasDies(cause) ? describeCause(cause) : describeError(failure.error)
}

/** Describes the cause of a rollback or of a failed compensation. */
const describeCause = (cause: Cause.Cause<unknown>, describe = describeDefect): string => {
  const defects = cause.reasons.filter(Cause.isDieReason).map(({ defect }) => defect)
  const held = defects.filter((defect) => defect instanceof CompensationFailed).flatMap(valuesOf)
  const others = defects.filter((defect) => !held.includes(defect))
  if (others.length > 0) return `died of ${others.map(describe).toSorted().join(", ")}`
  if (Cause.hasInterrupts(cause)) return "interrupted"
  const failure = cause.reasons.find(Cause.isFailReason)
  return failure === undefined ? "nothing" : describeError(failure.error)
}

/**
 * The original errors inside a `CompensationFailed`. An interrupted run may report them a second time, as separate
 * defects.
 */
const valuesOf = ({ cause }: CompensationFailed): ReadonlyArray<unknown> =>
  cause.reasons.map((reason) =>
    Cause.isFailReason(reason) ? reason.error : Cause.isDieReason(reason) ? reason.defect : undefined
  )

const describeError = (error: unknown): string => `failed with ${show(plain(error))}`

const describeDefect = (defect: unknown): string =>
  defect instanceof CompensationFailed ? show(plain(defect)) : String(defect)

/** Classifies the cause with which a signal was rejected. */
const kindOf = (cause: Cause.Cause<unknown>): string => {
  if (Cause.hasDies(cause)) return "died"
  if (Cause.hasInterrupts(cause)) return "interrupted"
  const failure = cause.reasons.find(Cause.isFailReason)
  return failure === undefined ? "nothing" : (failure.error as { readonly _tag: string })._tag
}
