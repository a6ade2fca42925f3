/**
 * Deploys a change to a whole application, whose right outcomes cannot be listed in advance.
 *
 * Runs are parked in every wait at three ages, and in the middle of every step. After the deploy, they are finished early
 * or late, left alone, withdrawn or cancelled. The same is then played with only the old code, and with only the new. A run
 * is harmed if its end, its time or its payments fit neither, so an intended change of behaviour does not count.
 *
 * An application exports its `input`, the signals that move it `forward` with their payloads, and the names of its `steps`.
 */
import { Array, Clock, Effect, Equal, Record } from "effect"
import type * as Durable from "sluice/durable"
import { bookingChanges } from "./bookingChanges.ts"
import { Deploy, type Outcome, type Release } from "./Deploy.ts"
import type { SourceChange } from "./edits.ts"
import { expenseChanges } from "./expenseChanges.ts"
import { phaseChanges } from "./phaseChanges.ts"
import { subscriptionChanges } from "./subscriptionChanges.ts"
import type { World } from "./world.ts"

const families = {
  phase: phaseChanges,
  booking: bookingChanges,
  subscription: subscriptionChanges,
  expense: expenseChanges
}

export const applicationChanges: ReadonlyMap<string, SourceChange> = new Map(
  Object.entries(families).flatMap(([family, changes]) => changes.map((change) => [`${family} | ${change[0]}`, change]))
)

/** Their runs fit neither control, but do what the new code asks for: a deadline or a state begins at the deploy. */
const beginAtDeploy = [
  "phase | copies with durations, to a phase with a new date and a migration",
  "phase | copies with durations, to a phase with a new optional date",
  "expense | the manager's wait becomes an automatic approval"
]

const day = 86_400_000
const deployDay = 5
const actions = ["finish", "late", "idle", "withdraw", "cancel"]

const preamble = `const day = ${day}
export const options = { keep: { done: "99 days", undone: "99 days", failed: "99 days", cancelled: "99 days" } }
`

interface Parked {
  readonly id: string
  readonly action: string
  readonly sent: ReadonlyArray<string>
}

interface Ending {
  /** The exit, or else the status. */
  readonly end: string
  /** Counted from the deploy. */
  readonly day: number
  /** For each kind of work, the details of the requests that are in effect. */
  readonly ledger: Readonly<Record<string, ReadonlyArray<string>>>
}

/** Jumps from one due time to the next, which is much cheaper than keeping workers alive for weeks. */
const workUntil = Effect.fnUntraced(function* (release: Release, daysAfterDeploy: number) {
  const end = (deployDay + daysAfterDeploy) * day
  for (let next = 0; next < end;) {
    next = Math.min((yield* release.workUntilIdle())?.epochMilliseconds ?? end, end)
    yield* Effect.sleep(Math.max(1, next - (yield* Clock.currentTimeMillis)))
  }
})

/** The run may have ended, and the code may no longer have the signal. */
const send = (release: Release, id: string, signal: string) =>
  Effect.exit(Effect.suspend(() => release.signal(id, signal, release.module.forward[signal])))

const endingOf = (world: World, release: Release, id: string): Effect.Effect<Ending, never, Durable.Journal> => {
  const requests = Object.entries(world.inEffect(id)).flatMap(([request, count]) => Array.replicate(request, count))
  const ledger = Array.groupBy(requests, (request) => request.split(" ")[0]!)
  return Effect.matchCause(release.get(id), {
    onFailure: () => ({ end: "unreadable", day: Infinity, ledger }),
    onSuccess: ({ since, state, status }) => ({
      end: status.endsWith("done") ? state : status,
      day: /done|cancelled|failed/.test(status)
        ? Math.round((since.epochMilliseconds / day - deployDay) * 10) / 10
        : Infinity,
      ledger
    })
  })
}

/** The `script` decides where the runs are parked, so that it is the same for all three combinations of code. */
const playAcross = Effect.fnUntraced(function* (world: World, script: Release, before: Release, after: Release) {
  const clock = yield* Clock.Clock
  world.now = () => clock.currentTimeMillisUnsafe()
  world.forgetRequests()
  const signals = Object.keys(script.module.forward)
  const runs: Array<Parked> = []
  const start = Effect.fnUntraced(function* (place: string, action: string, sent: ReadonlyArray<string>) {
    const id = `${place}-${action}`
    runs.push({ id, action, sent })
    yield* before.start(id, before.module.input(id))
    for (const signal of sent) yield* send(before, id, signal)
  })
  for (const age of [4.3, 1.6, 0.3]) {
    yield* workUntil(before, -age)
    for (const [count, signal] of signals.entries())
      for (const action of actions) yield* start(`awaits ${signal} for ${age}d`, action, signals.slice(0, count))
  }
  yield* workUntil(before, 0)
  for (const step of script.module.steps)
    for (const action of ["finish", "cancel"]) {
      world.unanswered.add(`in ${step}-${action} ${step}`)
      yield* start(`in ${step}`, action, signals)
    }
  yield* before.work("1 second")
  world.unanswered.clear()

  const forEach = (wanted: string, act: (run: Parked) => Effect.Effect<unknown, never, Durable.Journal>) =>
    Effect.forEach(
      runs.filter(({ action }) => action === wanted),
      act
    )
  const sendRest = ({ id, sent }: Parked) =>
    Effect.forEach(Array.difference(Object.keys(after.module.forward), sent), (signal) => send(after, id, signal))
  yield* forEach("cancel", ({ id }) => Effect.exit(after.cancel(id)))
  yield* workUntil(after, 0.1)
  yield* forEach("finish", sendRest)
  yield* forEach("withdraw", ({ id }) => send(after, id, "Withdraw"))
  yield* workUntil(after, 3)
  yield* forEach("late", sendRest)
  yield* workUntil(after, 50)
  return yield* Effect.all(Record.fromIterableWith(runs, ({ id }) => [id, endingOf(world, after, id)]))
})

const findHarm = (actual: Ending, controls: ReadonlyArray<Ending>): string | undefined => {
  // A run that the new code would have ended before the deploy may end at the deploy.
  const days = controls.flatMap(({ day, end }) =>
    end !== actual.end ? [] : day < 0 && actual.day >= 0 ? [day, 0.1] : day
  )
  if (days.length === 0 || actual.day < Math.min(...days) - 0.25 || actual.day > Math.max(...days) + 0.25)
    return `is ${actual.end} on day ${actual.day}, not ${controls.map(({ day, end }) => `${end} on day ${day}`).join(" or ")}`
  for (const what of new Set([actual, ...controls].flatMap(({ ledger }) => Object.keys(ledger)))) {
    const requests = actual.ledger[what] ?? []
    const expected = controls.map(({ ledger }) => ledger[what] ?? [])
    if (expected.every(({ length }) => length < requests.length)) return `repeats ${what}`
    if (expected.every(({ length }) => length > requests.length)) return `skips ${what}`
    const odd = requests.find((request) => !expected.flat().includes(request))
    if (odd !== undefined) return `requests '${odd}'`
  }
  return undefined
}

export const deployApplication = async (name: string): Promise<Outcome> => {
  const [, before, after] = applicationChanges.get(name)!
  const deploy = await Deploy.of(preamble + before, preamble + after)
  const playChosen = (choose: (old: Release, now: Release) => readonly [Release, Release]) =>
    deploy.playReleases(function* (old, now) {
      return yield* playAcross(deploy.world, old, ...choose(old, now))
    })
  const actual = await playChosen((old, now) => [old, now])
  const onlyOld = await playChosen((old) => [old, old])
  const onlyNew = Equal.equals(actual, onlyOld) ? onlyOld : await playChosen((_, now) => [now, now])
  const harms = Object.entries(actual).flatMap(([id, ending]) => {
    const harm = findHarm(ending, [onlyOld[id]!, onlyNew[id]!])
    const isIntended = beginAtDeploy.includes(name) && !/blocked|failed|unreadable/.test(ending.end)
    return harm === undefined || isIntended ? [] : `${id} ${harm}`
  })
  return { harms, check: await deploy.check() }
}
