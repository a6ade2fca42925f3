/** Works out which payments should exist, from the transitions that the workflow's handlers have chosen. */
import { allSteps, callsChild, type Step } from "../life/Life.ts"
import { framesOf, orderOf, stepOf, visitOf } from "../program/businessIds.ts"
import type { Decision } from "../program/Diary.ts"
import type { Business } from "../program/Program.ts"
import type { Release } from "../program/releases.ts"
import { dateOf, stepAfter, stepFrom } from "../program/route.ts"
import type { Payment } from "../world/Bank.ts"
import { mayHaveFinalWork } from "./finalWork.ts"
import type { Order } from "./Order.ts"

export class Wishes {
  /** The ids of payments that must never be refunded, because their run has since entered a final state or exit. */
  readonly permanent = new Set<string>()
  private readonly business: Business
  private readonly currentRelease: () => Release
  private readonly first: ReadonlyMap<string, Step>
  private readonly latest = new Map<string, Decision>()
  /**
   * Step executions that ran while their state was marked final. They are recorded because a later deploy may remove
   * the state.
   */
  private readonly finalVisits = new Set<string>()

  constructor(business: Business, currentRelease: () => Release) {
    this.business = business
    this.currentRelease = currentRelease
    this.first = new Map(allSteps(business.world.life.steps).map((step) => [step.id, step]))
    business.diary.onBegin = ({ path, visit }) => {
      if (this.step(stepOf(visit))?.final) this.finalVisits.add(visit)
      if (this.first.get(stepOf(visit))?.final) for (const id of this.along(path, visit).ids) this.permanent.add(id)
    }
    business.diary.onDecision = (decision) => {
      this.latest.set(decision.visit, decision)
      const step = this.first.get(stepOf(decision.visit))
      if (!step?.child?.finalExit) return
      const paid = decision.paid.filter((part) => callsChild(step, part))
      for (const id of this.idsOf({ ...decision, paid })) this.permanent.add(id)
    }
  }

  /** Returns a step as defined in the newest release, or `undefined` if a deploy has removed it. */
  step(id: string): Step | undefined {
    return allSteps(this.currentRelease().steps).find((step) => step.id === id)
  }

  /** Returns a step as defined in the first release. */
  original(id: string): Step | undefined {
    return this.first.get(id)
  }

  /**
   * Follows a workflow's recorded transitions up to the step execution `until`, or to the exit, and collects the
   * expected payments. `gap` is the first step execution without a transition.
   */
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

  /**
   * Whether the latest transition at each nesting level of the payment's id, starting at `level`, counted the payment
   * as made.
   */
  isChosen({ id }: Payment, level = 0): boolean {
    return framesOf(id)
      .slice(level)
      .every(({ part, visit }) => this.latest.get(visit)?.paid.includes(part))
  }

  /** Whether the run may have entered a final state or exit after completing the payment. */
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

  /**
   * Discards the run's earlier transitions, which no longer apply once an operator has chosen where the run continues.
   */
  forget(order: Order, until: number): void {
    for (const id of this.permanent) if (orderOf(id) === order.id) this.permanent.delete(id)
    for (const [visit, { at }] of this.latest) if (orderOf(visit) === order.id && at <= until) this.latest.delete(visit)
  }

  private entersFinal(order: Order, decision: Decision): boolean {
    const { at, next, path } = decision
    if (next === undefined) return this.parentStepOf(path)?.child?.finalExit === true
    const isRoot = path === order.id
    const place = this.step(next.step.id) ?? stepFrom(this.currentRelease().steps, next.step.id)
    if (!next.step.final && !place?.final && !this.finalVisits.has(next.visit)) return false
    if (place?.id !== next.step.id) return true
    const entry = Math.max(at, next.notBefore ?? (next.step.date ? dateOf(next.step) : 0))
    // A stop waits until the run has left its final work.
    if (entry === at && mayHaveFinalWork(this.business.world.life, stepOf(decision.visit))) return true
    if (!isRoot) return !this.business.stops.forbids(decision, entry)
    const attempt = order.attemptAt(at)
    const halts = order.sent.filter(
      (sent) => sent.signal === "Halt" && sent.answer === "accepted" && sent.attempt === attempt
    )
    const { heard, lapses } = this.business.diary
    const stops = [attempt.cancelledAt, lapses.get(next.visit), ...halts.map(({ payload }) => heard.get(payload))]
    // A retry may resume the run at the point where it was waiting for the date.
    return attempt !== order.attempt || stops.every((stop) => stop === undefined || stop >= entry)
  }

  private idsOf({ paid, visit }: Decision): ReadonlyArray<string> {
    const step = this.first.get(stepOf(visit))!
    return paid.flatMap((part) => (callsChild(step, part) ? this.along(`${visit}/${part}`).ids : `${visit}/${part}`))
  }

  private parentStepOf(path: string): Step | undefined {
    return this.first.get(framesOf(path).at(-1)?.step ?? "")
  }

  private stepsOf(path: string): ReadonlyArray<Step> {
    return this.parentStepOf(path)?.child?.steps ?? this.business.world.life.steps
  }
}
