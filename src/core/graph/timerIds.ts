/**
 * Gives each timer of a state an identity, by which a waiting run recognizes it after a deploy. It does not depend on the
 * timer's duration or on its position in the chain, so both may change.
 */
import { Array } from "effect"
import type { Graph } from "./Graph.ts"
import type { HandlerSpec, Policy, WaitLimit } from "./HandlerSpec.ts"
import { sharesPolicies } from "./handledSignals.ts"

/** The compiler and JavaScript give the same sentence. */
export const deadlineStayAdvice = ".after must leave the state: to stay, write .remind(name, limit, handler)"

const reminderPrefix = "remind "

/**
 * Returns an id such as `remind nudge`, `state last`, `policy first` or `phase Booking last`. Ids are stored, also as
 * the end of a path, so names are escaped.
 */
export const timerId = ({ isReminder, name, phase, since }: WaitLimit, isShared: boolean): string => {
  if (isReminder) return reminderPrefix + encodeURIComponent(name!)
  const owner = phase === undefined ? (isShared ? "policy" : "state") : `phase ${encodeURIComponent(phase)}`
  return name === undefined ? `${owner} ${since}` : `${owner} ${since} ${encodeURIComponent(name)}`
}

const withoutOwner = (id: string | undefined): string | undefined => id?.replace(/^(state|policy|phase \S+) /, "")

/**
 * Whether a deadline may only have moved between its state, a phase and the shared policy. A state that moves to another
 * phase gets that phase's deadline, which must not inherit the time of the first.
 */
export const mayHaveMoved = (formerId: string | undefined, id: string | undefined): boolean =>
  withoutOwner(formerId) === withoutOwner(id) && !(formerId?.startsWith("phase ") && id?.startsWith("phase "))

export const isReminderId = (id: string | undefined): boolean => id?.startsWith(reminderPrefix) === true

export const timersIn = (policies: ReadonlyArray<Policy>): ReadonlyArray<WaitLimit> =>
  policies.filter((policy) => policy._tag === "after")

export const ownTimersOf = ({ policies, work }: HandlerSpec): ReadonlyArray<WaitLimit> => [
  ...(work._tag === "wait" && work.limit ? [work.limit] : []),
  ...timersIn(policies)
]

/** The handlers must have been validated. */
export const duplicateTimerProblems = (
  graph: Graph,
  specs: ReadonlyMap<string, HandlerSpec>,
  shared: ReadonlyArray<Policy>
): ReadonlyArray<string> => {
  const sharedTimers = timersIn(shared)
  const sharedReminders = Array.dedupeWith(
    sharedTimers.filter(({ isReminder }) => isReminder),
    (one, other) => one.name === other.name
  )
  return Array.dedupe([
    ...duplicatesAmong("the shared `policy`", sharedTimers),
    ...[...specs].flatMap(([state, spec]) =>
      duplicatesAmong(`state '${state}'`, [
        ...ownTimersOf(spec),
        ...(sharesPolicies(graph, state) ? sharedReminders : [])
      ])
    )
  ])
}

const duplicatesAmong = (owner: string, timers: ReadonlyArray<WaitLimit>): ReadonlyArray<string> => {
  const ids = timers.map((timer) => timerId(timer, false))
  return timers.flatMap(({ isReminder, name, phase }, index) => {
    if (ids.indexOf(ids[index]!) === index) return []
    const where = phase === undefined ? owner : `the phase '${phase}'`
    return name === undefined
      ? `${where}: a second \`.after\` needs a name, by which waiting runs recognize it after a deploy: pass \`{ name: "…" }\` as its last argument. If a timer may stay in the state, use \`.remind\` for it instead`
      : `${where}: two calls of \`.${isReminder ? "remind" : "after"}\` have the name '${name}'`
  })
}
