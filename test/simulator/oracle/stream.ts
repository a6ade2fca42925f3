/** The laws of a stream: each group ends once, and it is kept if and only if the run has used the result of its function. */
import { Result } from "effect"
import { groupsOf } from "../../support/streams.ts"
import type { StreamReport } from "../Auditor.ts"
import { begins, type Returned } from "../program/events.ts"
import { nameOf } from "../program/route.ts"
import type { Run } from "../program/untyped.ts"
import { endedStatuses } from "../world/Network.ts"
import type { World } from "../world/World.ts"

/** Acts after which a run has visits, or values in its store, that none of its functions has chosen. */
const moving = ["deploy", "retry", "retryChild", "retryFrom", "retryVisit", "fork"]

export const judgeStream = (world: World, run: Run, { entries, states }: StreamReport): void => {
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

  const ofBranches = kept.flatMap(({ receipt }) => receipt ?? []).sort()
  // The last batch of a stream outlasts its deleted visit. It may have a join without its branches.
  const isCut = keepVisits && entries[0]?.n !== 0
  const firstJoin = isCut ? kept.find(({ receipt }) => receipt === undefined) : undefined
  const counted = kept
    .flatMap((call) => call.counted.filter((one) => call !== firstJoin || ofBranches.includes(one)))
    .sort()
  if (String(ofBranches) !== String(counted))
    world.violate("kept branches are not the counted ones", `[${ofBranches}], and [${counted}]`)
  if (keepVisits) return

  const targets = kept.flatMap(({ target }) => target ?? [])
  // The result of a `once` may become a transition only after a deploy has renamed or removed its target.
  const idOf = (state: string) => state.replaceAll("_", "")
  const hasOnce = steps.some(({ kind }) => kind === "once")
  const removed = [...acts, ...events].flatMap(({ change, of }) => (hasOnce && change === "remove" ? [of] : []))
  const remaining = targets.map(idOf).filter((id) => !removed.includes(id))
  if (!isWithin(remaining, states.slice(1).map(idOf)))
    world.violate("events kept without their transition", String(targets))
  if ([...acts, ...events].some(({ act }) => moving.includes(act))) return

  // The functions for a refusal, and for the outcome of a child, emit nothing.
  const calling = steps.filter(({ child, kind }) => child && !kind).map(nameOf)
  const chosen = states.slice(1).filter((state, index) => state !== "Refused" && !calling.includes(states[index]!))
  if (!isWithin(chosen, targets)) world.violate("transition without its events", `[${chosen}], and [${targets}]`)
  const tips = kept.flatMap(({ signal, target }) => (target === undefined && signal) || [])
  if (String(tips) !== String(run.store.tips))
    world.violate("kept handlers are not those that have stayed", `[${tips}], and [${run.store.tips}]`)
}

/** Whether a list has some texts in their order. */
const isWithin = (some: ReadonlyArray<string>, all: ReadonlyArray<string>): boolean =>
  all.reduce((found, one) => found + Number(one === some[found]), 0) === some.length
