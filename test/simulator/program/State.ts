/** One step of a release, as the functions of its state see it. */
import { allSteps, hasBranches, type Step } from "../life/Life.ts"
import { visitOf } from "./businessIds.ts"
import { type Program, visitIn } from "./Program.ts"
import { choose, dateOf, nameOf } from "./route.ts"
import type { Context, Definition, Payload } from "./untyped.ts"

export class State {
  readonly program: Program
  readonly definition: Definition
  /** All steps of the workflow. */
  readonly steps: ReadonlyArray<Step>
  readonly step: Step
  /** Definition of the workflow that the step calls. */
  readonly child: Definition | undefined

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

  /** Whether a result is one that its schema refuses. */
  get isRefused(): boolean {
    return this.step.refused === true && !this.program.business.world.isMended
  }

  /** Whether the step is in a run without a journal, or below a child in memory. */
  get isInMemory(): boolean {
    const { noJournal, steps } = this.program.business.world.life
    const { id } = this.step
    return noJournal ?? allSteps(steps).some((step) => step.child?.inMemory && id.startsWith(step.id) && id !== step.id)
  }

  /** Only the order has a store. */
  *account({ payload, store }: Context) {
    // The result is the value of the store.
    return payload.path.includes("/") ? "child" : ((yield store.get("account")) as string)
  }

  /** Adds a line to the list of the order. Each call returns another one. */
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

  /** Returns the input of the child for a part. */
  inputOf(context: Context, part: string): Payload {
    const path = `${this.program.begin(this.step, context)}/${part}`
    return { path, looped: [], fee: 0, rows: context.item ? [context.item] : context.payload.rows }
  }

  /** Makes the transition to the next step, and notes which parts the program takes for paid. */
  leave(context: Context, outcome: "paid" | "caught", paid: ReadonlyArray<string>, receipt?: string) {
    const { program, step } = this
    const { diary, table, world } = program.business
    const { path } = context.payload
    const visit = visitIn(context, step)
    const { looped, next } = choose(this.steps, step, context.payload.looped, outcome)
    // The grace of `.undo` lets a `once` commit after its process has lost the run. The next owner then uses the committed result.
    const mayCommit = step.kind === "once" && program.usesUndo(step) && program.process.isAlive
    if (program.counts(step, context) || mayCommit) {
      world.log(`${visit} has paid [${paid}], and chooses ${nameOf(next)}`)
      diary.decide({
        visit,
        path,
        at: world.now,
        paid,
        next: next && { step: next, visit: visitOf(path, next.id, looped) }
      })
    }
    const changes = {
      looped,
      fee: this.isRefused && outcome === "paid" && !hasBranches(step) ? 0.5 : 0,
      ...(next?.source === "loaded" && { rows: table.all(program.release) }),
      ...(step.receipt && receipt !== undefined && { receipt })
    }
    // Other functions of the visit still read `looped`. In memory, the compensation of an earlier step has this very object.
    const isShared = looped !== context.payload.looped || (step.receipt && this.isInMemory)
    const payload = Object.assign(step.mutates && !isShared ? context.payload : { ...context.payload }, changes)
    const to = context.to[nameOf(next)]!
    return next?.date ? to.after(new Date(dateOf(next)), payload) : to(payload)
  }
}

export const refuse = ({ payload, to }: Context) => to.Refused!(payload.path)
