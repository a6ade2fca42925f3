/**
 * Checks that an accepted pause stops an order's requests as soon as its state ends or starts to wait, unless the engine
 * has warned that the run goes on.
 */
import { orderOf } from "../program/businessIds.ts"
import type { Bank } from "../world/Bank.ts"
import type { Excuse } from "../world/Cases.ts"
import type { Network } from "../world/Network.ts"
import { lineOf, type StoredRun, type StoredRuns } from "../world/StoredRuns.ts"
import type { Process, World } from "../world/World.ts"
import { newsMillis } from "./Stops.ts"

/** An order is taken to be waiting once the bank has served no request of it for this long. */
const minWaitMillis = 2000

/** A parent that cannot pause warns after five seconds, because it does not see its children's requests. */
const maxWarningMillis = 5000 + newsMillis

export class Pauses {
  private readonly world: World
  private readonly network: Network
  private readonly runs: StoredRuns
  private readonly bank: Bank

  constructor(world: World, network: Network, runs: StoredRuns, bank: Bank) {
    this.world = world
    this.network = network
    this.runs = runs
    this.bank = bank
  }

  judgeRequest(runId: string, visit: string, by: Process): void {
    const { world } = this
    const line = lineOf(this.runs.find(runId))
    const root = line.at(-1)
    const pausedAt = root && root.parent === undefined ? pausedSince(root) : undefined
    if (root === undefined || pausedAt === undefined) return
    const excuse = line.length > 1 ? this.excuseOfChild(root, pausedAt, by) : this.excuse(root, pausedAt, by)
    if (world.cases.admit("Pauses, requests after a pause", excuse))
      world.violate("a request after a pause", `${visit}, although ${root.id} was paused at ${pausedAt}`)
  }

  /** Counts the pauses that the journal has accepted, most of which are followed by no request. */
  count(): void {
    for (const { messages, parent } of this.runs.all)
      for (const { kind } of messages) if (!parent && kind === "pause") this.world.cases.admit("Pauses, accepted")
  }

  private excuseOfChild(root: StoredRun, pausedAt: number, by: Process): Excuse {
    const { at = 0, by: owner } = root.loaded ?? {}
    const isExecuting = root.status === "running" && owner?.isAlive && !owner.isOut && at <= pausedAt
    if (!isExecuting || this.network.mayDelayNews(owner))
      return "the child of a paused or unloaded parent keeps working"
    return (
      this.excuse(root, pausedAt, by) ||
      (this.world.now < pausedAt + maxWarningMillis && "a child keeps working, and its parent may yet warn")
    )
  }

  private excuse(root: StoredRun, pausedAt: number, by: Process): Excuse {
    const { world } = this
    if (this.network.mayDelayNews(by)) return "the journal is slow or down"
    if (root.status === "paused" || root.enteredAt > pausedAt + newsMillis) return undefined
    if (
      world.warnings.some(
        ({ at, text }) => at >= pausedAt && text.startsWith(`Run '${root.id}' `) && text.includes("has not paused")
      )
    )
      return "the engine warned that the run goes on"
    const idleSince = Math.max(pausedAt, this.bank.busyUntil.get(orderOf(root.path)) ?? 0)
    return world.now < idleSince + minWaitMillis && "the state has not started to wait"
  }
}

/** Returns when the journal accepted the earliest pause that no operator has lifted since. */
const pausedSince = ({ messages, reopenedAt, statuses }: StoredRun): number | undefined => {
  const resumed = statuses.findLast((_, index) => statuses[index - 1]?.status === "paused")
  return messages.find(({ at, kind }) => kind === "pause" && at > Math.max(reopenedAt, resumed?.at ?? 0))?.at
}
