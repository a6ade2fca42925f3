/** Helpers for the handlers of one generated state. */
import { hasBranches, type Step } from "../life/Life.ts"
import { visitOf } from "./businessIds.ts"
import { hasGrace, type Program, visitIn } from "./Program.ts"
import { choose, dateOf, nameOf } from "./route.ts"
import { slowLoopMillis } from "./timeLimits.ts"
import type { Context, Definition, Payload } from "./untyped.ts"

export class State {
  readonly program: Program
  readonly definition: Definition
  /** All steps of the workflow. */
  readonly steps: ReadonlyArray<Step>
  readonly step: Step
  /** The definition of the child workflow that the step calls, if any. */
  readonly child: Definition | undefined
  /** The step that a timer has ended, for each time that this process has loaded a run. */
  private readonly abandoned = new Map<object | undefined, string>()

  constructor(program: Program, definition: Definition, steps: ReadonlyArray<Step>, step: Step, child?: Definition) {
    this.program = program
    this.definition = definition
    this.steps = steps
    this.step = step
    this.child = child
  }

  get name(): string {
    return nameOf(this.step)
  }

  /** Whether the step should currently return a result that fails schema validation. */
  get isRefused(): boolean {
    return this.step.refused === true && !this.program.business.world.isMended
  }

  /** Returns the account to pay. Only the root workflow has a store, so children use a fixed account. */
  *account({ payload, store }: Context) {
    // `yield` returns the store's value, which is a string.
    return payload.path.includes("/") ? "child" : ((yield store.get("account")) as string)
  }

  /** Appends a new, unique line to the list in the order's store, and returns the line. */
  *addLine(context: Context) {
    const { diary, world } = this.program.business
    const { payload, store } = context
    const { appends } = world.life
    if (!appends || payload.path.includes("/") || !this.program.counts(this.step, context)) return
    const [line, visit] = [`line ${diary.lines.size}`, visitIn(context, this.step)]
    diary.lines.set(line, { visit })
    yield appends === "append" ? store.append("lines", line) : store.update("lines", (lines) => [...lines, line])
    const seen: string = yield store.get("lines")
    diary.lines.set(line, { visit, seen: seen.split(",").slice(1) })
    return line
  }

  /** Returns the child workflow's input for one branch or item. */
  inputOf(context: Context, part: string): Payload {
    const path = `${this.program.begin(this.step, context)}/${part}`
    return { path, looped: [], fee: 0, rows: context.item ? [context.item] : context.payload.rows }
  }

  /** Returns the transition of the timer that ends the state's work. */
  giveUp(context: Context) {
    const { program, step } = this
    const { runs, timeouts, world } = program.business
    const visit = visitIn(context, step)
    world.log(`${visit} gives up`)
    if (program.counts({}, context)) timeouts.judgeTimer(context.run.id, step.id)
    const transition = step.giveUp === "next" ? this.transition(context, "caught", []) : refuse(context)
    this.abandoned.set(runs.find(context.run.id)?.loaded, visit)
    return transition
  }

  /** Returns the transition of an `overall` timer that rolls back. */
  lapse(context: Context) {
    const { diary, runs, world } = this.program.business
    const visit = visitIn(context, this.step)
    world.log(`${visit} lapses`)
    if (this.program.counts({}, context)) diary.lapses.set(visit, world.now)
    this.abandoned.set(runs.find(context.run.id)?.loaded, visit)
    return refuse(context)
  }

  /** Returns the transition to the next step, and records which branches or items the handler believes are paid. */
  transition(context: Context, outcome: "paid" | "caught", paid: ReadonlyArray<string>, receipt?: string) {
    const { program, step } = this
    const { diary, runs, table, world } = program.business
    const { path } = context.payload
    const visit = visitIn(context, step)
    const { looped, next } = choose(this.steps, step, context.payload.looped, outcome)
    const isDelayed = step.slowLoop && looped !== context.payload.looped
    // The grace period of `.undo` lets a `Durable.once` step commit after its process has lost the run. The next owner
    // then uses the committed result.
    const mayCommit = step.kind === "once" && hasGrace(step) && program.process.isAlive
    // Work may still return during its grace period, but the timer's transition stands.
    const isAbandoned = (step.giveUp || step.overall) && this.abandoned.get(runs.find(context.run.id)?.loaded) === visit
    if ((program.counts(step, context) || mayCommit) && !isAbandoned) {
      world.log(`${visit} has paid [${paid}], and chooses ${nameOf(next)}`)
      diary.decide({
        visit,
        path,
        at: world.now,
        runId: context.run.id,
        by: program.process,
        paid,
        next: next && {
          step: next,
          visit: visitOf(path, next.id, looped),
          ...(isDelayed && { notBefore: world.now + slowLoopMillis })
        }
      })
    }
    const changes = {
      looped,
      fee: this.isRefused && outcome === "paid" && !hasBranches(step) ? 0.5 : 0,
      ...(next?.source === "loaded" && { rows: table.all(program.release) }),
      ...(step.receipt && receipt !== undefined && { receipt })
    }
    // Don't mutate a payload that is still in use. Other handlers of this step read `looped`, and in memory an earlier
    // step's undo holds the same object.
    const isShared = looped !== context.payload.looped || (step.receipt && world.life.noJournal)
    const payload = Object.assign(step.mutates && !isShared ? context.payload : { ...context.payload }, changes)
    const to = context.to[nameOf(next)]!
    if (isDelayed) return to.after(slowLoopMillis, payload)
    return next?.date ? to.after(new Date(dateOf(next)), payload) : to(payload)
  }
}

export const refuse = ({ payload, to }: Context) => to.Refused!(payload.path)
