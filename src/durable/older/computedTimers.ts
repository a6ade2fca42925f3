/**
 * Recognizes a waiting run's computed timers after a deploy.
 *
 * Suppose a state had a deadline and then a reminder, each at a computed date. A deploy moves the deadline into a phase,
 * which puts it last. If we matched them by position, the run would expire at the reminder's date. Timers have no names,
 * so we call their functions, and compare the answers with the stored dates.
 */
import { Array } from "effect"
import type { StoredTimer, TimerIdentity } from "../../core/engine/model/waiting.ts"

export interface FormerTimer {
  readonly timer: TimerIdentity
  /** `undefined` if the timer has not started, like a wait's own deadline between two attempts. */
  readonly progress: StoredTimer | undefined
}

export interface CurrentTimer {
  readonly timer: TimerIdentity
  readonly isOfPhase: boolean
  /** Calls the timer's function. Returns epoch milliseconds, or `undefined` if it fails. */
  askDate(): number | undefined
}

/** The stored timer for each current timer, or `undefined` for one that is new or was not recognized. */
export type Recognized = ReadonlyMap<TimerIdentity, TimerIdentity | undefined>

/**
 * Both lists hold only the computed timers, in their order. Returns `undefined` if they should be matched by position.
 *
 * If their number is unchanged, there may have been no deploy, and a function may only have changed its answer. So then
 * only a phase's deadline may move, and only if every timer is recognized.
 */
export const recognizeComputed = (
  before: ReadonlyArray<FormerTimer>,
  current: ReadonlyArray<CurrentTimer>,
  now: number
): Recognized | undefined => {
  const isSameNumber = before.length === current.length
  if (Math.max(before.length, current.length) < 2) return undefined
  // Most loads follow no deploy. They end here, without calling the functions of the state's own timers.
  if (isSameNumber && current.every((timer, index) => !timer.isOfPhase || isInPlace(timer, before[index]!)))
    return undefined
  const matches = matchByDate(before, current, now)
  if (isSameNumber) {
    const ownPositions = current.flatMap((timer) => (timer.isOfPhase ? [] : before.indexOf(matches.get(timer)!)))
    const keepsOrder = ownPositions.every((position, index) => index === 0 || position > ownPositions[index - 1]!)
    if (matches.size < current.length || !keepsOrder) return undefined
  }
  return new Map(current.map((one) => [one.timer, matches.get(one)?.timer]))
}

const isUnfiredAt = ({ progress }: FormerTimer, date: number | undefined): boolean =>
  progress?.calls === 0 && (progress.at ?? Infinity) === date

const isInPlace = (timer: CurrentTimer, former: FormerTimer): boolean =>
  former.progress === undefined || isUnfiredAt(former, timer.askDate())

const matchByDate = (
  before: ReadonlyArray<FormerTimer>,
  current: ReadonlyArray<CurrentTimer>,
  now: number
): ReadonlyMap<CurrentTimer, FormerTimer> => {
  const dates = new Map(current.map((timer) => [timer, timer.askDate()]))
  const matches = new Map<CurrentTimer, FormerTimer>()
  const unmatched = () => current.filter((timer) => !matches.has(timer))
  const pairInOrder = (timers: ReadonlyArray<CurrentTimer>, formers: ReadonlyArray<FormerTimer>): void => {
    if (timers.length === formers.length)
      for (const [timer, former] of Array.zip(timers, formers)) matches.set(timer, former)
  }

  // A timer that has not fired is the one whose function returns its stored date.
  for (const date of new Set(dates.values()))
    pairInOrder(
      current.filter((timer) => dates.get(timer) === date),
      before.filter((former) => isUnfiredAt(former, date))
    )

  // A timer that has fired has a past date, and is not a phase's deadline, which would have ended the state. If a deploy
  // has only added deadlines around the state's one timer, its date does not matter, so its function may read the clock.
  const isOnlyChoice = current.length > before.length && current.filter(({ isOfPhase }) => !isOfPhase).length === 1
  pairInOrder(
    unmatched().filter((timer) => !timer.isOfPhase && (isOnlyChoice || (dates.get(timer) ?? Infinity) <= now)),
    before.filter(({ progress }) => progress !== undefined && progress.calls > 0)
  )

  // A timer that has not started has no date to compare, so it is the one that is left.
  pairInOrder(
    unmatched(),
    before.filter(({ progress }) => progress === undefined)
  )
  return matches
}
