/** Checks that a call has one child, and that a child's own timeout undoes nothing until its parent has given it up. */
import { Array } from "effect"
import type { LoadedRun } from "../../../src/durable/journal/Journal.ts"
import { failsCall } from "../../../src/durable/records/timedOutChildren.ts"
import { orderOf } from "../program/businessIds.ts"
import type { Business } from "../program/Program.ts"
import { endedStatuses } from "../world/Network.ts"
import type { StoredRun } from "../world/StoredRuns.ts"
import type { Order } from "./Order.ts"

export const judgeChildren = ({ runs, world }: Business, order: Order): void => {
  const children = runs.all.filter(({ parent, path }) => parent !== undefined && orderOf(path) === order.id)
  const byCall = Array.groupBy(children, ({ calledSince, parent, path }) => `${parent!.id} ${calledSince} ${path}`)
  for (const [call, { length }] of Object.entries(byCall))
    if (
      world.cases.admit("Children, calls", order.mayReplaceChildren && "an operator passed `repeat`", call) &&
      length > 1
    )
      world.violate("a call has several children", call)
  for (const child of children) {
    // A child that was done is undone with its parent's cause.
    const stop = child.statuses.find(({ status }) => /done|undoing|failed/.test(status))
    if (!stop?.reason?.startsWith('[{"_tag":"Fail","error":{"_tag":"RunTimeout"')) continue
    const isCancelled = child.messages.some(({ at, kind }) => kind === "cancel" && at <= stop.at)
    const excuse = !isCancelled && hasLeftCall(child, stop.at) && "the parent had left the call"
    if (world.cases.admit("Children, rollbacks after a timeout", excuse, child.id) && !isCancelled)
      world.violate("a child rolls back at its own timeout", child.id)
  }
}

const hasLeftCall = ({ calledSince, parent }: StoredRun, time: number): boolean =>
  parent!.enteredAt !== calledSince ||
  parent!.statuses.some(({ at, status }) => at <= time && (status === "undoing" || endedStatuses.has(status)))

/** Once the runs are idle, the parent of a child that has timed out must have given it up, or need an operator too. */
export const judgeTimedOutChild = ({ runs, world }: Business, child: LoadedRun): void => {
  const parent = failsCall(child) ? runs.get(child.caller!) : undefined
  if (parent === undefined || world.now < child.since + 60_000) return
  // A parent that waits for another blocked run, such as a child that it is undoing, cannot act yet.
  const waitsForOther = runs.all.some(({ id, status }) => status === "blocked" && id !== child.id)
  const excuse = !/blocked|paused/.test(parent.status) && waitsForOther && "another run is blocked"
  if (world.cases.admit("Children, timed out", excuse, child.id) && !/blocked|paused/.test(parent.status))
    world.violate("a parent ignores its child's timeout", `${child.id}, whose parent is ${parent.status}`)
}
