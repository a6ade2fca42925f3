/**
 * Execution of the branches of a split and of the items of a forEach. They run as fibers of the visit, and are counted as they settle. As
 * soon as the join rule has decided, the remaining ones are stopped. When the last one has ended, the join follows.
 *
 * This file forks, observes and interrupts fibers as Effect's own `raceAll` and `forEach` do. Neither of them leaves the decision to its
 * caller. A decision by a failure of the branch would need a handler around each branch.
 */
import { Cause, Clock, Context, Effect, Exit, type Fiber, Function, Option, Scope } from "effect"
import { ruleName } from "../../graph/fromHandlers.ts"
import type {
  AnyEffect,
  BranchSignal,
  BranchWork,
  Concurrency,
  ForEachWork,
  PerRun,
  SplitWork
} from "../../graph/Spec.ts"
import { concurrencyProblems } from "../../graph/validate.ts"
import type { Strategy } from "../../types/JoinRule.ts"
import { allOrNothing, type Choosing, isCall, undoneUnless, undoOfBegun, undoOfBranch } from "../compensations.ts"
import { giving, withResults } from "../contexts.ts"
import { isExit } from "../effectInternals.ts"
import type { Perform, StepKey, Visit } from "../model.ts"
import { isSurrounding } from "../policies.ts"
import { invalidResult, isUsable, performing, tapEffect, toEffect, valueFor } from "../result.ts"
import { Parked } from "../run/checkpoint.ts"
import type { Frame } from "../run/frame.ts"
import { dieOf } from "../time.ts"
import { callForBranch } from "../work/calling.ts"
import { withinPolicies } from "./branchPolicies.ts"
import { Claims, type Produced } from "./branchSignals.ts"
import {
  type Branch,
  type Branches,
  ItemName,
  ItemNames,
  itemsFrom,
  Listed,
  labelItem,
  nameInEvents,
  Streamed
} from "./items.ts"
import { JoinDeadline } from "./joinDeadline.ts"
import { type RuleFor, rulesOf } from "./joinRules.ts"
import { type Decision, type Rule, Tally } from "./joinTally.ts"

/** Number of branches that settle without a wait after which a run yields to other fibers. */
const branchesBeforeYield = 2048

/** Longest time for which signals keep their place in the order while the first item of a stream is read, in milliseconds. */
const longestFirstRead = 60_000

/** The same for the further items. */
const longestRead = 100

/** Number of branches above which a run waits before it parks: a millisecond for each, up to `longestLinger`. */
const manyBranches = 50

const longestLinger = 2000

/** The work of a split. */
export const joinNamed = (
  state: string,
  { branches, compensations, concurrency, join, journal, policies, strategy }: SplitWork,
  choosing: Choosing
): Perform => {
  const names = Object.keys(branches)
  const named = Object.entries(branches).map(([name, branch], index): Branch => {
    const compensation = Object.hasOwn(compensations, name) ? compensations[name] : undefined
    const own = { name }
    const signal = signalOf(branch)
    const work = bodyOf(state, name, branch)
    return {
      index,
      named: own,
      label: { branch: name },
      undo: undoOfBranch(state, compensation),
      unfinished: undoOfBegun(state, compensation),
      policies: Object.hasOwn(policies, name) ? policies[name]!.filter(isSurrounding) : [],
      begin: (visit) => work(visit.of(own)),
      isStored: Object.hasOwn(journal, name),
      claim: signal && ((claims, visit) => claims.claim(signal, own, (signal) => giving(visit, { signal }, own))),
      calls: isCall(branch)
    }
  })
  const compensated = named.some(({ calls, undo }) => calls || undo !== undefined)
  const rule = rulesOf(state, strategy, (values) => Object.fromEntries(names.map((name, i) => [name, values[i]])))
  const listens = named.some(({ claim }) => claim !== undefined)
  const canPark = listens && named.every(({ isStored, policies }) => isStored && policies.length === 0)
  return fanOut(
    { rule, strategy, concurrency, join: choosing(join), compensated, listens, canPark },
    () => new Listed(named.length, (index) => named[index]!)
  )
}

/** The work of a forEach. */
export const joinItems = (
  state: string,
  { compensation, concurrency, each, items, join, journal, name, policies, strategy }: ForEachWork,
  choosing: Choosing
): Perform => {
  const itemsOf = performing(items)
  const undo = undoOfBranch(state, compensation)
  const unfinished = undoOfBegun(state, compensation)
  const own = policies.filter(isSurrounding)
  const signal = signalOf(each)
  const workOf = isCall(each)
    ? (index: number) => callForBranch(state, index, each)
    : Function.constant(bodyOf(state, 0, each))
  const branchOf = (visit: Visit, names: ItemNames, item: unknown, index: number): Branch => {
    const body = workOf(index)
    const label = labelItem(visit, name, item, index)
    const named = visit.runtime.keys.format.storesItems ? new ItemName(names, label) : { name: String(index) }
    return {
      index,
      named,
      label,
      undo,
      unfinished,
      policies: own,
      begin: (visit) => body(giving(visit, { item, index }, named)),
      isStored: journal !== undefined,
      claim:
        signal &&
        ((claims, visit) => claims.claim(signal, named, (signal) => giving(visit, { item, index, signal }, named))),
      calls: isCall(each)
    }
  }
  const rule = rulesOf(state, strategy, (values) => values)
  return fanOut(
    {
      rule,
      strategy,
      concurrency,
      join: choosing(join),
      compensated: undo !== undefined || isCall(each),
      listens: signal !== undefined,
      canPark: signal !== undefined && own.length === 0
    },
    (visit) => {
      const names = new ItemNames()
      return itemsFrom(visit, itemsOf(visit), (item, index) => branchOf(visit, names, item, index))
    }
  )
}

/** Returns the work of a branch. A branch that waits for a signal has no work, but a `claim`. */
const bodyOf = (state: string, name: string | number, branch: BranchWork): Perform => {
  if (typeof branch === "function") return performing(branch)
  return branch._tag === "call" ? callForBranch(state, name, branch) : () => Effect.never
}

const signalOf = (work: BranchWork): BranchSignal | undefined =>
  typeof work !== "function" && work._tag === "signal" ? work : undefined

/** Parts of a split or a forEach that are the same for every visit. */
interface Plan {
  readonly strategy: Strategy<never>
  readonly rule: RuleFor
  readonly concurrency: PerRun<Concurrency>
  readonly join: Perform
  /** Whether some of the branches have compensations. */
  readonly compensated: boolean
  /** Whether some of the branches wait for signals. */
  readonly listens: boolean
  /** Whether the journal stores the value of every branch, so that a run can park while the remaining branches wait for signals. */
  readonly canPark: boolean
}

const fanOut =
  (plan: Plan, branchesOf: (visit: Visit) => Branches | Streamed): Perform =>
  (visit) => {
    const fan = (visit: Visit): AnyEffect =>
      Effect.withFiber((parent) => new FanOut(plan, visit, parent, branchesOf(visit)).run())
    return plan.compensated || plan.listens ? allOrNothing(visit, fan) : fan(visit)
  }

type AnyFiber = Fiber.Fiber<unknown, unknown>
type AnyExit = Exit.Exit<unknown, unknown>

/** Frame of a branch that is undone unless it finishes, and the cause for which it has not finished. */
interface Unfinished {
  readonly frame: Frame
  readonly cause: Cause.Cause<unknown>
}

/** Branches of one visit, and their fibers. */
class FanOut {
  private readonly plan: Plan
  private readonly visit: Visit
  private readonly branches: Branches | Streamed
  private readonly rule: Rule
  private readonly tally: Tally
  private readonly running = new Set<AnyFiber>()
  private readonly parent: AnyFiber
  private readonly limit: number
  private timer: AnyFiber | undefined
  /** Timers of branches that wait for signals, by name. */
  private timers: Map<string, AnyFiber> | undefined
  /** Deadline of the join rule, if it is stored, or has a place among signals. */
  private readonly deadline: JoinDeadline | undefined
  // Start of the first branch; only for a run with observers.
  private began: number | undefined
  private begun = 0
  /** Number of branches that have started, or are being read, and have not settled. */
  private open = 0
  /**
   * Whether no branch may start although there is room. Either there is no other branch, or the next one is being read, or the run yields
   * to other fibers.
   */
  private held = false
  private untilYield = branchesBeforeYield
  private decision: Decision
  private readonly stopped: Array<Branch> = []
  /** Branches that are undone unless they finish, in the order of their start; `undefined` while there are none. */
  private unfinished: Map<Branch, Unfinished> | undefined
  /** Frames of branches whose completed work may have to be undone, in the order of completion. */
  private readonly done: Array<{ readonly index: number; readonly frame: Frame }> = []
  /** Whether a branch has ended after the decision of the join rule. */
  private hasLate = false
  // Causes that no join rule tolerates: defects, the failure of a stream of items, and a branch that has interrupted itself.
  private fatal: Cause.Cause<unknown> = Cause.empty
  private died = 0
  private whenEnded: (() => void) | undefined
  private claims: Claims | undefined
  /** Signals that the run waits for in its journal, in place of its branches. */
  private leftTo: ReadonlySet<string> | undefined

  constructor(plan: Plan, visit: Visit, parent: AnyFiber, branches: Branches | Streamed) {
    this.plan = plan
    this.visit = visit
    this.parent = parent
    this.branches = branches
    this.limit = limitOf(plan.concurrency, visit)
    this.rule = plan.rule(visit, parent)
    this.tally = new Tally(this.rule, branches.size)
    this.decision = this.tally.decide()
    if (!plan.listens && visit.runtime.journal === undefined) return
    const [clock, { limit }] = [parent.getRef(Clock.Clock), this.rule]
    this.deadline = limit && new JoinDeadline(visit, limit, clock)
  }

  run(): AnyEffect {
    if (this.decision !== "wait") return this.conclude()
    const written = this.deadline?.write
    const ended = written === undefined ? this.branchesEnd() : Effect.andThen(written, this.branchesEnd())
    return Effect.flatMap(ended, () => this.conclude())
  }

  /** Starts the branches, and waits for the last one. An interruption stops them all. */
  private branchesEnd(): Effect.Effect<void> {
    return Effect.callback((resume) => {
      this.whenEnded = () => resume(Effect.void)
      if (this.plan.listens)
        this.claims = new Claims(this.visit, this.parent.getRef(Clock.Clock), () => this.startMore())
      this.limitTime()
      this.startMore()
      return this.stop()
    })
  }

  /** Stops all branches and waits for their finalizers, which may die. */
  private stop(): Effect.Effect<void> {
    return Effect.callback((resume) => {
      this.whenEnded = () =>
        resume(this.fatal.reasons.length > 0 ? Effect.failCause(onlyDefects(this.fatal)) : Effect.void)
      this.decide("fail")
      this.startMore()
    })
  }

  /** Starts the branches that may start, and calls `whenEnded` when nothing runs any more. */
  private startMore(): void {
    this.claims?.hold()
    while (this.decision === "wait" && !this.held && this.open < this.limit) this.startNext()
    if (this.decision === "wait" && this.claims !== undefined) this.offer(this.claims)
    if (this.decision === "wait") return
    this.close()
    if (this.open > 0 || this.running.size > 0) return
    this.timer?.interruptUnsafe(this.parent.id)
    if (this.timers !== undefined) for (const timer of this.timers.values()) timer.interruptUnsafe(this.parent.id)
    this.whenEnded?.()
  }

  /** Offers signals to the started branches. */
  private offer(claims: Claims): void {
    const isComplete = this.tally.total === this.begun
    // The next branch is on its way, for example the next item of a stream.
    const isReading = this.held && !isComplete
    if (isReading && !claims.started.isOpen())
      this.after(this.begun === 0 ? "firstItem" : "items", this.begun === 0 ? longestFirstRead : longestRead, () =>
        claims.start()
      )
    claims.release(isComplete, isReading)
    if (this.decision === "wait" && !isReading && this.open === claims.size && claims.isIdle) this.park(claims)
  }

  /**
   * Handles the case in which all remaining branches wait for signals. If the journal has the values of the other branches, the run parks.
   */
  private park({ hasLeft, names }: Claims): void {
    const { deadline, plan, visit } = this
    const { attempt, runtime: run } = visit
    run.hooks?.parked({ for: "signal", signals: [...names], ...this.until }, attempt)
    const isUnfinished = this.unfinished !== undefined && this.unfinished.size > 0
    // The journal would wake the run at once for signals that are left, again and again.
    if (run.journal === undefined || !plan.canPark || isUnfinished || hasLeft || deadline?.hasPassed) return
    // A restart costs time for each branch. So a large split stays in its process for a while, and takes further signals there.
    if (this.begun > manyBranches && !this.after("linger", Math.min(this.begun, longestLinger), Function.constVoid))
      return
    this.leftTo = names
    this.decide("fail")
  }

  private get until(): { readonly until?: number } {
    return this.deadline === undefined ? {} : { until: this.deadline.times[0].at }
  }

  /** Starts a timer once, which calls a function and then continues the branches. Returns whether the timer has ended. */
  private after(name: string, millis: number, then: () => void): boolean {
    this.timers ??= new Map()
    const known = this.timers.get(name)
    if (known !== undefined) return known.pollUnsafe() !== undefined
    const timer = fork(this.parent.context, Effect.sleep(millis))
    this.timers.set(name, timer)
    timer.addObserver(() => {
      if (this.decision !== "wait") return
      then()
      this.startMore()
    })
    return false
  }

  private startNext(): void {
    const { branches } = this
    if (branches instanceof Streamed) {
      this.held = true
      branches.next(
        (stream) => this.fork(stream, (exit) => this.end(exit)),
        (branch) => this.arrive(branch)
      )
      return
    }
    const branch = this.take(branches)
    if (branch === undefined || this.decision !== "wait") return
    const { open } = this
    this.start(branch)
    if (this.open === open && --this.untilYield === 0) this.yieldFirst()
  }

  /** Returns the next branch. This executes code of the user, which may cause the end of another branch. */
  private take(branches: Branches): Branch | undefined {
    this.held = true
    this.open++
    try {
      const branch = branches.next()
      if (branch === undefined) this.end(Exit.void)
      else this.held = false
      return branch
    } catch (defect) {
      this.end(Exit.die(defect))
      return undefined
    } finally {
      this.open--
    }
  }

  private arrive(branch: Branch): void {
    if (this.decision !== "wait") return
    this.held = false
    this.start(branch)
    this.startMore()
  }

  /** Handles the end of the branches, or a failure of their source. */
  private end(exit: AnyExit): void {
    if (Exit.isSuccess(exit)) {
      this.tally.total = this.begun
      if (this.decision === "wait") this.decide(this.tally.decide())
    } else if (this.decision === "wait") {
      this.fatal = exit.cause
      this.decide("fail")
    } else {
      this.fatal = Cause.combine(this.fatal, onlyDefects(exit.cause))
    }
  }

  private close(): void {
    this.claims?.close()
    try {
      this.branches.close()
    } catch (defect) {
      this.fatal = Cause.combine(this.fatal, Cause.die(defect))
    }
  }

  /** Yields to other fibers. */
  private yieldFirst(): void {
    this.held = true
    this.watch(fork(this.parent.context, Effect.yieldNow), undefined, () => {
      this.held = false
      this.untilYield = branchesBeforeYield
    })
  }

  private start(branch: Branch): void {
    const { attempt, runtime: run } = this.visit
    // The first operations of a branch may end another branch, and so cause the decision.
    this.open++
    this.begun++
    if (run.hooks === undefined) {
      this.go(branch, 0, this.begin(branch))
      return
    }
    const inEvents = nameInEvents(branch)
    const began = run.hooks.branchStarted(attempt, inEvents)
    this.began ??= began
    this.go(
      branch,
      began,
      run.hooks.branch(inEvents, () => this.begin(branch))
    )
  }

  /** Continues a started branch. A finished Effect needs no fiber. */
  private go(branch: Branch, began: number, effect: AnyEffect): void {
    if (isExit(effect)) this.settle(branch, began, effect)
    else this.fork(effect, (exit) => this.settle(branch, began, exit))
  }

  private begin(branch: Branch): AnyEffect {
    if (branch.policies.length === 0) return this.beginOnce(branch, this.visit)
    const { frame, runtime: run } = this.visit
    const own = this.visit.of(branch.named)
    const visit = run.journal === undefined ? own : own.within({ ...run.frame(frame), branch: branch.named })
    return withinPolicies(branch, visit, (visit) => this.beginOnce(branch, visit))
  }

  private beginOnce(branch: Branch, visit: Visit): AnyEffect {
    const { calls, isStored, named, undo } = branch
    const { runtime: run } = visit
    run.journal?.parts.beginGeneration(run.keys.generationOf(named, visit.frame))
    if (undo?.compensation.uninterruptible) {
      return Effect.uninterruptible(Effect.suspend(() => this.beginRemembering(branch, visit)))
    }
    try {
      const isRemembered = undo !== undefined || calls || (isStored && run.journal !== undefined)
      return isRemembered ? this.beginRemembering(branch, visit) : toEffect(this.beginning(branch, visit))
    } catch (defect) {
      return Exit.die(defect)
    }
  }

  /** Starts a branch whose success is registered. It may have to be undone, even if the success comes too late to count. */
  private beginRemembering(branch: Branch, visit: Visit): AnyEffect {
    const { calls, index, label, named, policies, undo, unfinished } = branch
    const { payload, runtime: run } = visit
    const own = run.frame(visit.frame)
    const complete = (value: unknown, key: StepKey | undefined) => {
      // The callee is registered already.
      if (calls) this.done.push({ index, frame: own })
      if (undo === undefined) return
      // Completed work and unfinished work are undone for different reasons, so each has its own frame.
      const frame = run.frame(visit.frame)
      this.done.push({ index, frame })
      run.steps.complete(undo, { named, value, payload, label }, frame, run.keys.generationOf(named, visit.frame), key)
    }
    if (unfinished === undefined && !calls) return this.produce(branch, visit, complete)
    this.unfinished ??= new Map()
    this.unfinished.set(branch, { frame: own, cause: Cause.empty })
    const begun = { named, value: undefined, payload, label }
    const orUndone = (visit: Visit) =>
      unfinished === undefined
        ? this.produce(branch, visit, complete)
        : undoneUnless(isUsable, unfinished, begun, visit.of(named), (finish) =>
            this.produce(branch, visit, (value, key) => {
              complete(value, key)
              finish()
            })
          )
    // If the branch has policies, its unfinished work is undone before such a policy continues. Otherwise, the work is undone after the
    // join rule has decided.
    return policies.length === 0 ? orUndone(visit.within(own)) : allOrNothing(visit.within(own), orUndone)
  }

  /** Executes the work of a branch. Returns its value, with the signal that contained the value, if there is one. */
  private work({ begin, claim }: Branch, visit: Visit): Effect.Effect<Produced, unknown, unknown> {
    if (claim !== undefined) return claim(this.claims!, visit)
    return Effect.map(
      Effect.suspend(() => toEffect(begin(visit))),
      (value) => ({ value, signal: undefined })
    )
  }

  /**
   * Executes the work of a branch, unless the journal has its value already. `complete` is called as soon as the value is available and
   * written. An interruption after that finds completed work, not unfinished work.
   */
  private produce(
    branch: Branch,
    visit: Visit,
    complete: (value: unknown, key: StepKey | undefined) => void
  ): AnyEffect {
    const { isStored, label, named } = branch
    const { payload, runtime: run } = visit
    const { journal } = run
    if (journal === undefined || !isStored) {
      return tapEffect(this.beginning(branch, visit), (value) => {
        if (isUsable(value)) complete(value, undefined)
      })
    }
    const known = journal.parts.valueOf(run.keys.generationOf(named, visit.frame))
    if (Option.isSome(known)) {
      const { key, value } = known.value
      return tapEffect(Exit.succeed(value), () => complete(value, key))
    }
    return Effect.uninterruptibleMask((restore) =>
      Effect.flatMap(restore(this.work(branch, visit)), ({ signal, value }) =>
        isUsable(value)
          ? Effect.map(
              journal.parts.keep(
                visit.node.name,
                { named, value, payload, label },
                run.keys.generationOf(named, visit.frame),
                signal
              ),
              (key) => {
                complete(value, key)
                return value
              }
            )
          : Effect.succeed(value)
      )
    )
  }

  /** Starts the work of a branch. */
  private beginning({ begin, claim }: Branch, visit: Visit): unknown {
    return claim === undefined ? begin(visit) : Effect.map(claim(this.claims!, visit), ({ value }) => value)
  }

  /** Runs an Effect in its own fiber and scope. Calls `ended` when the fiber has ended and the scope is closed. */
  private fork(effect: AnyEffect, ended: (exit: AnyExit) => void): void {
    const scope = Scope.makeUnsafe()
    const fiber = fork(Context.add(this.parent.context, Scope.Scope, scope), effect)
    this.watch(fiber, scope, ended)
    if (this.decision !== "wait") fiber.interruptUnsafe(this.parent.id)
  }

  /** Calls `ended` when a fiber has ended and its scope is closed. Then it starts the branches that may start. */
  private watch(fiber: AnyFiber, scope: Scope.Closeable | undefined, ended: (exit: AnyExit) => void): void {
    const exit = fiber.pollUnsafe()
    if (exit !== undefined) {
      this.release(exit, scope, ended)
      return
    }
    this.running.add(fiber)
    fiber.addObserver((exit) => {
      this.running.delete(fiber)
      this.release(exit, scope, ended)
      this.startMore()
    })
  }

  /** Closes a scope, and then calls `ended`. Resources that are added later are released at once. */
  private release(exit: AnyExit, scope: Scope.Closeable | undefined, ended: (exit: AnyExit) => void): void {
    const released = scope && Scope.closeUnsafe(scope, exit)
    if (released === undefined) {
      ended(exit)
      return
    }
    const release = fork(this.parent.context, released, { uninterruptible: true })
    this.watch(release, undefined, (released) => ended(Exit.isSuccess(released) ? exit : withDefect(exit, released)))
  }

  private settle(branch: Branch, began: number, exit: AnyExit): void {
    this.open--
    this.claims?.counted(branch.named)
    if (this.unfinished !== undefined) this.noteEnd(this.unfinished, branch, exit)
    if (this.decision !== "wait") this.settleLate(branch, began, exit)
    else if (Exit.isSuccess(exit) && !isUsable(exit.value)) this.die(branch, began, this.invalid(branch, exit.value))
    else if (Exit.isSuccess(exit)) {
      this.tally.succeed(branch, exit.value)
      this.reportEnd(branch, began, exit)
      this.decide(this.tally.decide())
    } else if (this.tally.fail(branch, exit.cause)) {
      this.reportEnd(branch, began, exit)
      this.decide(this.tally.decide())
    } else this.die(branch, began, exit.cause)
  }

  private noteEnd(unfinished: Map<Branch, Unfinished>, branch: Branch, exit: AnyExit): void {
    const begun = unfinished.get(branch)
    if (Exit.isSuccess(exit)) unfinished.delete(branch)
    else if (begun !== undefined) unfinished.set(branch, { ...begun, cause: exit.cause })
  }

  /** Handles a branch that ends the state, whatever the join rule is. */
  private die(branch: Branch, began: number, cause: Cause.Cause<unknown>): void {
    this.fatal = cause
    this.reportEnd(branch, began, Exit.failCause(cause))
    this.decide("fail")
  }

  /** Handles a branch that ends after the decision. It has no result, but its finalizers may have died. */
  private settleLate(branch: Branch, began: number, exit: AnyExit): void {
    this.hasLate = true
    if (this.leftTo !== undefined) return
    if (this.rule.namesStopped) this.stopped.push(branch)
    if (Exit.isFailure(exit) && Cause.hasDies(exit.cause)) {
      const defects = onlyDefects(exit.cause)
      this.fatal = Cause.combine(this.fatal, defects)
      this.reportEnd(branch, began, Exit.failCause(defects))
    } else if (this.visit.runtime.hooks !== undefined) {
      this.reportEnd(branch, began, Exit.interrupt())
    }
  }

  private invalid(branch: Branch, received: unknown): Cause.Cause<never> {
    const { node, runtime: run } = this.visit
    const { branch: called } = nameInEvents(branch)
    const giver = typeof called === "string" ? `branch '${called}'` : `item ${called}`
    return Cause.die(invalidResult(run.workflow, node.name, giver, received))
  }

  private decide(decision: Decision): void {
    this.decision = decision
    if (decision === "wait") return
    for (const fiber of this.running) fiber.interruptUnsafe(this.parent.id)
  }

  /** Decides with the settled branches when the time limit of the join rule has passed. */
  private limitTime(): void {
    const { limit } = this.rule
    if (limit === undefined) return
    this.timer = fork(this.parent.context, this.deadline?.wait(this.claims) ?? Effect.sleep(limit))
    this.timer.addObserver((exit) => {
      if (Exit.isFailure(exit) || this.decision !== "wait") return
      this.tally.timeIsUp = true
      this.decide(this.tally.decide())
    })
  }

  private conclude(): AnyEffect {
    const { leftTo, plan, rule, tally } = this
    if (leftTo !== undefined)
      return Effect.succeed(new Parked({ for: "signal", signals: [...leftTo], hasBranches: true, ...this.until }))
    this.deadline?.end()
    const ends = this.fatal.reasons.length > 0
    const proceeds = this.decision === "proceed" && !ends
    const { attempt, runtime: run } = this.visit
    run.hooks?.joined(attempt, this.began, {
      strategy: ruleName(plan.strategy),
      proceeds,
      successes: tally.successes.length,
      failures: tally.failures.length + this.died,
      interrupted: (tally.total ?? this.begun) - tally.settled - this.died
    })
    const go = (): AnyEffect => {
      if (ends) return Effect.failCause(this.fatal)
      if (this.decision === "fail") return Effect.failCause(rule.failure(tally))
      const results = rule.results(tally, () => this.interrupted())
      return withResults(plan.join, this.visit, { results }, results)
    }
    const lost = [...(this.unfinished?.values() ?? [])].reverse()
    // If the join fails, all completed branches are undone because of that failure.
    const late = proceeds && this.hasLate ? this.uncounted : []
    if (lost.length + late.length === 0) return go()
    const undone = [...lost, ...late.map((frame): Unfinished => ({ frame, cause: Cause.interrupt() }))].map(
      ({ cause, frame }) => run.discard(frame, cause) ?? Effect.void
    )
    return Effect.flatMap(Effect.all(undone, { discard: true }), go)
  }

  /** Frames of the branches that the join rule has not counted, the last one first. */
  private get uncounted(): ReadonlyArray<Frame> {
    const counted = new Set(this.tally.successes.map(({ index }) => index))
    return this.done.flatMap(({ frame, index }) => (counted.has(index) ? [] : frame)).reverse()
  }

  /** Returns the labels of the stopped branches, and of the known branches that have not started. */
  private interrupted(): ReadonlyArray<object> {
    const stopped = this.stopped.sort((a, b) => a.index - b.index)
    return [...stopped, ...this.branches.rest()].map(({ label }) => label)
  }

  private reportEnd(branch: Branch, began: number, exit: AnyExit): void {
    const { attempt, runtime: run } = this.visit
    if (Exit.hasDies(exit)) this.died++
    run.hooks?.branchEnded(attempt, nameInEvents(branch), began, exit)
  }
}

/** Number of branches that run at once. */
const limitOf = (concurrency: PerRun<Concurrency>, visit: Visit): number => {
  const known = valueFor(visit, concurrency)
  if (known !== concurrency) dieOf(concurrencyProblems(known), visit.runtime)
  return known === "unbounded" ? Number.POSITIVE_INFINITY : known
}

const fork = <A, E>(
  context: Context.Context<never>,
  effect: Effect.Effect<A, E, unknown>,
  options?: Effect.RunOptions
): Fiber.Fiber<A, E> =>
  // The type of the workflow has the services of the branches. Therefore the context of its run has them, too.
  Effect.runForkWith(context)(effect as Effect.Effect<A, E>, options)

const withDefect = (exit: AnyExit, released: Exit.Failure<unknown, unknown>) =>
  Exit.failCause(Exit.isFailure(exit) ? Cause.combine(exit.cause, released.cause) : released.cause)

const onlyDefects = (cause: Cause.Cause<unknown>): Cause.Cause<never> =>
  Cause.fromReasons(cause.reasons.filter(Cause.isDieReason))
