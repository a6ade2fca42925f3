/**
 * Checks a run's event stream. Each handler call emits a group of events, which must end exactly once, and must be
 * marked `Kept` if and only if the run used the handler's result.
 */
import { Result } from "effect"
import { groupsOf } from "../../support/streams.ts"
import type { StreamReport } from "../Auditor.ts"
import { activityAccount } from "../program/activities.ts"
import { begins, type Returned } from "../program/events.ts"
import type { Business } from "../program/Program.ts"
import { nameOf } from "../program/route.ts"
import type { Run } from "../program/untyped.ts"
import { endedStatuses } from "../world/Network.ts"

/** Actions that can give a run steps or store values that none of its handlers produced. */
const moving = ["deploy", "retry", "retryFrom", "retryVisit", "fork"]

export const judgeStream = ({ bank, world }: Business, run: Run, { entries, states }: StreamReport): void => {
  const { acts = [], events = [], keepVisits, steps } = world.life
  const groups = Result.getOrElse(
    Result.try(() => groupsOf(entries)),
    (error) => world.violate("stream out of order", String(error)) ?? []
  )
  for (const { end, payloads } of groups) world.log(`== ${end?._tag ?? "open"}: ${payloads}`)
  if (endedStatuses.has(run.status) && groups.some(({ end }) => end === undefined))
    world.violate("events without an end", run.id)
  const kept = groups
    .filter(({ end }) => end?._tag === "Kept")
    .flatMap(({ payloads }): ReadonlyArray<Returned> => {
      if (payloads.length === 2 && payloads[0] === begins) return [JSON.parse(String(payloads[1]))]
      world.violate("kept events are not those of one call", String(payloads))
      return []
    })

  const branchReceipts = kept.flatMap(({ receipt }) => receipt ?? []).sort()
  // When `keep.visits` deletes a step, the step's last batch of events can survive. The stream may then start with a
  // join whose branches are missing.
  const isCut = keepVisits && entries[0]?.n !== 0
  const firstJoin = isCut ? kept.find(({ receipt }) => receipt === undefined) : undefined
  const counted = kept
    .flatMap((call) => call.counted.filter((one) => call !== firstJoin || branchReceipts.includes(one)))
    // An activity cannot emit events.
    .filter((receipt) => bank.find(receipt)?.account !== activityAccount)
    .sort()
  if (String(branchReceipts) !== String(counted))
    world.violate("kept branches are not the counted ones", `[${branchReceipts}], and [${counted}]`)
  if (keepVisits) return

  const targets = kept.flatMap(({ target }) => target ?? [])
  // A deploy may rename or remove the target between the commit of a `Durable.once` step and its transition.
  const idOf = (state: string) => state.replaceAll("_", "")
  const hasOnce = steps.some(({ kind }) => kind === "once")
  const removed = [...acts, ...events].flatMap(({ change, of }) => (hasOnce && change === "remove" ? [of] : []))
  const remaining = targets.map(idOf).filter((id) => !removed.includes(id))
  if (!isSubsequence(remaining, states.slice(1).map(idOf)))
    world.violate("events kept without their transition", String(targets))
  const has = (name: string) => [...acts, ...events].some(({ act }) => act === name)
  if (moving.some(has)) return

  // The handlers that go to `Refused`, and the handlers for a child's outcome, emit no events.
  const calling = steps.filter(({ child, kind }) => child && !kind).map(nameOf)
  const chosen = states.slice(1).filter((state, index) => state !== "Refused" && !calling.includes(states[index]!))
  if (!isSubsequence(chosen, targets)) world.violate("transition without its events", `[${chosen}], and [${targets}]`)
  const tips = kept.flatMap(({ signal, target }) => (target === undefined && signal) || [])
  if (String(tips) !== String(run.store.tips))
    world.violate("kept handlers are not those that have stayed", `[${tips}], and [${run.store.tips}]`)
}

/** Whether `some` is a subsequence of `all`. */
const isSubsequence = (some: ReadonlyArray<string>, all: ReadonlyArray<string>): boolean =>
  all.reduce((found, one) => found + Number(one === some[found]), 0) === some.length
