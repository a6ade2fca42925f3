/**
 * The seven invariants ("laws") that every run must satisfy. Each is a generator that yields the violations found in
 * the record of one test execution.
 */
import { Array } from "effect"
import { type Circumstance, circumstances, deadline, isRequest } from "./circumstances.ts"
import { type Disturbance, disturbances } from "./disturbances.ts"
import { type Place, places, rateWindow } from "./places.ts"
import type { Play } from "./play.ts"
import { type Call, type Entry, isWork, type Sent } from "./World.ts"

/** How many seconds a process may take to notice a change. */
const slack = 3

/** How many seconds a process works on after a failover, in SharedJournal.ts. */
const noticeSeconds = 0.02

const never = Number.POSITIVE_INFINITY

/** Derives the facts that the laws need from the record of a test execution. */
const deriveFacts = (play: Play) => {
  const { scenario, world } = play
  const { gap, opened = never, retriedAt, skipped, struck = never } = world.facts
  const place: Place = places[scenario.place]
  const circumstance: Circumstance = circumstances[scenario.circumstance]
  const disturbance: Disturbance = disturbances[struck === never ? "none" : scenario.disturbance]
  const isPause = scenario.disturbance === "pause"

  // The deadline lies between `earliest` and `latest`. They differ if the record does not show exactly when the work
  // began.
  const isHeldUp = gap !== undefined && gap.from <= opened + 0.1 && gap.to > opened
  const earliest = (isHeldUp && isPause && gap.from < opened ? gap.to : opened) + deadline
  const isBegunAgain = retriedAt !== undefined || (disturbance.policy !== undefined && hasOwnDeadline(play))
  let begun = isHeldUp ? gap.to : opened
  // A join or a wait counts as the state's work, which only starts after `.on` has handled the signals that had already
  // arrived.
  const isForOn = ({ id }: Call) =>
    scenario.place === "within of a join" ||
    (place.isWait === true && world.sent.some((sent) => sent.id === id && sent.signal === "Note"))
  for (const { began, ended = gap?.to ?? began } of Array.takeWhile(world.calls, isForOn)) {
    if (began <= begun + 0.1) begun = Math.max(begun, ended)
    if (gap !== undefined && gap.from <= begun + 0.1) begun = Math.max(begun, gap.to)
  }
  const paused = isPause && gap !== undefined && !isHeldUp ? gap.to - gap.from : 0
  const latest = isBegunAgain ? never : begun + paused + deadline + slack

  const calledAt = (id: string) => world.calls.find((call) => call.id === id)?.began ?? never
  const expiredAt = Math.min(calledAt("deadline"), world.counts[0]?.at ?? never)
  const isVote = ({ id }: Sent) => id.startsWith("vote")
  /** The accepted signals that the run must handle, unless the state ends before their turn. */
  const owed = world.sent.filter(
    (sent) => !isVote(sent) && sent.id !== skipped?.id && /^(accepted|reply)/.test(sent.told?.what ?? "")
  )
  const hasPaid = play.end.result === "Shipped" || play.end.result === "SoldOut"
  const vote = world.sent.findLast(isVote)
  const { forgotten } = world.facts
  /** Whether a failover has lost the journal writes made at this time. */
  const isForgotten = (time: number) => forgotten !== undefined && forgotten.from <= time && time <= forgotten.to
  return {
    isForgotten,
    ...{ ...play, place, circumstance, disturbance, earliest, latest },
    ...{ calledAt, expiredAt, owed, hasPaid, vote, ledger: world.ledger }
  }
}

/** Whether the deadline is inside the retry policy, so that each attempt may get a new deadline. */
const hasOwnDeadline = ({ scenario }: Play) => {
  const { endedBy, isWait }: Place = places[scenario.place]
  return isWait === true || endedBy === "deadline"
}

type Law = (play: ReturnType<typeof deriveFacts>) => Iterable<string>

const isRefunded = (ledger: ReadonlyArray<Entry>, key: string) =>
  ledger.some(({ kind, piece }) => kind === "refund" && piece === key)

const once: Law = function* ({ isForgotten, ledger }) {
  for (const [n, { key, kind, piece }] of ledger.entries()) {
    const before = ledger.slice(0, n)
    const other = before.find((entry) => entry.key === key && entry.piece !== piece)
    if (other !== undefined) yield `two pieces of work share a key: '${other.piece}' and '${piece}'`
    // If a failover lost the record of a refund, the engine cannot know that the key was undone.
    const known = before.filter(({ at }) => !isForgotten(at))
    if (kind === "charge" && isRefunded(known, key)) yield `a charge has a key that was undone: '${piece}'`
    const last = before.findLast((entry) => entry.piece === piece)
    if (last === undefined || last.key === key || kind === "refund") continue
    if (!isRefunded(before, last.key)) yield `repeated work has a new key, although it was not undone: '${piece}'`
  }
}

const undo: Law = function* ({ end, ledger, place }) {
  const charged = new Set(ledger.flatMap(({ key, kind }) => (kind === "charge" ? key : [])))
  const left = [...charged].filter((key) => !isRefunded(ledger, key)).length
  const due = end.result === "Shipped" ? (place.charges ?? 1) : 0
  if (hasEnded(end.result) && left > due) yield `the partner keeps too much: ${left} charges after ${end.result}`
  if (left < due) yield `the partner has too little: ${left} charges after ${end.result}`
}

/**
 * The one exception to Order, which docs/reference/guarantees.md states. A handler under `.undo` keeps its grace period
 * when a failover takes its run away, and the next owner does not wait for it.
 */
const outlivesFailover = ({ world }: Play, id: string, at: number): boolean => {
  const lostAt = world.facts.forgotten?.to ?? never
  const wasRunning = (call: Call) =>
    call.id === id && call.began <= lostAt + noticeSeconds && (call.ended ?? never) >= at
  return at > lostAt && world.calls.some(wasRunning)
}

const order: Law = function* (play) {
  const { calledAt, earliest, expiredAt, latest, owed, place, vote, world } = play
  const returns = new Map<string, number>()
  for (const { ended, hasReturned, id } of world.calls)
    if (hasReturned) returns.set(id, Math.min(ended!, returns.get(id) ?? never))
  const returnedBy = (id: string, time: number) => (returns.get(id) ?? never) <= time
  for (const { began, beside, id } of world.calls) {
    const concurrent = beside.find((other) => !outlivesFailover(play, other, began))
    if (concurrent !== undefined) yield `two functions run at once: '${id}' and '${concurrent}'`
    const sent = world.sent.find((sent) => sent.id === id)
    // Once the deadline is due, a signal's handler gets no further attempt, and that signal is left over.
    const isLeftOver = (other: string) =>
      play.disturbance.policy !== undefined && earliest <= began && calledAt(other) < began
    const passed = owed.find(
      (other) => other.at < (sent?.at ?? earliest) && !returnedBy(other.id, began) && !isLeftOver(other.id)
    )
    if (passed !== undefined)
      yield `${sent ? "a signal" : "the deadline"} overtakes an earlier signal: '${id}' before '${passed.id}'`
    // A join counts as the state's work, so `.on` still handles signals while the join runs.
    if (sent !== undefined && sent.at > latest && began < expiredAt && calledAt(id) === began)
      if (place.endedBy !== "work" || !world.facts.gap || expiredAt < never)
        yield `a signal that was sent after the deadline beats it: '${id}'`
  }
  const count = world.counts.at(-1)
  if (count?.votes === 0 && vote?.told?.what === "accepted" && vote.at < earliest && vote.at < count.at)
    yield "a vote that was sent before the deadline is not counted"
}

const oneWrite: Law = function* (play) {
  const { circumstance, end, hasJournal, hasPaid, place, world } = play
  const signals = end.booked.filter((entry) => !isWork(entry))
  const hasReturned = (id: string) => world.calls.some((call) => call.id === id && call.hasReturned)
  const twice = signals.find((id, n) => signals.indexOf(id) !== n)
  if (twice !== undefined) yield `a change of the store is applied twice: '${twice}'`
  for (const id of signals)
    if (!hasReturned(id)) yield `the store has a change by a function that never returned: '${id}'`
  if (hasPaid || end.result === "Expired")
    for (const sent of play.owed)
      if (hasReturned(sent.id) && !signals.includes(sent.id))
        yield `a signal was taken, and its change of the store is lost: '${sent.id}'`

  if (hasJournal && world.peeks.length > 0) yield `a function sees unwritten changes of the work: '${world.peeks[0]}'`
  if (!circumstance.works || place.isWait) return
  const count = end.booked.length - signals.length
  // In memory, a `set` of what `get` returned keeps a change that is taken back later, as `guarantees.md` says.
  const copies = end.booked.filter(isWork).filter((entry, n) => n < count - 1 && world.copiedEntries.has(entry))
  if (count - copies.length > 1) yield `the change by the work is applied ${count} times`
  if (count === 0 && hasPaid && place.endedBy === "work") yield "the change by the work is lost"
}

const truth: Law = function* ({ disturbance, end, isForgotten, place, vote, world }) {
  for (const sent of world.sent) {
    const { id, told } = sent
    const count = end.booked.filter((entry) => entry === id).length
    if (told === undefined) {
      if (hasEnded(end.result)) yield `a sender is never answered: '${id}'`
    } else if (told.what === "NotWaiting" || told.what === "RunNotFound") {
      if (count > 0 && !isForgotten(told.at)) yield `a sender that got ${told.what} was obeyed: '${id}'`
    } else if (isRequest(sent)) {
      if (told.what !== `reply ${id}`) yield `a sender gets the reply of another: '${id}'`
      if (count !== 1) yield `a sender that got a reply was obeyed ${count} times: '${id}'`
      const returned = world.calls.findLast((call) => call.id === id && call.began <= told.at)?.ended ?? never
      if (told.at > returned + slack) yield `the reply of \`stay\` is late: '${id}'`
    }
  }
  const { skipped } = world.facts
  if (skipped && world.calls.some(({ began, id }) => id === skipped.id && began >= skipped.at))
    yield `a skipped signal is handled again: '${skipped.id}'`
  if (skipped && end.booked.includes(skipped.id)) yield `a skipped signal has changed the store: '${skipped.id}'`
  const { from = 0, to = 0 } = world.facts.gap ?? {}
  const hadTime = disturbance.policy !== "timeout" && disturbance.policy !== "catch" && to - from < 10
  if (end.result === "Expired" && place.endedBy === "work" && vote?.told?.what === "accepted" && hadTime)
    yield "a branch has lost its signal, and the run expires"
}

const limits: Law = function* ({ circumstance, disturbance, earliest, expiredAt, isForgotten, latest, world }) {
  const { gap, opened = never } = world.facts
  const first = Math.min(world.work[0] ?? never, world.calls[0]?.began ?? never, world.ledger[0]?.at ?? never)
  if (circumstance.isQueued && first < opened && !isForgotten(first))
    yield "the run works before the run ahead of it has ended"
  else if (expiredAt < earliest) yield `the deadline is early: by ${Math.round(earliest - expiredAt)} seconds`
  for (const [before, at] of Array.zip(world.turns, world.turns.slice(1)))
    if (at - before < rateWindow - 0.01 && !isForgotten(before))
      yield `two calls exceed a shared rate: ${Math.round(at - before)} seconds apart`
  if (expiredAt === never || disturbance.policy === "timeout") return
  // The deadline's handler cannot run until a process is available and earlier handlers have finished.
  const busy = world.calls.flatMap(({ began, ended = began }) => (began < expiredAt ? ended : []))
  const due = Math.max(latest, ...[gap?.to ?? 0, ...busy].map((time) => time + slack))
  if (expiredAt > due) yield `the deadline is late: by ${Math.round(expiredAt - due + slack)} seconds`
}

const hasEnded = (result: string) => ["Shipped", "SoldOut", "Expired", "failed", "cancelled"].includes(result)

const progress: Law = function* ({ disturbance, end: { reason, result }, hasJournal, scenario, world }) {
  // Every state has a deadline and every version has handlers, so every run must end.
  if (!hasEnded(result)) yield `the run does not end: ${result}, ${reason}`
  // A retry policy does not cover the handlers that are chained after it, so an injected failure there may fail a run in memory.
  const mayFail = disturbance.fails && !hasJournal && /Down/.test(reason ?? "")
  if (result === "failed" && !mayFail) yield `the run fails without a cause: ${reason}`
  if (result === "cancelled" && !disturbance.cancels) yield "the run is cancelled without a cause"
  if (world.facts.struck === undefined && result !== (scenario.ending === "exit" ? "Shipped" : "SoldOut"))
    yield `an undisturbed run has the wrong end: ${result}`
}

export const laws = {
  "1 Once": once,
  "2 Undo": undo,
  "3 Order": order,
  "4 One write": oneWrite,
  "5 Truth": truth,
  "6 Limits": limits,
  "7 Progress": progress
}

export interface Breach {
  readonly law: string
  /** Describes the violation. The text before the colon is the same for all violations of one kind. */
  readonly what: string
}

/** Checks all laws, and returns the first violation of each kind. */
export const judge = (play: Play): ReadonlyArray<Breach> => {
  const studied = deriveFacts(play)
  const all = Object.entries(laws).flatMap(([law, check]) => [...check(studied)].map((what) => ({ law, what })))
  return Object.values(Array.groupBy(all, kindOf)).map(([first]) => first)
}

export const kindOf = ({ law, what }: Breach): string => `${law}: ${what.split(":")[0]}`
