/**
 * Checks that a burst of `drop` signals has the same result as the same signals sent slowly, in the order in which
 * the journal stored them. Each signal is handled once if the earlier ones led to a state that handles it, and otherwise
 * never. A request's answer says which of the two happened.
 */
import type { Answer } from "../Cluster.ts"
import type { BurstAct } from "../life/Life.ts"
import type { StoredRun } from "../world/StoredRuns.ts"
import type { World } from "../world/World.ts"

export interface SentSignal extends BurstAct {
  /** The signal's payload, which is unique. */
  readonly number: number
  readonly sentAt: number
  answer?: Answer
}

/**
 * A signal that the journal has stored as the message `n`, or that its sender has discarded without storing it. A
 * request arrives twice if it is dropped, and is sent again because that answer was lost.
 */
export interface Arrival {
  readonly signal: SentSignal
  readonly at: number
  readonly n?: number
}

type State = "Dialing" | "Talking"

const transitions: Record<State, Partial<Record<BurstAct["act"], State>>> = {
  Dialing: { Answer: "Talking" },
  Talking: { Say: "Talking", Bye: "Dialing" }
}

/** Returns the stated limit if the run was paused or blocked between the sending of a signal and its removal. */
const limitOf = ({ messages, statuses }: StoredRun, { at, n, signal }: Arrival): string | undefined => {
  const droppedAt = n === undefined ? at : (messages.find((message) => message.n === n)?.removedAt ?? Infinity)
  const stop = statuses.find(
    ({ at, status }, index) =>
      /paused|blocked/.test(status) && at <= droppedAt && signal.sentAt <= (statuses[index + 1]?.at ?? Infinity)
  )
  return stop && `a ${stop.status} run drops a \`drop\` signal`
}

/** `handled` lists the signals' numbers, as the run's handlers have stored them. */
export const judgeBursts = (
  world: World,
  run: StoredRun,
  arrivals: ReadonlyArray<Arrival>,
  handled: ReadonlyArray<number>
): void => {
  const repeated = handled.find((number, index) => handled.indexOf(number) < index)
  if (repeated !== undefined) world.violate("a signal of a burst is handled twice", String(repeated))
  let state: State = "Dialing"
  let position = 0
  for (const arrival of arrivals) {
    const { act, answer, number, request } = arrival.signal
    const detail = `${act} ${number} in ${state}`
    const next: State | undefined = transitions[state][act]
    const isHandled =
      handled.includes(number) && arrivals.findLast(({ signal }) => signal.number === number) === arrival
    const limit = next !== undefined && !isHandled && limitOf(run, arrival)
    world.cases.admit("Signals in bursts", limit)
    if (request && handled.includes(number) !== (answer === "accepted"))
      world.violate("a request of a burst gets the wrong answer", `${detail}: ${answer}`)
    if (!isHandled) {
      if (next !== undefined) world.violateUnlessLimit(limit, "a signal of a burst is lost", detail)
    } else if (next === undefined) world.violate("a stray signal of a burst is handled", detail)
    else if (handled[position++] !== number) world.violate("a signal of a burst is overtaken", detail)
    else state = next
  }
}
