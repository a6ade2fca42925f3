/**
 * Checks a list that handlers append to in the store: no line is duplicated, no line of a completed step is lost, a
 * repeated or undone branch leaves no line, and the list matches what the handlers read.
 */
import { framesOf, orderOf, stepOf } from "../program/businessIds.ts"
import { firstLine } from "../program/definitions.ts"
import type { Business } from "../program/Program.ts"
import type { Release } from "../program/releases.ts"
import { readsUnpaid } from "../program/Table.ts"
import type { Run } from "../program/untyped.ts"
import type { Order } from "./Order.ts"

export const judgeList = ({ bank, diary, world }: Business, release: Release, order: Order, run: Run): void => {
  if (!world.life.appends || run.state === undefined) return
  const [first, ...lines] = run.store.lines ?? []
  if (first !== firstLine) world.violate("list has lost its beginning", order.id)
  const visitOf = (line: string) => diary.lines.get(line)?.visit
  for (const [index, line] of lines.entries()) {
    const { seen = [], visit } = diary.lines.get(line) ?? {}
    if (!visit?.startsWith(`${order.id}/`)) world.violate("list has a foreign line", line)
    if (lines.indexOf(line) < index) world.violate("line appended twice", line)
    // A crash may drop other lines from the same step, so compare only the lines before the step's first one.
    const own = seen.findIndex((other) => visitOf(other) === visit)
    if (seen.some((other, at) => at < own && other !== lines[at]))
      world.violate("list differs from what was read", line)
  }
  if (run.status !== "done" || order.isMoved) return
  // A restart may skip a branch whose store changes it has lost, so check branches only if nothing restarted.
  if (!world.isDisturbed && !world.hasCallTimedOut && order.attempts.length === 1)
    for (const [id, own] of diary.ofBranches) {
      if (orderOf(id) !== order.id) continue
      const count = own.filter((line) => lines.includes(line)).length
      if (count > 1) world.violate("line of a repeated branch stays", id)
      const step = release.steps.find((step) => step.id === framesOf(id)[0]!.step)
      // A branch that was refused may have paid after an operator's retry.
      if (step === undefined || !bank.refused.has(id) || (world.life.retriesAtEnd && bank.inForce(id).length > 0))
        continue
      if (step.undo && count > 0) world.violate("line of an undone branch stays", id)
      if (!step.undo && count === 0) world.violate("line of a failed branch lost", id)
    }
  const appending = new Set([...diary.lines.values()].map(({ visit }) => visit))
  const last = new Map(diary.decisions.filter(({ path }) => path === order.id).map(({ paid, visit }) => [visit, paid]))
  // A retry may take a different path, and a deploy may remove a step before its transition is written.
  const counts = (visit: string) => order.attempts.length === 1 && release.steps.some(({ id }) => id === stepOf(visit))
  // In memory, a retry reads the list again. An item that has left it is not repeated, and neither are its store changes.
  const mayLoseItems = (visit: string) =>
    world.life.noJournal === true && release.steps.some((step) => step.id === stepOf(visit) && readsUnpaid(step))
  for (const [visit, paid] of last)
    if (
      // A join function pays without adding a line.
      paid.some((part) => part !== "join") &&
      appending.has(visit) &&
      counts(visit) &&
      !mayLoseItems(visit) &&
      !lines.some((line) => visitOf(line) === visit)
    )
      world.violate("line of a completed visit lost", visit)
}
