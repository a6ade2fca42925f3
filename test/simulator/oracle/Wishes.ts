/** What the business wants to have paid, from the decisions of its program. */
import { allSteps, type Step } from "../life/Life.ts"
import { framesOf, orderOf, stepOf, visitOf } from "../program/businessIds.ts"
import type { Decision } from "../program/Diary.ts"
import type { Business } from "../program/Program.ts"
import type { Release } from "../program/releases.ts"
import { dateOf, stepAfter, stepFrom } from "../program/route.ts"
import type { Payment } from "../world/Bank.ts"
import type { Order } from "./Order.ts"

export class Wishes {
  /** Ids of payments that a final state or exit has made permanent. */
  readonly permanent = new Set<string>()
  private readonly business: Business
  private readonly present: () => Release
  private readonly first: ReadonlyMap<string, Step>
  private readonly latest = new Map<string, Decision>()
  /** Visits that have worked while their state was final. A later deploy may remove it. */
  private readonly finalVisits = new Set<string>()

  constructor(business: Business, present: () => Release) {
    this.business = business
    this.present = present
    this.first = new Map(allSteps(business.world.life.steps).map((step) => [step.id, step]))
    business.diary.onBegin = ({ path, visit }) => {
      if (this.step(stepOf(visit))?.final) this.finalVisits.add(visit)
      if (this.first.get(stepOf(visit))?.final) for (const id of this.along(path, visit).ids) this.permanent.add(id)
    }
    business.diary.onDecision = (decision) => {
      this.latest.set(decision.visit, decision)
      if (this.first.get(stepOf(decision.visit))?.child?.finalExit)
        for (const id of this.idsOf(decision)) this.permanent.add(id)
    }
  }

  /** Returns a step as the newest release has it; `undefined` if a deploy has removed it. */
  step(id: string): Step | undefined {
    return allSteps(this.present().steps).find((step) => step.id === id)
  }

  /** Returns a step as the first release has it. */
  original(id: string): Step | undefined {
    return this.first.get(id)
  }

  /** Follows the decisions of a workflow up to a visit, or to its exit. `gap` is the first visit that has made none. */
  along(path: string, until?: string): { readonly ids: ReadonlyArray<string>; readonly gap?: string } {
    const steps = this.stepsOf(path)
    const ids: Array<string> = []
    const seen = new Set<string>()
    let visit: string | undefined = visitOf(path, steps[0]!.id, [])
    while (visit !== undefined && visit !== until && !seen.has(visit)) {
      seen.add(visit)
      const id = stepOf(visit)
      const decision = this.latest.get(visit)
      if (decision !== undefined && this.step(id) !== undefined) ids.push(...this.idsOf(decision))
      if (decision === undefined && this.step(id) !== undefined) return { ids, gap: visit }
      const next = stepAfter(steps, this.first.get(id))
      visit = decision ? decision.next?.visit : next && visit.replace(`/${id}:`, `/${next.id}:`)
    }
    return { ids }
  }

  /** Whether the last decision at each level of its id, from `level` on, has taken a payment for paid. */
  isChosen({ id }: Payment, level = 0): boolean {
    return framesOf(id)
      .slice(level)
      .every(({ part, visit }) => this.latest.get(visit)?.paid.includes(part))
  }

  /** Whether a run may have entered a final state or exit after it had completed a payment. */
  mayBeFinal(order: Order, { at, id }: Payment): boolean {
    const later = this.business.diary.decisions.filter((decision) => decision.at >= at)
    const frames = framesOf(id)
    return frames.some(({ path }, level) => {
      const isCompleted = frames
        .slice(level)
        .every(({ part, visit }) => later.some((decision) => decision.visit === visit && decision.paid.includes(part)))
      return isCompleted && later.some((decision) => decision.path === path && this.entersFinal(order, decision))
    })
  }

  /** After an operator has chosen a place, the earlier decisions of a run say nothing more. */
  forget(order: Order, until: number): void {
    for (const id of this.permanent) if (orderOf(id) === order.id) this.permanent.delete(id)
    for (const [visit, { at }] of this.latest) if (orderOf(visit) === order.id && at <= until) this.latest.delete(visit)
  }

  private entersFinal(order: Order, { at, next, path }: Decision): boolean {
    if (next === undefined) return this.callerOf(path)?.child?.finalExit === true
    const isRoot = path === order.id
    const place = this.step(next.step.id) ?? stepFrom(this.present().steps, next.step.id)
    if (!next.step.final && !place?.final && !this.finalVisits.has(next.visit)) return false
    if (!isRoot || place?.id !== next.step.id) return true
    const attempt = order.attemptAt(at)
    const halts = order.sent.filter(
      (sent) => sent.signal === "Halt" && sent.answer === "accepted" && sent.attempt === attempt
    )
    const stops = [attempt.cancelledAt, ...halts.map(({ payload }) => this.business.diary.heard.get(payload))]
    const entry = Math.max(at, next.step.date ? dateOf(next.step) : 0)
    // A retry may continue the run where it has waited for the date.
    return attempt !== order.attempt || stops.every((stop) => stop === undefined || stop >= entry)
  }

  private idsOf({ paid, visit }: Decision): ReadonlyArray<string> {
    const calls = this.first.get(stepOf(visit))?.child !== undefined
    return paid.flatMap((part) => (calls ? this.along(`${visit}/${part}`).ids : `${visit}/${part}`))
  }

  private callerOf(path: string): Step | undefined {
    return this.first.get(framesOf(path).at(-1)?.step ?? "")
  }

  private stepsOf(path: string): ReadonlyArray<Step> {
    return this.callerOf(path)?.child?.steps ?? this.business.world.life.steps
  }
}
